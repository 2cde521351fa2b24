import { persisterStorage } from '../../../raft/index.ts';
import { type Entry, withPort, withRule } from './parts.ts';
import { RAFT_CHECKS } from '../../../raft/checking/check-names.ts';

/** Known bugs in log compaction (§7). */
export const snapshots: readonly Entry[] = [
  {
    id: 'R12',
    title: 'Stale snapshots are installed',
    guarantee: 'the service is never rolled back',
    class: 'safety',
    lesson:
      "A delayed or duplicated snapshot can be older than the follower's state. Installing it " +
      'discards committed entries, which are then applied again.',
    scenarios: ['raft/chaos-5'],
    ...withRule({ acceptsSnapshot: () => true }),
  },
  {
    id: 'R37',
    title: "A reply is assumed to acknowledge the leader's latest snapshot",
    guarantee: 'matchIndex never exceeds what the follower has stored',
    class: 'safety',
    lesson:
      'The leader can take a new snapshot while an older one is in flight. The follower has ' +
      'only the older one, and never receives the entries between the two.',
    scenarios: ['raft/snapshot-overtaken', 'raft/chaos-5'],
    ...withRule({ matchIndexAfterSnapshot: ({ log }) => log.snapshotIndex }),
  },
  {
    id: 'R33',
    title: 'Snapshots are delivered by a separate task',
    guarantee: 'entries are applied in order',
    class: 'safety',
    lesson:
      'A snapshot and the entries after it must reach the service in order, through the same ' +
      'path. With a second task, the entries can arrive first.',
    scenarios: ['raft/chaos-5'],
    ...withPort({
      apply: (env, apply, message) => {
        if (message.kind === 'command') void apply(message);
        else env.setTimer(1, () => void apply(message));
      },
    }),
  },
  {
    id: 'R35',
    title: 'Persisting the state drops the snapshot',
    guarantee: 'state and snapshot are persisted together',
    class: 'safety',
    lesson:
      'Each save replaces both the Raft state and the snapshot. A save that passes only the ' +
      'state deletes the snapshot, so all entries that the snapshot covered are lost.',
    scenarios: ['raft/chaos-5'],
    ...withPort({
      storage: (persister) =>
        persisterStorage({
          ...persister,
          append: (text) => persister.save(persister.readState() + text, undefined),
        }),
    }),
  },
  {
    id: 'R39',
    title: 'Entries that conflict with a snapshot are kept',
    guarantee: RAFT_CHECKS.logMatching,
    class: 'safety',
    lesson:
      'A follower may keep the entries after an installed snapshot only if its log contains ' +
      "the snapshot's last entry. Otherwise those entries conflict with the leader's log " +
      '(Figure 13, steps 6 and 7).',
    scenarios: ['raft/chaos-5'],
    ...withRule({
      retainsSuffix: ({ log }, { lastIncludedIndex }) => log.lastIndex >= lastIncludedIndex,
    }),
  },
  {
    id: 'R41',
    title: "Raft accepts a service's snapshot that is older than its current one",
    guarantee: 'the log starts where the snapshot ends',
    class: 'safety',
    lesson:
      'While the service creates a snapshot, Raft can install a newer one from the leader. The ' +
      'entries that the older snapshot covers are then already discarded, so Raft must ignore ' +
      'that snapshot.',
    scenarios: ['raft/slow-service'],
    ...withRule({ mayCompact: ({ lastApplied }, index) => index <= lastApplied }),
  },
];
