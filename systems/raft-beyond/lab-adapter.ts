/**
 * Adapts one Raft group of this implementation to the Raft interface of lab 3, so that the services
 * of the later labs can run on it. Those services expect consecutive indexes for their commands,
 * but this log also has no-op and configuration entries, so the adapter translates indexes.
 */
import { type Apply, type MakeRaft, type Persister, persisterStorage } from '../../raft/index.ts';
import type { Storage } from '../../raft/storage/storage.ts';
import { type Env, pack } from '../../sim/index.ts';
import { type Entry, serviceSnapshotOf, type Snapshot } from './configuration.ts';
import { MultiRaft } from './multi-raft.ts';
import type { Replica, Service } from './replica.ts';
import { extensionRules } from './rules.ts';

/** The service's snapshot, and the number of commands that it covers. */
type CountedSnapshot = readonly [commands: number, data: string];

/**
 * Settings that meet the limits of the Raft lab's tests: at most ten heartbeats per second, and a
 * new leader within five seconds.
 */
const SETTINGS = { electionMs: 400, heartbeatMs: 100, sharesHeartbeats: true, usesLearners: true };

/**
 * Creates a Raft server for a group with fixed membership. It uses pre-vote and check-quorum, and
 * ignores candidates while it hears from a leader (§4.2.3).
 */
export const makeProductionRaft: MakeRaft = Object.assign<MakeRaft, object>(
  (env, peers, _me, persister, apply) => {
    const nodes = peers.map(({ id }) => id);
    const service = new LabService(env, nodes, storageOn(env, persister), apply);
    const { replica, handlers } = service;
    return {
      start: (command) => service.start(command),
      getState: () => ({
        term: replica.state.currentTerm,
        isLeader: replica.leadership !== undefined,
        leader: replica.state.leaderId,
      }),
      snapshot: (index, data) => service.snapshot(index, data),
      handlers,
    };
  },
  { isSynchronous: true },
);

class LabService implements Service {
  readonly replica: Replica;
  readonly handlers: MultiRaft['handlers'];
  private readonly deliver: Apply;
  /** The number of commands that have been applied. */
  private commands: number;
  /** The log index of each applied command since the last snapshot, by the command's number. */
  private readonly logIndexes = new Map<number, number>();

  constructor(env: Env, nodes: readonly string[], storage: Storage, deliver: Apply) {
    const config = { ...SETTINGS, nodes, groups: [nodes], report: () => {} };
    const raft = new MultiRaft(env, config, extensionRules, () => ({ storage, service: this }));
    this.replica = raft.replicas[0]!;
    this.handlers = raft.handlers;
    this.deliver = deliver;
    const snapshot = serviceSnapshotOf(this.replica.state);
    this.commands = snapshot === undefined ? 0 : (JSON.parse(snapshot) as CountedSnapshot)[0];
  }

  start(command: unknown): { index: number; term: number; isLeader: boolean } {
    const { state, delivered, leadership } = this.replica;
    const unapplied = state.log.from(delivered + 1);
    const pending = unapplied.filter((entry) => (entry.command as Entry).kind === 'command');
    const index = this.commands + pending.length + 1;
    const isLeader = leadership !== undefined;
    // Append a copy, so that the service cannot change the log by mutating the command later.
    if (isLeader) this.replica.append({ kind: 'command', command: pack(command).value });
    return { index, term: state.currentTerm, isLeader };
  }

  snapshot(commands: number, data: string): void {
    const index = this.logIndexes.get(commands);
    if (index === undefined) return;
    for (const number of this.logIndexes.keys())
      if (number <= commands) this.logIndexes.delete(number);
    this.replica.compact(index, JSON.stringify([commands, data] satisfies CountedSnapshot));
  }

  apply(index: number, entry: Entry): void {
    if (entry.kind !== 'command') return;
    this.logIndexes.set(++this.commands, index);
    void this.deliver({ kind: 'command', index: this.commands, command: entry.command });
  }

  restore(_index: number, counted: string): void {
    const [commands, snapshot] = JSON.parse(counted) as CountedSnapshot;
    this.logIndexes.clear();
    // The snapshot may add only no-op entries, and no new commands. Do not deliver it in that case,
    // because the service has already received its index.
    if (commands === this.commands) return;
    this.commands = commands;
    const term = this.replica.state.log.snapshotTerm;
    void this.deliver({ kind: 'snapshot', index: commands, term, snapshot });
  }
}

/**
 * Adapts the lab's persister to the storage interface of a replica. The service reads the snapshot
 * directly from the persister, so the snapshot must contain only the service's data. The
 * configuration and the command count are stored in the first line of the Raft state instead.
 */
function storageOn(env: Env, persister: Persister): Storage {
  const splitState = (): [header: string, state: string] => {
    const state = persister.readState();
    const end = persister.readSnapshot() === undefined ? 0 : state.indexOf('\n') + 1;
    return [state.slice(0, end), state.slice(end)];
  };
  const adapted: Persister = {
    append: (text) => persister.append(text),
    stateSize: () => persister.stateSize(),
    readState: () => splitState()[1],
    save(state, snapshot) {
      const { configuration, service } = JSON.parse(snapshot!) as Snapshot;
      const [commands, data] = JSON.parse(service) as CountedSnapshot;
      persister.save(`${JSON.stringify({ configuration, commands })}\n${state}`, data);
    },
    readSnapshot() {
      const data = persister.readSnapshot();
      if (data === undefined) return undefined;
      const { configuration, commands } = JSON.parse(splitState()[0]) as Snapshot & {
        commands: number;
      };
      return JSON.stringify({ configuration, service: JSON.stringify([commands, data]) });
    },
  };
  return persisterStorage(adapted, env);
}
