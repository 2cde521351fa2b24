import { isNodeStart } from './run-index.ts';
import type { TraceRecord } from '../../../sim/index.ts';
import { wordsOf } from './words.ts';

/** The words for the simulator's own timers and tasks, by their label. */
const BUILT_IN: ReadonlyMap<string, string> = new Map([
  ['sleep', 'wakes from a sleep'],
  ['timer', 'handles a timer'],
  ['select', 'times out in a select'],
  ['time-out', 'checks the timeout of an RPC'],
  ['compute', 'finishes a computation'],
  ['wake', 'continues after a wait'],
  ['enter', 'is called by the test'],
]);

/** Describes a record that is no message, as in `wakes from a sleep`. */
export function localEventWords(record: TraceRecord): string {
  const { kind, label, incarnation = 1 } = record;
  if (isNodeStart(record)) return incarnation > 1 ? 'restarts' : 'starts';
  if (kind === 'start') return BUILT_IN.get(label) ?? `starts the task "${label}"`;
  if (kind === 'timer') return BUILT_IN.get(label) ?? `handles the timer "${label}"`;
  if (kind === 'wake') return BUILT_IN.get(label) ?? `continues in ${label}`;
  if (kind === 'invoke') return BUILT_IN.get(label) ?? `runs ${label}`;
  return wordsOf(record);
}

/** Returns the words for a message's type. A packet's type is only its protocol. */
export function messageName(label: string): string {
  return label === 'tcp' ? 'TCP data' : label === 'udp' ? 'UDP data' : label;
}
