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
import { defineScenario, type Scenario } from '../../harness/define/scenario.ts';
import type { Tester } from '../../harness/define/tester.ts';
import { viewField } from '../../harness/define/view-field.ts';
import { hasCourseRules, rulesField } from '../../harness/define/rules-field.ts';
import { ScriptedNode } from '../../harness/workload/scripted-node.ts';
import { kvIsLinearizable } from '../lab2-kv/checks.ts';
import {
  type Attempt,
  type ClusterOptions,
  type Lab5Layers,
  ShardCluster,
  shardLayers,
  STORES,
} from './cluster.ts';
import { stricter } from '../stricter.ts';

type Run = Tester<unknown, Lab5Layers>;

/** Keys of the official tests: they lie in all shards. */
const KEYS = 60;
export const keys: readonly string[] = Array.from({ length: KEYS }, (_, i) => `k${i}`);

/** What a test of the course may take, in ms. */
export const TEST_MS = 120_000;

/** Time for a change of configuration without other controllers, in ms. */
const CHANGE_MS = 20_000;

/** A controller whose operations a script calls. */
export class ScriptedCtrler extends ScriptedNode<ShardCtrler> {
  private readonly run: ScriptRun;
  private cuts = 0;

  constructor(run: ScriptRun, id: string) {
    super(run.t, id, (env) => run.cluster.ctrler(env));
    this.run = run;
  }

  query(): Promise<ShardConfig> {
    return this.ask((ctrler) => ctrler.query());
  }

  initConfig(config: ShardConfig): Promise<void> {
    return this.ask((ctrler) => ctrler.initConfig(config));
  }

  /** @returns was there a change to finish? */
  recover(): Promise<boolean> {
    return this.ask((ctrler) => ctrler.initController());
  }

  /** The same, after another controller has failed: it must be done in time. */
  async takeOver(ms: number): Promise<boolean> {
    const work = this.recover();
    await this.run.t.expectDone('a new controller finishes the change', ms, work, () => {
      return {
        kind: `it has not, ${ms} ms after it has begun`,
        message: `the new controller did not finish the interrupted change within ${ms} ms`,
      };
    });
    return await work;
  }

  /** Change to what `change` makes of the present configuration. */
  async tryTo(change: (config: ShardConfig) => ShardConfig): Promise<Attempt> {
    const config = change(await this.query());
    return await this.ask((ctrler) => this.run.cluster.change(ctrler, config));
  }

  /** Let groups join: without other controllers this must succeed. */
  join(...gids: Gid[]): Promise<ShardConfig> {
    return this.change((config) => joined(config, this.run.cluster.serversOf(...gids)));
  }

  leave(...gids: Gid[]): Promise<ShardConfig> {
    return this.change((config) => left(config, gids));
  }

  /** Make another configuration of the present one; likewise. */
  async change(change: (config: ShardConfig) => ShardConfig): Promise<ShardConfig> {
    const { t } = this.run;
    const work = this.tryTo(change);
    const ms = patience(t, CHANGE_MS);
    await t.expectDone('a change comes to its end', ms, work, () => {
      return `${this.id} has not changed the configuration within ${ms} ms`;
    });
    const { config, result } = await work;
    t.expect('a change that nobody else disturbs succeeds', result.err === 'OK', () => {
      return `${this.id} was answered ${JSON.stringify(result)} to configuration ${config.num}`;
    });
    const now = await this.query();
    t.expect('the configuration is what was asked for', isSame(now, config), () => {
      return `asked for ${describe(config)}, and there is ${describe(now)}`;
    });
    const hasMembers = now.num === config.num && hasSameMembers(now, config);
    t.expect('members are those that the change asked for', hasMembers, () => {
      return `asked for ${describe(config)}, and there is ${describe(now)}`;
    });
    t.count('changes');
    return now;
  }

  /** Cut this controller off from other nodes. Default: from all. */
  cutOff(from?: readonly string[]): void {
    const { world } = this.run.t;
    const others = from ?? world.targets().filter((id) => id !== this.id);
    const id = `${this.id} cut off #${++this.cuts}`;
    world.begin({ id, kind: 'cut', between: [this.id, others] });
  }

  reconnect(): void {
    this.run.t.world.lift(`${this.id} cut off #${this.cuts}`);
  }
}

/** A client whose operations a script calls. */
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

  /** Create all keys, each with a value of its own of so many characters at least. */
  async fill(length = 1): Promise<void> {
    const { t } = this.run;
    for (const key of keys) {
      const outcome = await this.put(key, valueOf(key, length), 0);
      t.expect('a put of a new key succeeds', outcome === 'OK' || outcome === 'ErrMaybe', () => {
        return `${this.id} put ${key} at version 0, and was answered ${outcome}`;
      });
    }
    await this.checkAll(length);
  }

  /** All keys hold what {@link fill} has put. */
  async checkAll(length = 1): Promise<void> {
    for (const key of keys) await this.check(key, length);
  }

  async check(key: string, length = 1): Promise<void> {
    const { value, version, err } = await this.get(key);
    const isRight = err === 'OK' && version === 1 && value === valueOf(key, length);
    this.run.t.expect('data is intact', isRight, () => {
      return `${key} was put once, and get answered ${err}, version ${version}: ${value}`;
    });
    this.run.t.count('keys checked');
  }
}

