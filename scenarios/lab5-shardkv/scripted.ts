import { z } from 'zod';
import type { GetReply, KvClerk, Version } from '../../kvsrv/index.ts';
import {
  configText,
  gidsOf,
  type Gid,
  joined,
  left,
  type Move,
  movesBetween,
  type ShardConfig,
  type ShardCtrler,
} from '../../shardkv/index.ts';
import type { Plan } from '../../framework/definitions/define/plan.ts';
import { defineScenario, type Scenario } from '../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import {
  viewField,
  hasCourseRules,
  rulesField,
} from '../../framework/definitions/define/params.ts';
import { ScriptedNode } from '../../framework/authoring/workload/scripted-node.ts';
import { kvIsLinearizable } from '../lab2-kv/checks.ts';
import {
  type Attempt,
  type ClusterOptions,
  type Lab5Layers,
  ShardCluster,
  shardLayers,
  STORES,
} from './cluster.ts';
import { speedTestNetwork, stricter } from '../stricter.ts';
import { valueText } from '../../framework/common/value-text.ts';
import { checkedResult } from '../../framework/definitions/judge/checked-result.ts';
import { countReconfiguration } from './shard-moves.ts';
import { raftFields } from '../lab3-raft/settings.ts';
import { brokenFixedTiming } from '../lab3-raft/timing.ts';

type Run = Tester<unknown, Lab5Layers>;

/** Number of keys in the course's tests. Together they cover all shards. */
const KEYS = 60;
export const keys: readonly string[] = Array.from({ length: KEYS }, (_, i) => `k${i}`);

/** The course's time limit for one test, in ms. */
export const TEST_MS = 120_000;

/** Time limit for a configuration change when no other controller is active, in ms. */
const CHANGE_MS = 20_000;

/** A controller whose operations are issued by a test script. */
export class ScriptedCtrler extends ScriptedNode<ShardCtrler> {
  /** The number of the configuration that was requested last, and the time of that call in ms. */
  requested: { readonly num: number; readonly atMs: number } = { num: 0, atMs: 0 };
  private readonly run: ScriptRun;
  private cuts = 0;

  constructor(run: ScriptRun, id: string) {
    super(run.t, id, (env) => run.cluster.ctrler(env));
    this.run = run;
  }

  query(): Promise<ShardConfig> {
    const types = { num: 'number', shards: 'array', groups: 'object' };
    return this.ask(async (ctrler) => checkedResult('query', await ctrler.query(), types));
  }

  initConfig(config: ShardConfig): Promise<void> {
    return this.ask((ctrler) => ctrler.initConfig(config));
  }

  /** Calls `initController`. Returns true if there was an interrupted change to finish. */
  recover(): Promise<boolean> {
    return this.ask((ctrler) => ctrler.initController());
  }

  /** Like {@link recover}, but fails the test if recovery takes longer than `ms`. */
  async takeOver(ms: number): Promise<boolean> {
    const work = this.recover();
    await this.run.t.expectDone('a new controller finishes the change', ms, work, () => ({
      kind: `it has not, ${ms} ms after it has begun`,
      message: `the new controller did not finish the interrupted change within ${ms} ms`,
    }));
    return await work;
  }

  /**
   * Computes a new configuration by calling `change` on the current one, and asks the controller to
   * switch to it. Returns the outcome, which may be a rejection.
   */
  async tryTo(change: (config: ShardConfig) => ShardConfig): Promise<Attempt> {
    return await this.request(change(await this.query()));
  }

  /** Asks the controller to switch to `config`. Returns the outcome, which may be a rejection. */
  request(config: ShardConfig): Promise<Attempt> {
    this.requested = { num: config.num, atMs: this.run.t.now() };
    return this.ask((ctrler) => this.run.cluster.change(ctrler, config));
  }

  /** Adds groups to the configuration, and asserts that the change succeeds. */
  join(...gids: Gid[]): Promise<ShardConfig> {
    return this.change((config) =>
      withGroups(this.run, config, this.run.cluster.serversOf(...gids)),
    );
  }

  leave(...gids: Gid[]): Promise<ShardConfig> {
    return this.change((config) => left(config, gids));
  }

  /** Like {@link tryTo}, but asserts that the change succeeds in time and takes effect. */
  change(change: (config: ShardConfig) => ShardConfig): Promise<ShardConfig> {
    return this.expectChange(this.tryTo(change));
  }

