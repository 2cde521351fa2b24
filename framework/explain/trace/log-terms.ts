import type { TraceRecord } from '../../../sim/index.ts';
import { LOG_TERMS, type Revealed } from '../../definitions/define/revealed.ts';

/** Returns the {@link LOG_TERMS} of each node whose log is known after an event. */
export function logTermsAfter(
  records: Iterable<TraceRecord>,
  checkedFields: readonly Revealed[] | undefined,
  last: number,
): Map<string, string> {
  const crashes = new Map<string | undefined, number>();
  for (const { kind, node, event } of records)
    if (kind === 'crash' && event <= last) crashes.set(node, event);
  const logs = new Map<string, string>();
  for (const { event, node, change } of checkedFields ?? []) {
    const fields = change as { readonly [LOG_TERMS]?: string };
    // A crash may have lost a part of the log that the node had before.
    if (event > last || event <= (crashes.get(node) ?? -1) || !(LOG_TERMS in fields)) continue;
    if (fields[LOG_TERMS] === undefined) logs.delete(node);
    else logs.set(node, fields[LOG_TERMS]);
  }
  return logs;
}
