/** Says where in its work a node was when a crash point stopped it. */
import type { TraceRecord } from '../../../sim/index.ts';
import { messageName } from './event-words.ts';
import { isArrival, REPLY } from './messages.ts';

/** The verbs for the records of a disk, by their label. */
const DISK_VERBS: ReadonlyMap<string, string> = new Map([
  ['save', 'saved'],
  ['write', 'wrote'],
  ['append', 'appended to'],
  ['rename', 'renamed'],
  ['remove', 'removed'],
]);

/**
 * Names the last message or write of a node before its crash, and the crash point if that has a
 * name, as in `after it saved state (at "prepared")`.
 */
export function crashPlaceText(
  records: readonly TraceRecord[],
  crash: TraceRecord,
  faultId: string,
): string {
  const start = records.find(({ kind, label }) => kind === 'fault' && label === faultId);
  const { point } = (start?.payload ?? {}) as { point?: string };
  return lastStepText(records, crash) + (point === undefined ? '' : ` (at "${point}")`);
}

function lastStepText(records: readonly TraceRecord[], crash: TraceRecord): string {
  for (let i = records.indexOf(crash) - 1; i >= 0; i--) {
    const record = records[i]!;
    if (record.node !== crash.node) continue;
    if (record.kind === 'restart') break;
    const step = stepText(record);
    if (step !== undefined) return `after it ${step}`;
  }
  return 'before its first message or write';
}

function stepText(record: TraceRecord): string | undefined {
  const { kind, label, from, to, payload } = record;
  if (kind === 'save' && DISK_VERBS.has(label)) {
    const file = typeof payload === 'string' ? payload : (payload as { file: string }).file;
    return `${DISK_VERBS.get(label)} ${file}`;
  }
  if (kind !== 'send' && !isArrival(record)) return undefined;
  const name = label.endsWith(REPLY)
    ? `the ${label.slice(0, -REPLY.length)} reply`
    : messageName(label);
  return kind === 'send' ? `sent ${name} to ${to}` : `received ${name} from ${from}`;
}
