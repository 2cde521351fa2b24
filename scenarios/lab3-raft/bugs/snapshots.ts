import { persisterStorage } from '../../../raft/index.ts';
import { type Entry, withPort, withRule } from './parts.ts';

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
      'The persister replaces both the state and the snapshot. Saving only the state discards ' +
      'the existing snapshot, and with it the start of the log.',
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
    guarantee: 'Log Matching',
    class: 'safety',
    lesson:
      "Entries after a snapshot are valid only if the log contains the snapshot's last entry. " +
      'Otherwise they belong to a different history (Figure 13, steps 6 and 7).',
    scenarios: ['raft/chaos-5'],
    ...withRule({
      retainsSuffix: ({ log }, { lastIncludedIndex }) => log.lastIndex >= lastIncludedIndex,
    }),
  },
  {
    id: 'R41',
    title: 'A snapshot of discarded entries is accepted',
    guarantee: 'the log starts where the snapshot ends',
    class: 'safety',
    lesson:
      'The service can submit a snapshot that is older than one that was installed in the ' +
      'meantime. Its index precedes the log, so there is nothing left to trim.',
    scenarios: ['raft/slow-service'],
    ...withRule({ mayCompact: ({ lastApplied }, index) => index <= lastApplied }),
  },
];