  /**
   * Like {@link change}, but for use while another controller is running `InitController`. The
   * course allows that other controller to supersede this one, in which case `ChangeConfigTo`
   * returns without saying whether the change was made. The same configuration is then requested
   * again.
   */
  changeDuringRecovery(change: (config: ShardConfig) => ShardConfig): Promise<ShardConfig> {
    const { t } = this.run;
    const retryWhileSuperseded = async (first: Attempt): Promise<Attempt> => {
      let attempt = first;
      while (attempt.result.err === 'ErrMaybe' && attempt.result.isUntold === true) {
        await t.sleep(BETWEEN_MS);
        attempt = await this.request(first.config);
      }
      return attempt;
    };
    return this.expectChange(this.tryTo(change).then(retryWhileSuperseded));
  }

  private async expectChange(work: Promise<Attempt>): Promise<ShardConfig> {
    const { t } = this.run;
    const ms = timeLimitMs(t, CHANGE_MS);
    await t.expectDone('a configuration change finishes in time', ms, work, () => ({
      kind: `${this.id} has not changed the configuration within ${ms} ms`,
      subject: { node: this.id },
      message: `${this.id} did not complete its configuration change within ${ms} ms`,
    }));
    return await this.expectSuccess(await work);
  }

  /** Asserts that a change has succeeded, and returns the configuration that a query then gives. */
  async expectSuccess({ config, result }: Attempt): Promise<ShardConfig> {
    const { t } = this.run;
    t.expect(
      'a change succeeds if no other controller competes with it',
      result.err === 'OK',
      () => ({
        kind: `${this.id} was answered ${JSON.stringify(result)} to configuration ${config.num}`,
        subject: { node: this.id, num: config.num },
        message:
          `${this.id}'s change to configuration ${config.num} ${describeOutcome(result)}, ` +
          'although no other controller requested a change',
      }),
    );
    const now = await this.query();
    const mismatch = () => ({
      kind: `asked for ${describe(config)}, and there is ${describe(now)}`,
      subject: { num: config.num },
      message:
        `the controller changed to ${describe(config)}, but query then ` +
        `returned ${describe(now)}`,
    });
    t.expect(
      'the current configuration is the one that was requested',
      isSame(now, config),
      mismatch,
    );
    const hasMembers = now.num === config.num && hasSameMembers(now, config);
    t.expect('the configuration has the groups that the change requested', hasMembers, mismatch);
    countReconfiguration(t);
    return now;
  }

  /** Disconnects this controller from the given nodes, or from all nodes by default. */
  cutOff(from?: readonly string[]): void {
    const { t } = this.run;
    const others = from ?? t.world.targets().filter((id) => id !== this.id);
    const id = `${this.id} cut off #${++this.cuts}`;
    t.inject({ id, kind: 'cut', between: [this.id, others] });
  }

  reconnect(): void {
    this.run.t.heal(`${this.id} cut off #${this.cuts}`);
  }
}

/** A client whose operations are issued by a test script. */
export class ScriptedClient extends ScriptedNode<KvClerk> {
  private readonly run: ScriptRun;

  constructor(run: ScriptRun, id: string) {
    super(run.t, id, (env) => run.cluster.clerk(env));
    this.run = run;
  }

  get(key: string): Promise<GetReply> {
    return this.ask((clerk) => clerk.get(key));
  }

  put(key: string, value: string, version: Version): Promise<string> {
    return this.ask((clerk) => clerk.put(key, value, version));
  }

  /** Creates all keys, each with a distinct value of at least `length` characters. */
  async fill(length = 1): Promise<void> {
    const { t } = this.run;
    for (const key of keys) {
      const outcome = await this.put(key, valueOf(key, length), 0);
      t.expect('a put of a new key succeeds', outcome === 'OK' || outcome === 'ErrMaybe', () => ({
        kind: `${this.id} put ${key} at version 0, and was answered ${outcome}`,
        subject: { node: this.id, key },
        message:
          `${this.id}'s put of the new key ${key} with version 0 returned ${outcome}; ` +
          'expected OK or ErrMaybe',
      }));
    }
    await this.checkAll(length);
  }

  /** Asserts that all keys still hold the values that {@link fill} wrote. */
  async checkAll(length = 1): Promise<void> {
    for (const key of keys) await this.check(key, length);
  }

  async check(key: string, length = 1): Promise<void> {
    this.expectIntact(key, await this.get(key), length);
  }

