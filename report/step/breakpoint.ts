import { topicOf, topics, type TraceRecord } from '../../sim/index.ts';
import type { RunEvents } from './run-events.ts';

/** A condition at which `continue` stops. */
export interface Breakpoint {
  /** The breakpoint as the user typed it, such as `node s0`. */
  readonly text: string;
  readonly matches: (record: TraceRecord) => boolean;
}

/** The record kinds that change whether a node is running. */
const LIVES: ReadonlySet<TraceRecord['kind']> = new Set(['crash', 'restart', 'pause', 'resume']);

export const BREAK_FORMS: string =
  'break EVENT, break node ID, break message TYPE, break topic NAME, break state ID [FIELD]';

/**
 * Parses the arguments of the `break` command.
 * @throws StepError that lists the valid choices
 */
export function parseBreakpoint(words: readonly string[], run: RunEvents): Breakpoint {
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
      return { text, matches: (record) => record.node === name && changesState(record, field) };
    default:
      throw new StepError(`unknown kind of breakpoint "${what}"; expected ${BREAK_FORMS}`);
  }
}

function atEvent(number: number, run: RunEvents): Breakpoint {
  if (!run.has(number)) throw new StepError(`no event ${number}; the last one is ${run.last}`);
  return { text: String(number), matches: ({ event }) => event === number };
}

function changesState({ kind, payload }: TraceRecord, field: string | undefined): boolean {
  if (field === undefined && LIVES.has(kind)) return true;
  return kind === 'state' && (field === undefined || Object.hasOwn(payload as object, field));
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
