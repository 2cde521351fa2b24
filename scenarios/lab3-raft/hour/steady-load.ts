import type { StartResult } from '../../../raft/index.ts';
import { NO_ANSWER, NO_EFFECT } from '../../../framework/definitions/define/history.ts';
import type { Cluster } from '../cluster.ts';

type Answer = { readonly index: number } | typeof NO_ANSWER | typeof NO_EFFECT;

/** A submitted command that has been neither applied nor lost yet. */
interface Waiting {
  /** The leader that accepted the command. */
  readonly server: number;
  readonly index: number;
  /** The command as JSON. */
  readonly text: string;
  readonly untilMs: number;
  readonly settle: (answer: Answer) => void;
}

/** Time that a client waits before it tries another server, in ms. */
const TIMEOUT_MS = 1000;

/**
 * Submits commands at a steady rate, without waiting for earlier ones. Pending commands are checked
 * whenever a new one is submitted, so waiting needs no extra simulator events.
 */
export class SteadyLoad {
  private readonly cluster: Cluster;
  private readonly t: Cluster['t'];
  private waiting: Waiting[] = [];
  /** Ids of the idle clients. A client has at most one command in flight. */
  private readonly idle: string[] = [];
  private clients = 0;
  /** Index of the server that is assumed to be the leader. */
  private leader = 0;

  constructor(cluster: Cluster) {
    this.cluster = cluster;
    this.t = cluster.t;
  }

  /** Submits a command every `everyMs` until `untilMs`, then waits for the pending ones. */
  async run(everyMs: number, untilMs: number): Promise<void> {
    const { t } = this;
    for (let n = 0; t.now() < untilMs; n++) {
      void this.send(`v${n}`);
      await t.sleep(everyMs);
      this.settle();
    }
    while (this.waiting.length > 0) {
      await t.sleep(everyMs);
      this.settle();
    }
  }

  private async send(value: string): Promise<void> {
    const id = this.idle.pop() ?? `c${this.clients++}`;
    await this.t.record({ id }, { op: 'append', value }, () => this.append(value));
    this.idle.push(id);
  }

  private async append(value: string): Promise<Answer> {
    const { cluster, t } = this;
    for (let tries = 0; tries < cluster.size; tries++) {
      const server = this.leader;
      const isUp = cluster.server(server) !== undefined;
      const started: StartResult | undefined = await cluster.start(server, value);
      // The server crashed during `start`. It may have persisted the command first, so the outcome
      // is unknown.
      if (isUp && started === undefined) return NO_ANSWER;
      if (started?.isLeader === true) {
        const { index } = started;
        const untilMs = t.now() + TIMEOUT_MS;
        return new Promise((settle) => {
          this.waiting.push({ server, index, text: JSON.stringify(value), untilMs, settle });
        });
      }
      this.turnFrom(server);
    }
    return NO_EFFECT;
  }

  /** Resolves the pending commands that were applied, were lost or timed out. */
  private settle(): void {
    const { commands } = this.cluster.chosen;
    const now = this.t.now();
    const still: Waiting[] = [];
    for (const waiting of this.waiting) {
      const { server, index, text, untilMs, settle } = waiting;
      const chosen = commands[index];
      // If a different command was applied at this index, the pending one can never commit.
      if (chosen !== undefined) settle(chosen === text ? { index } : NO_EFFECT);
      else if (now < untilMs) still.push(waiting);
      else {
        this.turnFrom(server);
        settle(NO_ANSWER);
      }
    }
    this.waiting = still;
  }

  /**
   * Tries the next server as the leader after `server` has failed a client. Does nothing if another
   * client has already switched away from `server`.
   */
  private turnFrom(server: number): void {
    if (this.leader === server) this.leader = (server + 1) % this.cluster.size;
  }
}
