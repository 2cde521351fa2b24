import type { Env } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import type { Lease } from '../parts/lease.ts';
import { nodeOf } from '../parts/membership.ts';
import type { Logs } from './logs.ts';
import { type Configuration, type Layout, placeOf, replicasOf } from './manager.ts';
import { type ObjectRead, Region, type RegionRules, type Seen } from './region.ts';

/** How a region votes on a transaction after a failure (§5.3, step 6). */
export type Vote = Seen | 'truncated' | 'unknown';

export type Outcome = 'COMMITTED' | 'ABORTED';

/** The decisions of FaRM. A known mistake is one of them replaced. */
export interface FarmRules extends RegionRules {
  /** May transactions begin, or do others still serve the configuration before (§5.2, step 7)? */
  mayBegin(configuration: Configuration): boolean;
  /** Has an object that was only read stayed as it was (§4, step 2)? */
  isValid(before: ObjectRead, now: ObjectRead): boolean;
  /** How many backups must have a transaction before any primary may commit it (§4, step 3)? */
  backupsNeeded(all: number): number;
  /** How many primaries must know of a commit before the application does (§4, step 4)? */
  primariesNeeded(): number;
  /** Does an answer in one configuration count for what began in another one (§5.3)? */
  goesOn(begun: number, now: number): boolean;
  /** Lock what others may have begun before a region opens (§5.3, step 4)? */
  locksBeforeOpening(): boolean;
  /** May an application hear of anything now (§3)? */
  mayAnswer(lease: Lease): boolean;
  /** How does a transaction end, with these votes of so many regions? Undefined: wait. */
  decide(votes: readonly Vote[], regions: number): Outcome | undefined;
}

export const farmRules: FarmRules = {
  isNewer: (version, stored) => version > stored,
  mayBegin: ({ isCommitted }) => isCommitted,
  isValid: (before, now) => !now.isLocked && now.version === before.version,
  backupsNeeded: (all) => all,
  primariesNeeded: () => 1,
  goesOn: (begun, now) => begun === now,
  locksBeforeOpening: () => true,
  mayAnswer: (lease) => lease.isHeld,
  decide(votes, regions) {
    if (votes.includes('commit-primary')) return 'COMMITTED';
    if (votes.length < regions) return undefined;
    const agree: readonly Vote[] = ['commit-backup', 'lock', 'truncated'];
    const isReady = votes.includes('commit-backup') && votes.every((vote) => agree.includes(vote));
    return isReady ? 'COMMITTED' : 'ABORTED';
  },
};

/** What a machine has, and its ways to others. */
export class Machine {
  readonly env: Env;
  readonly layout: Layout;
  readonly rules: FarmRules;
  readonly lease: Lease;
  readonly regions: ReadonlyMap<string, Region>;
  configuration: Configuration = { epoch: 0, members: [], isCommitted: false };
  private readonly logs: Logs;

  constructor(
    env: Env,
    layout: Layout,
    firstValue: number,
    rules: FarmRules,
    lease: Lease,
    logs: Logs,
  ) {
    this.env = env;
    this.layout = layout;
    this.rules = rules;
    this.logs = logs;
    this.lease = lease;
    const own = layout.regions.filter((region) => placeOf(layout, region).includes(env.id));
    this.regions = new Map(own.map((name) => [name, new Region(name, firstValue, rules)]));
  }

  /** The number of its configuration. */
  get c(): number {
    return this.configuration.epoch;
  }

  /** The replicas of a region that are left; the first one is the primary. */
  replicasOf(region: string): string[] {
    return replicasOf(this.layout, this.configuration, region);
  }

  isMember(machine: string): boolean {
    return this.configuration.members.some((member) => nodeOf(member) === machine);
  }

  /**
   * Write into the logs of replicas, each of the region that the content is about.
   * @param who which of its replicas; the first one is the primary
   * @param acked called with how many network cards have acknowledged it, from 0 on
   */
  write(
    type: string,
    contents: readonly { readonly region: string }[],
    who: (replicas: readonly string[]) => readonly string[],
    acked: (count: number, all: number) => void = () => {},
  ): void {
    const entries = contents.flatMap((content) =>
      who(this.replicasOf(content.region)).map((to) => ({ to, content })),
    );
    const { c } = this;
    let count = 0;
    for (const { to, content } of entries) {
      this.logs.write(to, c, type, content, () => {
        if (this.rules.goesOn(c, this.c)) acked(++count, entries.length);
      });
    }
    acked(count, entries.length);
  }

  /** Write into the log of one machine. */
  tell(to: string, type: string, content: object): void {
    this.logs.write(to, this.c, type, content);
  }

  /** Read an object at its primary. That one's processor knows nothing of it. */
  read(key: string, done: (object: ObjectRead) => void, isOver: () => boolean): void {
    const { env, layout } = this;
    const nodes = primary(this.replicasOf(layout.regionOf(key)));
    const { repeatMs } = layout;
    retryUntilReply(env, nodes, 'read', { key }, done, { repeatMs, isOver });
  }
}

/** Of all replicas of a region. */
export const primary = (replicas: readonly string[]): readonly string[] => replicas.slice(0, 1);
export const backups = (replicas: readonly string[]): readonly string[] => replicas.slice(1);
export const everyone = (replicas: readonly string[]): readonly string[] => replicas;