  /** Asserts that the reply to a get has the value and the version that {@link fill} wrote. */
  expectIntact(key: string, { value, version, err }: GetReply, length = 1): void {
    const isRight = err === 'OK' && version === 1 && value === valueOf(key, length);
    this.run.t.expect('data is intact', isRight, () => ({
      kind: `${key} was put once, and get answered ${err}, version ${version}: ${value}`,
      subject: { key },
      message:
        `${key} was put once, but get returned ${err} with version ${version} and value ` +
        `"${value}"; expected version 1 and value "${valueOf(key, length)}"`,
    }));
    this.run.t.count('keys checked');
  }
}

export function valueOf(key: string, length: number): string {
  return `value of ${key}`.padEnd(length, '.');
}

function isSame(one: ShardConfig, other: ShardConfig): boolean {
  return configText(one) === configText(other);
}

/** Returns true if two configurations have the same groups, regardless of shard assignment. */
export function hasSameMembers(one: ShardConfig, other: ShardConfig): boolean {
  return gidsOf(one).join() === gidsOf(other).join();
}

/**
 * Returns the timeout for one step of a test, which is normally `ms`. With `rules=course`, it is
 * the course's time limit for a whole test.
 */
export function timeLimitMs({ params }: Pick<Run, 'params'>, ms: number): number {
  return hasCourseRules(params) ? TEST_MS : ms;
}

function describeOutcome(result: Attempt['result']): string {
  // In Go, `ChangeConfigTo` returns no result (`isUntold`). Whether it succeeded is inferred by
  // querying the configuration afterwards.
  return 'isUntold' in result && result.isUntold
    ? 'had not taken effect when ChangeConfigTo returned'
    : `returned ${valueText(result)}`;
}

function describe(config: ShardConfig): string {
  return `configuration ${config.num} of groups ${gidsOf(config).join(', ')}`;
}

/** The context that is passed to a test script. */
export interface ScriptRun {
  readonly t: Run;
  readonly cluster: ShardCluster;
  /** True in the translation of one of the course's tests. Default: false. */
  readonly isOfficial?: boolean;
}

/**
 * Returns the next configuration, with groups added. The course takes a group's first shards, and
 * {@link joined} its last. An official test follows the course, because the shards decide how many
 * keys it must read within its limits.
 */
export function withGroups(
  { isOfficial = false }: ScriptRun,
  config: ShardConfig,
  groups: ShardConfig['groups'],
): ShardConfig {
  const mirrored = (one: ShardConfig): ShardConfig => ({ ...one, shards: one.shards.toReversed() });
  return isOfficial ? mirrored(joined(mirrored(config), groups)) : joined(config, groups);
}

/** A scripted test in the style of the course's lab 5 tests. */
export interface ScriptedTest extends ClusterOptions {
  /** The scenario name, such as `shardkv/join-basic`. */
  readonly name: string;
  /** Name of the corresponding course test, if there is one. */
  readonly test?: string;
  readonly description: string;
  readonly isUnreliable?: boolean;
  /** True if the test has a limit on the mean latency of operations. Default: false. */
  readonly measuresSpeed?: boolean;
  /** True if the course's test checks linearizability. Default: false. */
  readonly checksHistory?: boolean;
  /** A network profile to use instead of the lab's reliable or unreliable one. */
  readonly profile?: string;
  /** Settings that replace those of the network profile. */
  readonly network?: Plan['network'];
  /** Minimum values of activity counters, such as crashes. See {@link Scenario.atLeast}. */
  readonly atLeast?: Scenario['atLeast'];
  readonly allow?: Scenario['allow'];
  script(run: ScriptRun): Promise<void>;
}

export function scriptedScenario(row: ScriptedTest): Scenario {
  const { name, test, description, isUnreliable = false, atLeast, script } = row;
  const { profile = isUnreliable ? 'lab-unreliable' : 'lab-reliable' } = row;
  const isOfficial = test !== undefined;
  return defineScenario({
    name,
    test,
    stricter:
      isOfficial && row.checksHistory !== true ? [...stricter, kvIsLinearizable.name] : stricter,
    description,
    params: z.object({
      rules: rulesField,
      view: viewField,
      store: z
        .enum(STORES)
        .default('single')
        .describe(
          'where configurations are stored: the single server of lab 2, or the replicated ' +
            'service of lab 4',
        ),
      ...raftFields,
    }),
    brokenAssumptions: brokenFixedTiming,
    layers: shardLayers,
    checks: [kvIsLinearizable],
    atLeast,
    allow: row.allow,
    plan: (_stream, params) => ({
      profile,
      endsAtStall: true,
      ...(row.network && { network: row.network }),
      ...(row.measuresSpeed === true ? speedTestNetwork(params) : {}),
    }),
    setup(t) {
      const isCourse = hasCourseRules(t.params);
      const view = t.params.view && !isCourse;
      // With `rules=course`, disable snapshots by default, because most of the course's tests do.
      const sizes = isCourse ? { maxRaftState: -1 } : {};
      const { store } = t.params;
      return new ShardCluster(t, { ...sizes, store, ...row, view, looksBelow: view });
    },
    run: (t, cluster) => script({ t, cluster, isOfficial }),
  });
}

