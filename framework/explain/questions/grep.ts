/** Finds the lines of a run's timeline that are about one thing. */
import type { JobReport } from '../../harness/job/job.ts';
import { valueText } from '../../common/value-text.ts';
import { Trace } from '../../../sim/index.ts';
import { changeFacts } from '../timeline/change-facts.ts';
import { Changes } from '../timeline/changes.ts';
import { Exchanges } from '../timeline/exchanges.ts';
import { byTime, type Fact, type Past } from '../timeline/fact.ts';
import { faultFacts } from '../timeline/faults.ts';
import { layerCallFacts } from '../timeline/layer-calls.ts';
import { operationsOf } from '../timeline/operations.ts';
import { outputFacts } from '../timeline/output.ts';
import { requestFacts } from '../timeline/requests.ts';
import { searchableText, textMatcher } from './text-search.ts';
import { wholePast } from './whole-past.ts';

type SearchedRun = Pick<JobReport, 'result' | 'trace' | 'history' | 'focus' | 'crashEvents'>;

export interface GrepAnswer {
  /** The facts that contain the text, and all faults, in the order of time. */
  readonly facts: readonly Fact[];
  readonly matches: ReadonlySet<Fact>;
  /** True if a lower layer, such as the Raft below a service, was not searched. */
  readonly omitsLowerLayer: boolean;
}

/** A value that contains the text gets at least this many more characters, to show it. */
const MATCH_ROOM = 40;

/** A longer value is abbreviated in every line, because a line that is cut could lose its match. */
const MAX_ROOM = 200;

/** @param isComplete true to search a lower layer even if the upper one has the text */
export function grepRun(run: SearchedRun, query: string, isComplete: boolean): GrepAnswer {
  const isMatch = textMatcher(query);
  const { lowerLayerNames, operationNames = {} } = run.focus ?? {};
  const hidden = isComplete ? undefined : lowerLayerNames;
  const weigh = (name: string, part: unknown): number =>
    Number(isMatch(`${name}:${searchableText(part)}`));
  const past: Past = {
    ...wholePast(Trace.from(run.trace)),
    operationNames,
    isHidden: (name) => hidden?.test(name) === true,
    quote(value, room) {
      const whole = searchableText(value);
      if (room === Infinity) return whole;
      const least = isMatch(whole) ? query.length + MATCH_ROOM : 0;
      return valueText(value, Math.max(Math.min(room, MAX_ROOM), least), weigh);
    },
  };
  const all = factsOf(run, past);
  const termsOf = (fact: Fact): string[] => [
    ...fact.nodes,
    ...(fact.terms?.() ?? [fact.text(Infinity)]),
  ];
  const matches = new Set(all.filter((fact) => termsOf(fact).some(isMatch)));
  if (matches.size === 0 && hidden !== undefined) return grepRun(run, query, true);
  const facts = all.filter((fact) => matches.has(fact) || fact.type === 'fault');
  return { facts, matches, omitsLowerLayer: hidden !== undefined };
}

/** Unlike in a report, every request has a line, even if a change or an operation stands for it. */
function factsOf({ history, result, crashEvents }: SearchedRun, past: Past): Fact[] {
  const exchanges = new Exchanges(past);
  const [none, attempts] = [new Set<never>(), new Map<never, never>()];
  const clients = new Set(past.records.map(({ node }) => node));
  const roles = { attempts, clients, covered: none, cited: none, changing: none, stateful: none };
  return [
    ...faultFacts(past, crashEvents),
    ...requestFacts(past, exchanges, roles),
    ...changeFacts(past, new Changes(past), exchanges, attempts),
    ...layerCallFacts(past, true),
    ...outputFacts(past),
    ...operationsOf(past, history, { ...result, story: undefined }, exchanges).facts,
  ].toSorted(byTime);
}
