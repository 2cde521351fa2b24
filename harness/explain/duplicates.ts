/** The story of something that a server did twice. It serves if the check has named no data. */
import { groupBy } from '../group-by.ts';
import type { Draft } from './choose-steps.ts';
import type { Step } from './recording.ts';
import type { RunEvent, RunIndex } from './run-index.ts';
import { jsonText } from './subjects.ts';

/** Values count as mostly unique if there are this many distinct ones, and this share. */
const DISTINCT_MIN = 3;
const SHARE_MIN = 0.5;

interface Execution {
  readonly event: RunEvent;
  readonly step: Step;
}

/**
 * Returns two events in which one request changed a field, or else two that passed the same values
 * to a call, as in a lost update.
 * @param names the names that the failing code mentions
 * @param named the nodes that the check has named. If one is a server, other servers are ignored
 */
export function duplicatesStory(
  index: RunIndex,
  names: ReadonlySet<string>,
  named: readonly string[],
): Draft | undefined {
  const executions = (isWanted: (step: Step, event: RunEvent) => boolean): Execution[] =>
    index.events.flatMap((event) =>
      event.steps
        .filter((step) => !index.isTestCode(step) && isWanted(step, event))
        .map((step) => ({ event, step })),
    );
  const writes = executions(
    (step, { record }) =>
      record.kind === 'message' &&
      index.isChange(step) &&
      names.has(index.fieldWritten(step) ?? ''),
  );
  const request = firstRepeat(writes, ({ event: { node, record } }) =>
    jsonText([node, record.from, record.label, record.payload]),
  );
  if (request !== undefined) {
    return storyOf(
      `Two equal requests that both changed ${index.fieldWritten(request[0]!.step)}`,
      request,
    );
  }
  // Ignore clients, because several clients often make the same call on purpose.
  const all = [...index.nodes].filter((node) => !index.isClient(node));
  const servers = new Set(named.some((node) => all.includes(node)) ? named : all);
  // Values that were shortened may differ in the part that is missing.
  const calls = executions(
    (step, { node }) =>
      servers.has(node) && index.siteOf(step).kind === 'call' && !step.join().includes('…'),
  );
  const call = firstRepeat(calls, ({ step }) => step.join('\n'));
  return call && storyOf('A call that was made twice with the same values', call);
}

/** Finds the site whose keys repeat least often, and returns its first pair with equal keys. */
function firstRepeat(
  executions: readonly Execution[],
  keyOf: (execution: Execution) => string,
): Execution[] | undefined {
  return [...groupBy(executions, ({ step }) => step[0]).values()]
    .flatMap((all) => {
      const byKey = [...groupBy(all, keyOf).values()];
      const twice = byKey.find(([a, b]) => b !== undefined && a!.event !== b.event);
      const share = byKey.length / all.length;
      const isUnusual = byKey.length >= DISTINCT_MIN && share > SHARE_MIN;
      return twice !== undefined && isUnusual ? [{ twice: twice.slice(0, 2), share }] : [];
    })
    .toSorted((a, b) => b.share - a.share)[0]?.twice;
}

function storyOf(title: string, twice: readonly Execution[]): Draft {
  const candidates = twice.map(({ event, step }) => ({
    event,
    bonus: (one: Step) => (one === step ? 3 : 0),
  }));
  return { kind: 'data', title, candidates };
}