function valueOf(key: string, length: number): string {
  return `value of ${key}`.padEnd(length, '.');
}

function isSame(one: ShardConfig, other: ShardConfig): boolean {
  return configText(one) === configText(other);
}

/** Are the groups of two configurations the same, whatever shards they have? */
export function hasSameMembers(one: ShardConfig, other: ShardConfig): boolean {
  return gidsOf(one).join() === gidsOf(other).join();
}

/** The course waits for anything as long as a test may take. */
export function patience({ params }: Pick<Run, 'params'>, ms: number): number {
  return hasCourseRules(params) ? TEST_MS : ms;
}

function describe(config: ShardConfig): string {
  return `configuration ${config.num} of groups ${gidsOf(config).join(', ')}`;
}

/** What a script works with. */
export interface ScriptRun {
  readonly t: Run;
  readonly cluster: ShardCluster;
}

/** A test like those of lab 5, which does what its script says. */
export interface ScriptedTest extends ClusterOptions {
  /** `shardkv/join-basic`. */
  readonly name: string;
  /** The official test it is; absent = none. */
  readonly test?: string;
  readonly description: string;
  readonly isUnreliable?: boolean;
  /** Network profile, if it is none of the lab's. */
  readonly profile?: string;
  /** See {@link Scenario.atLeast}. */
  readonly atLeast?: Scenario['atLeast'];
  script(run: ScriptRun): Promise<void>;
}

export function scriptedScenario(row: ScriptedTest): Scenario {
  const { name, test, description, isUnreliable = false, atLeast, script } = row;
  const { profile = isUnreliable ? 'lab-unreliable' : 'lab-reliable' } = row;
  return defineScenario({
    name,
    test,
    stricter,
    description,
    params: z.object({
      rules: rulesField,
      view: viewField,
      store: z
        .enum(STORES)
        .default('single')
        .describe('where configurations are: on the server of lab 2, or of lab 4'),
    }),
    layers: shardLayers,
    checks: [kvIsLinearizable],
    atLeast,
    plan: () => ({ profile }),
    setup(t) {
      const isCourse = hasCourseRules(t.params);
      const view = t.params.view && !isCourse;
      // Most of the course's tests never take a snapshot.
      const sizes = isCourse ? { maxRaftState: -1 } : {};
      const { store } = t.params;
      return new ShardCluster(t, { ...sizes, store, ...row, view, looksBelow: view });
    },
    run: (t, cluster) => script({ t, cluster }),
  });
}

/** A run with its first configuration and all keys, and the two nodes that made them. */
export interface Begun extends ScriptRun {
  readonly ctrler: ScriptedCtrler;
  readonly client: ScriptedClient;
}

/** How most tests begin. @param length of each value, at least */
export async function begin(run: ScriptRun, length = 1): Promise<Begun> {
  const ctrler = new ScriptedCtrler(run, 'ctrler');
  const client = new ScriptedClient(run, 'client');
  await ctrler.initConfig(run.cluster.firstConfig());
  await client.fill(length);
  return { ...run, ctrler, client };
}

/** Start so many more groups, numbered after the first. @returns their numbers */
export function addGroups({ cluster }: ScriptRun, count: number): Gid[] {
  const gids = Array.from({ length: count }, (_, i) => cluster.groups.size + 1 + i);
  for (const gid of gids) cluster.addGroup(gid);
  return gids;
}

/** Between two changes of groups, in ms. */
const BETWEEN_MS = 200;

/** Groups join one after the other. */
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

/** Groups leave one after the other, and their servers end. */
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
 * A group joins, and leaves again, its servers with it, unless other controllers are quicker: then
 * there is nothing to leave.
 * @param tried told of each change that was asked for. Default: nothing is
 */
export async function tryJoinAndLeave(
  { t, cluster }: ScriptRun,
  ctrler: ScriptedCtrler,
  gid: Gid,
  tried: (attempt: Attempt) => void = () => {},
): Promise<void> {
  tried(await ctrler.tryTo((config) => joined(config, cluster.serversOf(gid))));
  const isMember = async (): Promise<boolean> => gid in (await ctrler.query()).groups;
  await t.sleep(BETWEEN_MS);
  if (!(await isMember())) return;
  tried(await ctrler.tryTo((config) => left(config, [gid])));
  if (!(await isMember())) cluster.group(gid).shutDown();
  await t.sleep(BETWEEN_MS);
}

/** The shards that go to a group if it joins now. */
export async function movesTo(
  { cluster }: ScriptRun,
  ctrler: ScriptedCtrler,
  gid: Gid,
): Promise<Move[]> {
  const now = await ctrler.query();
  return movesBetween(now, joined(now, cluster.serversOf(gid)));
}

/** Start one more group. @returns its number */
export function addGroup(run: ScriptRun): Gid {
  return addGroups(run, 1)[0]!;
}
