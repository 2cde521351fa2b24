import type { Env } from '../../sim/index.ts';

/** The timeout is long, because even a very late reply shows that the instance hears the node. */
const PING_TIMEOUT_MS = 60_000;

/** Lets a {@link Contact} reach this node. */
export function answerPings(env: Env): void {
  env.serve({ ping: () => true });
}

/**
 * Finds out whether a database instance still hears the nodes that it needs. It pings them only
 * while the instance's work does not succeed, so a healthy volume gets no further messages.
 */
export class Contact {
  private readonly env: Env;
  private readonly leaseMs: number;
  private readonly groups: readonly (readonly string[])[];
  private readonly quorum: number;
  /** The start of the first work since the last success. Undefined if there is none. */
  private startedAtMs: number | undefined = undefined;
  /** The nodes that have answered a ping since then. */
  private readonly heard = new Set<string>();

  /** @param quorum the number of nodes of each group that must answer */
  constructor(env: Env, leaseMs: number, groups: readonly (readonly string[])[], quorum: number) {
    this.env = env;
    this.leaseMs = leaseMs;
    this.groups = groups;
    this.quorum = quorum;
  }

  started(): void {
    this.startedAtMs ??= this.env.monotonic();
  }

  succeeded(): void {
    this.startedAtMs = undefined;
    this.heard.clear();
  }

  /** Pings after two leases without a success. Returns false if that has not helped after three. */
  check(): boolean {
    const { env, leaseMs, groups, heard } = this;
    if (groups.every((nodes) => nodes.filter((id) => heard.has(id)).length >= this.quorum))
      this.succeeded();
    const nowMs = env.monotonic();
    const waitedMs = nowMs - (this.startedAtMs ?? nowMs);
    if (waitedMs < 2 * leaseMs) return true;
    for (const id of groups.flat().filter((node) => !heard.has(node))) {
      const onReply = (reply: unknown): void => void (reply !== undefined && heard.add(id));
      env.request(id, 'ping', {}, onReply, { timeoutMs: PING_TIMEOUT_MS });
    }
    return waitedMs < 3 * leaseMs;
  }
}
