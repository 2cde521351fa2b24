import { tracedCall } from '../../framework/definitions/recording/layer-call.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import {
  type ConfigNum,
  type CtrlerRequestListener,
  type DeleteArgs,
  type Gid,
  type GroupClerk,
  type ShardConfig,
  type ShardCtrler,
} from '../../shardkv/index.ts';
import { valueText } from '../../framework/common/value-text.ts';
import { forwardMethods } from '../../framework/authoring/workload/forward-methods.ts';

type Judge = Pick<Tester<unknown, unknown>, 'expect' | 'skipCheck' | 'world'>;

const MOVE_METHODS = ['freezeShard', 'installShard', 'deleteShard'] as const;

/** A controller's request to take a shard from a group, or to give it to one. */
interface Step {
  readonly node: string;
  readonly event: number;
  readonly method: (typeof MOVE_METHODS)[number];
  readonly shard: number;
  readonly gid: Gid;
}

/**
 * Checks what all controllers of a run tell their callers, and what they ask of the groups. It
 * needs no knowledge of how they use the store.
 */
export class CtrlerObserver {
  private readonly t: Judge;
  /** The configurations that `query` has returned, by number. */
  private readonly configs = new Map<ConfigNum, ShardConfig>();
  private latest = 0;
  /** The steps of the changes whose configuration is not known yet. */
  private readonly steps = new Map<ConfigNum, Step[]>();
  /** For each shard and number with a freeze, whether a group has replied to an install. */
  private readonly installed = new Map<string, boolean>();
  /** For each node, the highest number for which it has sent a request to a group. */
  private readonly started = new Map<string, ConfigNum>();
  /** The configurations that the controllers were asked to make current. */
  private readonly wanted: ShardConfig[] = [];
  /** False once a controller in Go has sent a request whose meaning is unknown. */
  private isUnderstood = true;
  private readonly gidOf: (server: string) => Gid | undefined;

  /** @param gidOf returns the group of a server, or undefined if it belongs to none */
  constructor(t: Judge, gidOf: (server: string) => Gid | undefined) {
    this.t = t;
    this.gidOf = gidOf;
  }

  /** Returns true if a node has started to move shards for configuration `num` or a later one. */
  hasStarted(node: string, num: ConfigNum): boolean {
    return (this.started.get(node) ?? 0) >= num;
  }

  ctrler(node: string, own: ShardCtrler): ShardCtrler {
    own.onRequest?.((server, method, args) => this.onDirectRequest(node, server, method, args));
    const traced = <T>(name: string, args: unknown, call: () => Promise<T>): Promise<T> =>
      tracedCall(this.t.world, node, { name, args }, call);
    return forwardMethods(own, {
      initConfig: (config) => {
        this.wanted.push(config);
        return own.initConfig(config);
      },
      initController: () => traced('initController', undefined, () => own.initController()),
      changeConfigTo: (config) => {
        this.wanted.push(config);
        return traced('changeConfigTo', config, () => own.changeConfigTo(config));
      },
      query: () => {
        const { latest } = this;
        return watched(own.query(), (config) => this.queried(node, config, latest));
      },
    });
  }

  /** Wraps the clerk through which the controller on `node` calls group `gid`. */
  group(node: string, gid: Gid, own: GroupClerk): GroupClerk {
    const requested = (method: Step['method'], { shard, num }: DeleteArgs): void =>
      this.requested(num, { node, event: this.t.world.events, method, shard, gid });
    return forwardMethods(own, {
      freezeShard: (args, givesUp) => {
        requested('freezeShard', args);
        return own.freezeShard(args, givesUp);
      },
      installShard: (args, givesUp) => {
        const { shard, num } = args;
        requested('installShard', args);
        return watched(own.installShard(args, givesUp), ({ reply }) => {
          if (reply !== undefined) this.installed.set(`${shard}@${num}`, true);
        });
      },
      deleteShard: (args, givesUp) => {
        requested('deleteShard', args);
        return own.deleteShard(args, givesUp);
      },
    });
  }

  /**
   * Takes a request that a controller in Go sends to one server. A solution may add RPCs, or give
   * `Num` another meaning, so a request that fits no wanted configuration turns the checks off.
   */
  private onDirectRequest(
    node: string,
    ...[server, name, { shard, num }]: Parameters<CtrlerRequestListener>
  ): ReturnType<CtrlerRequestListener> {
    const gid = this.gidOf(server);
    if (gid === undefined || !this.isUnderstood) return () => {};
    const method = MOVE_METHODS.find((one) => one === name);
    const event = this.t.world.events;
    const step = method && typeof shard === 'number' && { node, event, method, shard, gid };
    const config = step && this.wanted.find((one) => one.num === num && isPartOf(one, step));
    if (!step || !config) {
      this.isUnderstood = false;
      this.steps.clear();
      this.t.skipCheck(
        "the checks on a controller's requests",
        `${name} is not a step of a move, with the fields Shard and Num of the new configuration`,
      );
      return () => {};
    }
    this.requested(config.num, step);
    return ({ err }) => {
      if (method === 'installShard' && err !== 'ErrWrongLeader')
        this.installed.set(`${step.shard}@${config.num}`, true);
    };
  }