/**
 * A test run after the common setup, with the controller that stored the first configuration and
 * the client that created the keys.
 */
export interface StartedRun extends ScriptRun {
  readonly ctrler: ScriptedCtrler;
  readonly client: ScriptedClient;
}

/**
 * Performs the setup that most tests share: stores the first configuration and creates all keys.
 * @param length minimum length of each value
 */
export async function begin(run: ScriptRun, length = 1): Promise<StartedRun> {
  const ctrler = new ScriptedCtrler(run, 'ctrler');
  const client = new ScriptedClient(run, 'client');
  await ctrler.initConfig(run.cluster.firstConfig());
  await client.fill(length);
  return { ...run, ctrler, client };
}

/** Starts `count` more groups with the next unused gids, and returns those gids. */
export function addGroups({ cluster }: ScriptRun, count: number): Gid[] {
  const gids = Array.from({ length: count }, (_, i) => cluster.groups.size + 1 + i);
  for (const gid of gids) cluster.addGroup(gid);
  return gids;
}

/** Pause between two membership changes, in ms. */
export const BETWEEN_MS = 200;

/** Adds the groups to the configuration one at a time. */
export async function joinInTurn(
  { t }: ScriptRun,
  ctrler: ScriptedCtrler,
  gids: readonly Gid[],
): Promise<void> {
  for (const gid of gids) {
    await ctrler.join(gid);
    await t.sleep(BETWEEN_MS);
  }
}

/** Starts `count` groups, each just before it joins. Returns their gids. */
export async function joinNewGroups(
  run: ScriptRun,
  ctrler: ScriptedCtrler,
  count: number,
): Promise<Gid[]> {
  const gids: Gid[] = [];
  while (gids.length < count) {
    gids.push(addGroup(run));
    await joinInTurn(run, ctrler, gids.slice(-1));
  }
  return gids;
}

/** Removes the groups from the configuration one at a time, and shuts down their servers. */
export async function leaveInTurn(
  { t, cluster }: ScriptRun,
  ctrler: ScriptedCtrler,
  gids: readonly Gid[],
): Promise<void> {
  for (const gid of gids) {
    await ctrler.leave(gid);
    cluster.group(gid).shutDown();
    await t.sleep(BETWEEN_MS);
  }
}

/**
 * Tries to add a group and then to remove it and shut it down. If a competing controller makes the
 * join fail, the leave is skipped.
 * @param tried called with the outcome of each requested change
 */
export async function tryJoinAndLeave(
  run: ScriptRun,
  ctrler: ScriptedCtrler,
  gid: Gid,
  tried: (attempt: Attempt) => void = () => {},
): Promise<void> {
  const { t, cluster } = run;
  tried(await ctrler.tryTo((config) => withGroups(run, config, cluster.serversOf(gid))));
  const isMember = async (): Promise<boolean> => gid in (await ctrler.query()).groups;
  await t.sleep(BETWEEN_MS);
  if (!(await isMember())) return;
  tried(await ctrler.tryTo((config) => left(config, [gid])));
  if (!(await isMember())) cluster.group(gid).shutDown();
  await t.sleep(BETWEEN_MS);
}

/**
 * Returns the shard moves that would result if group `gid` joined now. If the controller chooses
 * the owners, the group joins and leaves once to find out.
 */
export async function movesTo(
  { t, cluster }: ScriptRun,
  ctrler: ScriptedCtrler,
  gid: Gid,
): Promise<Move[]> {
  const now = await ctrler.query();
  if (!cluster.choosesOwners) return movesBetween(now, joined(now, cluster.serversOf(gid)));
  const moves = movesBetween(now, await ctrler.join(gid));
  t.expect('a group that joins is given shards', moves.length > 0, () => ({
    kind: `group ${gid} has no shard after it has joined`,
    message: `group ${gid} joined, but the controller gave it none of the shards`,
  }));
  await ctrler.leave(gid);
  return moves;
}

/** Starts one more group and returns its gid. */
export function addGroup(run: ScriptRun): Gid {
  return addGroups(run, 1)[0]!;
}
