import { topicOf, topics, type TraceRecord } from '../../../sim/index.ts';
import { answerField } from '../../explain/questions/field-answer.ts';
import { wholePast } from '../../explain/questions/whole-past.ts';
import { parsePath } from '../../explain/state/field-path.ts';
import type { Recording } from '../../definitions/recording/recording.ts';
import type { StateRequest } from '../../definitions/recording/state-log.ts';
import { changeText, SOURCE_NOTES } from '../text/field-lines.ts';
import type { RunEvents } from './run-events.ts';

/** A condition at which `continue` stops. */
export interface Breakpoint {
  /** The breakpoint as the user typed it, such as `node s0`. */
  readonly text: string;
  readonly matches: (record: TraceRecord) => boolean;
  /** Returns the lines that say what has happened in an event that matches. Default: none. */
  readonly describe?: (event: number) => readonly string[];
}

/** Repeats the run, and returns its code with some state, if that can be recorded. */
type RecordState = (request: StateRequest) => Promise<Recording | undefined>;

/** A stop lists at most this many changes, with this many characters per value. */
const CHANGES_MAX = 5;
const VALUE_ROOM = 40;

/** The record kinds that change whether a node is running. */
const LIVES: ReadonlySet<TraceRecord['kind']> = new Set(['crash', 'restart', 'pause', 'resume']);

export const BREAK_FORMS: string =
  'break EVENT, break node ID, break message TYPE, break topic NAME, break state ID [FIELD]';

/**
 * Parses the arguments of the `break` command.
 * @throws StepError that lists the valid choices
 */
export async function parseBreakpoint(
  words: readonly string[],
  run: RunEvents,
  recordState: RecordState,
): Promise<Breakpoint> {
  const [what = '', name = '', field] = words;
  const text = words.join(' ');
  if (/^\d+$/.test(what) && words.length === 1) return atEvent(Number(what), run);
  if (name === '' || words.length > (what === 'state' ? 3 : 2)) {
    throw new StepError(`expected ${BREAK_FORMS}`);
  }
  switch (what) {
    case 'event':
      if (!/^\d+$/.test(name))
        throw new StepError(`expected the number of an event, not "${name}"`);
      return atEvent(Number(name), run);
    case 'node':
      requireKnown('node', name, run.nodes);
      return { text, matches: (record) => record.node === name && run.isShown(record) };
    case 'message':
      requireKnown('message type', name, run.types);
      return { text, matches: ({ label, n }) => n !== undefined && label === name };
    case 'topic':
      requireKnown('topic', name, new Set(topics));
      return { text, matches: ({ kind }) => topicOf(kind) === name };
    case 'state':
      requireKnown('node', name, run.nodes);
      if (field === undefined)
        return { text, matches: atAnyChange(name, run, await recordState({})) };
      return { text, ...(await atField(name, field, run, recordState)) };
    default:
      throw new StepError(`unknown kind of breakpoint "${what}"; expected ${BREAK_FORMS}`);
  }
}

function atEvent(number: number, run: RunEvents): Breakpoint {
  if (!run.has(number)) throw new StepError(`no event ${number}; the last one is ${run.last}`);
  return { text: String(number), matches: ({ event }) => event === number };
}

function atAnyChange(
  node: string,
  run: RunEvents,
  recording: Recording | undefined,
): Breakpoint['matches'] {
  const changes = [
    ...Object.values(recording?.state?.objects ?? {}).flatMap((object) => object.changes),
    ...[...run.trace].filter(({ kind }) => kind === 'state' || LIVES.has(kind)),
  ];
  const events = new Set(changes.filter((one) => one.node === node).map(({ event }) => event));
  if (events.size === 0) throw new StepError(`no state of ${node} is known to change in this run`);
  return ({ event }) => events.has(event);
}

async function atField(
  node: string,
  field: string,
  run: RunEvents,
  recordState: RecordState,
): Promise<Omit<Breakpoint, 'text'>> {
  const path = parsePath(field);
  if (path === undefined) throw new StepError(`expected a name or a path, not "${field}"`);
  const recording = await recordState({ name: path[0] });
  const answer = answerField(wholePast(run.trace), path, recording);
  if (typeof answer === 'string') throw new StepError(answer);
  const byNode = Map.groupBy(answer.changes, (change) => change.node);
  if (!byNode.has(node))
    throw new StepError(
      `${field} never changes on ${node}, only on ${[...byNode.keys()].join(', ')}`,
    );
  const byEvent = Map.groupBy(byNode.get(node)!, ({ event }) => event);
  const describe = (event: number): string[] => [
    ...byEvent
      .get(event)!
      .slice(-CHANGES_MAX)
      .map((change) => {
        const site = recording?.sites[change.site ?? -1];
        const place =
          site === undefined ? '' : `  (${recording!.files[site.file]!.path}:${site.line})`;
        return changeText(change.describe(VALUE_ROOM)) + place;
      }),
    ...SOURCE_NOTES[answer.source],
  ];
  return { matches: ({ event }) => byEvent.has(event), describe };
}

/** @throws StepError if `name` is not one of `names` */
export function requireKnown(what: string, name: string, names: ReadonlySet<string>): void {
  if (names.has(name)) return;
  throw new StepError(
    `unknown ${what} "${name}"; choose one of ${[...names].toSorted().join(', ')}`,
  );
}

/** Thrown for an invalid stepper command. The message is printed and the session continues. */
export class StepError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'StepError';
  }
}