  /** @param latest the highest number that any query had returned when this one started */
  private queried(node: string, config: ShardConfig, latest: ConfigNum): void {
    const { t, configs } = this;
    const { num } = config;
    t.expect('the current configuration never goes back', !(num < latest), () => ({
      kind: 'query returns an earlier configuration',
      subject: { num: [num, latest] },
      message: `query on ${node} returned configuration ${num}, after one had returned ${latest}`,
    }));
    const first = configs.get(num) ?? config;
    const isSame = first === config || first.shards.join() === config.shards.join();
    t.expect('a configuration number is used for only one configuration', isSame, () => ({
      kind: 'query returns two configurations with one number',
      subject: { num },
      message:
        `query on ${node} returned ${valueText(config, 1000)}, but an earlier one ` +
        `returned ${valueText(first, 1000)}`,
    }));
    if (configs.has(num)) return;
    configs.set(num, { ...config, shards: [...config.shards] });
    this.latest = Math.max(this.latest, num);
    const steps = this.steps.get(num) ?? [];
    for (const step of steps) this.expectPartOf(config, step);
    this.expectMoved(node, config, steps);
    this.steps.delete(num);
  }

  private expectMoved(node: string, { num, shards }: ShardConfig, steps: readonly Step[]): void {
    const before = this.configs.get(num - 1)?.shards;
    // Up to 2024, the groups of a solution in Go move the shards themselves.
    if (before === undefined || this.started.size === 0 || !this.isUnderstood) return;
    const isInstalled = (i: number): boolean =>
      steps.some(({ method, shard }) => method === 'installShard' && shard === i);
    const shard = shards.findIndex((gid, i) => gid !== before[i] && !isInstalled(i));
    this.t.expect(
      'a configuration becomes current only after its shards have moved',
      shard < 0,
      () => ({
        kind: 'a shard was not installed',
        subject: { num, shard },
        message:
          `query on ${node} returned configuration ${num}, which moves shard ${shard} from group ` +
          `${before[shard]} to group ${shards[shard]}, but no controller ` +
          `had sent installShard for it`,
      }),
    );
  }

  private requested(num: ConfigNum, step: Step): void {
    const { installed } = this;
    const move = `${step.shard}@${num}`;
    if (step.method === 'deleteShard') return this.expectInstalled(num, step);
    if (step.method === 'freezeShard' && !installed.has(move)) installed.set(move, false);
    this.started.set(step.node, Math.max(num, this.started.get(step.node) ?? 0));
    const config = this.configs.get(num);
    if (config !== undefined) return this.expectPartOf(config, step);
    const steps = this.steps.get(num) ?? [];
    steps.push(step);
    this.steps.set(num, steps);
  }

  private expectInstalled(num: ConfigNum, { node, shard, gid }: Step): void {
    const holds = this.installed.get(`${shard}@${num}`) !== false;
    this.t.expect(
      'a controller deletes a shard only after its install has succeeded',
      holds,
      () => ({
        kind: 'a delete is sent too early',
        subject: { node, shard },
        message:
          `${node} asked group ${gid} to delete shard ${shard} for configuration ${num}, ` +
          'although no request to install that shard had succeeded',
      }),
    );
  }

  private expectPartOf(config: ShardConfig, step: Step): void {
    const [{ num, shards }, { node, event, method, shard, gid }] = [config, step];
    const holds = isPartOf(config, step);
    this.t.expect('shards move only for the configuration that becomes current', holds, () => ({
      kind: `${method} for another configuration`,
      subject: { node, shard, event },
      message:
        `${node} sent ${method} for shard ${shard} and number ${num} to group ${gid}, but the ` +
        `configuration ${num} that became current assigns that shard to group ${shards[shard]}`,
    }));
  }
}

/** Returns true if a step takes its shard towards the owner that a configuration names. */
function isPartOf({ shards }: ShardConfig, { method, shard, gid }: Step): boolean {
  return (shards[shard] === gid) === (method === 'installShard');
}

/**
 * Passes the value of a promise to `listener` before the caller sees it. Returning the same promise
 * keeps the order in which a node's tasks resume.
 */
function watched<T>(promise: Promise<T>, listener: (value: T) => void): Promise<T> {
  // The caller handles a rejection of the promise, and a failed check has already ended the run.
  Promise.resolve(promise)
    .then(listener)
    .catch(() => {});
  return promise;
}
