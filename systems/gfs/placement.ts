import type { Env } from '../../sim/index.ts';

/** Chooses the chunkservers for new replicas as in §4.3, except that it ignores racks. */
export class Placement {
  private readonly env: Env;
  private readonly recentMs: number;
  private creations: { readonly server: string; readonly atMs: number }[] = [];

  /** @param recentMs the time for which a new replica counts as recently created */
  constructor(env: Env, recentMs: number) {
    this.env = env;
    this.recentMs = recentMs;
  }

  /**
   * Chooses up to `count` of the candidates. It avoids chunkservers with above-average disk usage.
   * Next, it prefers those that have recently received the fewest new replicas, because new
   * replicas attract many writes. Remaining ties are broken at random.
   * @param usageOf returns the number of replicas that a chunkserver stores
   */
  choose(
    candidates: readonly string[],
    count: number,
    usageOf: (server: string) => number,
  ): string[] {
    const now = this.env.monotonic();
    this.creations = this.creations.filter(({ atMs }) => atMs > now - this.recentMs);
    const loads = this.env.random.shuffle(candidates).map((server) => ({
      server,
      usage: usageOf(server),
      recent: this.creations.filter((creation) => creation.server === server).length,
    }));
    const average = loads.reduce((sum, { usage }) => sum + usage, 0) / loads.length;
    const chosen = loads
      .toSorted(
        (a, b) => Number(a.usage > average) - Number(b.usage > average) || a.recent - b.recent,
      )
      .slice(0, count)
      .map(({ server }) => server);
    this.creations.push(...chosen.map((server) => ({ server, atMs: now })));
    return chosen;
  }
}
