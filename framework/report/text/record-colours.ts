/** Colours the records of a trace in a terminal. */
import pc from 'picocolors';
import { topicOf, type Topic, type TraceRecord } from '../../../sim/index.ts';
import type { Messages } from '../../explain/trace/messages.ts';

type Paint = (text: string) => string;

const plain: Paint = (text) => text;

/** The colour of each topic. */
const COLOURS: Readonly<Record<Topic, Paint>> = {
  network: plain,
  node: pc.yellow,
  timer: pc.dim,
  disk: pc.blue,
  fault: pc.yellow,
  client: pc.cyan,
  state: pc.green,
  log: pc.italic,
  probe: pc.magenta,
};

/** The record kinds of message faults, which are highlighted. */
const MISHAPS: ReadonlySet<TraceRecord['kind']> = new Set([
  'lost',
  'held',
  'duplicated',
  'corrupted',
  'late',
  'unknown',
  'gave-up',
]);

/** Returns the function that colours a record. */
export function paintOf(record: TraceRecord, messages?: Messages): Paint {
  if (MISHAPS.has(record.kind)) return pc.red;
  if ((messages?.remarks(record) ?? '') !== '') return pc.magenta;
  return COLOURS[topicOf(record.kind)];
}
