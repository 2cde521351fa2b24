import type { Tester } from '../../../framework/definitions/define/tester.ts';
import { traceLayerCall } from '../../../framework/definitions/recording/layer-call.ts';
import type { Apply, MakeRaft, Persister } from '../../../raft/index.ts';
import type { Env } from '../../../sim/index.ts';

interface Entry {
  readonly term: number;
  /** The command as JSON, because servers share no objects. */
  readonly command: string;
  /** The number of the event in which `start` accepted the command. */
  readonly event: number;
}

/** The state of one server that survives its crashes. */
interface Server {
  readonly id: string;
  term: number;
  isLeader: boolean;
  /** The whole log, including the entries that the snapshot covers. Index 1 is at position 0. */
  log: Entry[];
  snapshot: { readonly index: number; readonly text: string } | undefined;
  /** The last index that the current incarnation has delivered to its service. */
  delivered: number;
  host: { readonly env: Env; readonly persister: Persister; readonly apply: Apply } | undefined;
}

/**
 * A Raft that sends no messages, and does only what a scenario tells it to. Every sequence of its
 * steps is one that a real Raft can show to its service, including those that need rare timing.
 */
export class ScriptedRaft {
  readonly servers: readonly Server[];
  readonly committed: Entry[] = [];
  /** The leader of the latest term. Other servers may still believe that they lead. */
  leader: Server | undefined = undefined;
  private readonly t: Pick<Tester<unknown, unknown>, 'enter' | 'world'>;
  private term = 0;

  constructor(t: Pick<Tester<unknown, unknown>, 'enter' | 'world'>, ids: readonly string[]) {
    this.t = t;
    const empty = { term: 0, isLeader: false, snapshot: undefined, delivered: 0, host: undefined };
    this.servers = ids.map((id) => ({ ...empty, id, log: [] }));
  }

  readonly makeRaft: MakeRaft = (env, _peers, me, persister, apply) => {
    const server = this.servers[me]!;
    if (this.leader === server) this.leader = undefined;
    Object.assign(server, { isLeader: false, host: { env, persister, apply } });
    server.delivered = server.snapshot?.index ?? 0;
    return {
      handlers: {},
      getState: () => ({ term: server.term, isLeader: server.isLeader }),
      start: (command) => {
        const { term, isLeader, log } = server;
        if (!isLeader) return { index: -1, term, isLeader };
        log.push({ term, command: JSON.stringify(command), event: this.t.world.events });
        save(server);
        this.t.world.show(server.id, { lastIndex: log.length });
        this.trace(server, 'raft.start', command, { index: log.length, term });
        return { index: log.length, term, isLeader };
      },
      snapshot: (index, text) => {
        this.trace(server, 'raft.snapshot', { index, snapshot: text });
        if (index <= (server.snapshot?.index ?? 0)) return;
        server.snapshot = { index, text };
        save(server);
      },
    };
  };

  /** Returns true if the server has every committed entry, and so could win an election. */
  isElectable({ log }: Server): boolean {
    return this.committed.every((entry, i) => log[i] === entry);
  }

  /** Makes an electable server the leader of a new term. The old leader does not learn of it. */
  elect(server: Server): Promise<void> {
    this.leader = server;
    return this.enter(server, () => {
      this.term++;
      this.setState(server, true);
    });
  }

  /** Lets a server learn of a later term. If it was the leader, that term has no leader yet. */
  depose(server: Server): Promise<void> {
    if (this.leader === server) {
      this.leader = undefined;
      this.term++;
    }
    return this.enter(server, () => this.setState(server, false));
  }

  /** Commits the leader's log up to `index`, if that entry is from its own term (§5.4.2). */
  commit(index: number): void {
    const { leader, committed } = this;
    if (leader?.log[index - 1]?.term !== this.term) return;
    committed.push(...leader.log.slice(committed.length, index));
  }

  /**
   * Gives a follower the leader's log up to `index`, which replaces its conflicting entries. Then
   * lets the server deliver the committed entries that it has, or the leader's snapshot.
   */
  update(server: Server, index: number = Infinity): Promise<void> {
    return this.enter(server, () => {
      const { leader, committed } = this;
      if (leader === undefined) return;
      const { apply } = server.host!;
      const { snapshot } = leader;
      const has = (count: number): boolean => server.log[count - 1] === leader.log[count - 1];
      // Even a follower that has the entries can get the snapshot, if its replies were lost.
      const needsSnapshot = snapshot !== undefined && snapshot.index > server.delivered;
      const end = Math.max(Math.min(index, leader.log.length), snapshot?.index ?? 0);
      if (!has(end)) server.log = leader.log.slice(0, end);
      this.setState(server, server === leader);
      if (needsSnapshot) server.snapshot = snapshot;
      save(server);
      if (needsSnapshot) {
        const { term } = committed[(server.delivered = snapshot.index) - 1]!;
        this.trace(server, 'Raft delivers', { index: snapshot.index, snapshot: snapshot.text });
        void apply({ kind: 'snapshot', index: snapshot.index, term, snapshot: snapshot.text });
      }
      while (server.delivered < Math.min(end, committed.length)) {
        const command: unknown = JSON.parse(committed[server.delivered]!.command);
        this.trace(server, 'Raft delivers', { index: server.delivered + 1, command });
        void apply({ kind: 'command', index: ++server.delivered, command });
      }
    });
  }

  private trace({ id }: Server, name: string, args: unknown, result?: unknown): void {
    traceLayerCall(this.t.world, id, () => ({ name, args, result }));
  }

  private setState(server: Server, isLeader: boolean): void {
    const state = { term: this.term, isLeader };
    if (server.term !== state.term || server.isLeader !== isLeader)
      this.trace(server, "Raft's state becomes", state);
    Object.assign(server, state);
  }

  /** Runs a step as an event of the server, and publishes the server's state for reports. */
  private async enter(server: Server, step: () => void): Promise<void> {
    await this.t.enter(server.id, () => {
      step();
      const { isLeader, term, log, delivered } = server;
      const role = isLeader ? 'leader' : 'follower';
      server.host!.env.show({ role, term, lastIndex: log.length, lastApplied: delivered });
    });
  }
}

/** Saves as many bytes as a real Raft would, so that the service decides on snapshots as usual. */
function save({ log, snapshot, host }: Server): void {
  const entries = log.slice(snapshot?.index ?? 0).map(({ term, command }) => `${term} ${command}`);
  host!.persister.save(entries.join('\n'), snapshot?.text);
}
