/** Summarizes the last RPCs of a run that is too long or too slow to be traced. */
import { fieldsText } from '../../../harness/value-text.ts';
import { groupBy } from '../../../harness/group-by.ts';
import { nodeName, type RawRecord } from './raw-trace.ts';

/** The summary covers this last part of a run. */
export const LAST_RPCS_NS = 2e9;

const MAX_KINDS = 5;
const REPLY_ROOM = 50;

/** Counts the RPCs by method, server and reply, and lists the latest kinds. */
export function describeLastRpcs(records: readonly RawRecord[]): string[] {
  const rpcs = new Map<number | undefined, { method: string; to: string; outcome: string }>();
  for (const record of records) {
    if (record.kind === 'call') {
      const method = record.method.slice(record.method.indexOf('.') + 1);
      rpcs.set(record.call, { method, to: '', outcome: 'no reply yet' });
    }
    const rpc = rpcs.get(record.call);
    if (rpc === undefined) continue;
    if (record.kind === 'route' && record.server !== null)
      rpc.to = ` on ${nodeName(record.server)}`;
    if (record.kind === 'reply') rpc.outcome = fieldsText(record.value, REPLY_ROOM);
    if (record.kind === 'return' && !record.ok) rpc.outcome = 'no reply';
  }
  const texts = [...rpcs.values()].map(({ method, to, outcome }) => `${method}${to}: ${outcome}`);
  const kinds = [...groupBy(texts.toReversed(), (text) => text)].slice(0, MAX_KINDS).toReversed();
  const period = `the last ${LAST_RPCS_NS / 1e9} s`;
  if (kinds.length === 0) return [`No RPC was sent in ${period}.`];
  return [
    `The latest RPCs, counted over ${period}:`,
    ...kinds.map(([text, same]) => `  ${same.length} x ${text}`),
  ];
}
