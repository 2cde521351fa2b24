/** Compares a Raft that has restarted with its previous incarnation. */
import type { RaftFields } from '../../wasm/raft-fields/raft-fields.ts';
import type { BrokenRule, TracedServer } from './blame.ts';

export const LOG_RECOVERY = 'a restarted server has the entries that it had committed';

type Loss = Omit<BrokenRule, 'event' | 'timeUs' | 'siteEvent'>;

/** Describes committed entries that are gone, and the statement that should have saved them. */
export function lostEntries(
  former: TracedServer,
  restarted: TracedServer,
  fields: RaftFields,
): Loss | undefined {
  const [before, after] = [former.view, restarted.view!];
  if (before === undefined || after.inspection.isLogUncertain || after.inspection.isStale)
    return undefined;
  const committed = Math.min(before.commitIndex, before.log.lastIndex);
  if (after.log.lastIndex >= committed) return undefined;
  const { node } = former.actor;
  const isShifted = after.log.snapshotIndex < before.log.snapshotIndex;
  const name = isShifted ? fields.snapshot!.index : fields.log;
  const message = isShifted
    ? `${node} restarted with ${name} ${restarted.raft.value(name)}, which was ` +
      `${former.raft.value(name)} before the crash`
    : `${node} restarted without the entry at index ${committed}, which it had committed`;
  const { lastSave, lastChanges, lists, origins } = former.raft;
  const firstLost = lists.get(fields.log)![after.log.lastIndex + 1 - before.log.firstIndex];
  const origin = isShifted || firstLost === undefined ? undefined : origins.get(firstLost);
  const change = origin ?? lastChanges.get(name.replace(/\[0\].*/, ''))!.site!;
  const isSaved = lastSave !== undefined && change.step <= lastSave.step;
  return {
    ...{ rule: LOG_RECOVERY, message, node, owner: former.owner },
    range: [isShifted ? 1 : after.log.lastIndex + 1, before.log.lastIndex],
    site: isSaved ? lastSave : change,
    action: isSaved ? 'had last saved its state' : `had not saved its state after changing ${name}`,
    isUncertain: isSaved,
  };
}
