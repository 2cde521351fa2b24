import type { Tester } from '../../harness/define/tester.ts';
import {
  configText,
  type ConfigNum,
  type Gid,
  type GroupClerk,
  type ShardConfig,
  type ShardCtrler,
} from '../../shardkv/index.ts';

/** A controller's request to take a shard from a group, or to give it to one. */
interface Step {
  readonly node: string;
  readonly event: number;
  readonly method: 'freezeShard' | 'installShard';
  readonly shard: number;
  readonly gid: Gid;
}

/**
 * Checks what all controllers of a run tell their callers, and what they ask of the groups. It
 * needs no knowledge of how they use the store.
 */
export class CtrlerObserver {
  private readonly t: Pick<Tester<unknown, unknown>, 'expect' | 'world'>;
  /** The configurations that `query` has returned, by number. */
  private readonly configs = new Map<ConfigNum, ShardConfig>();
  private latest = 0;
  /** The steps of the changes whose configuration is not known yet. */
  private readonly steps = new Map<ConfigNum, Step[]>();
  /** For each shard and number with a freeze, whether a group has replied to an install. */
  private readonly installed = new Map<string, boolean>();
  /** For each node, the highest number for which it has sent a request to a group. */
  private readonly started = new Map<string, ConfigNum>();

  constructor(t: Pick<Tester<unknown, unknown>, 'expect' | 'world'>) {
    this.t = t;
  }

  /** Returns true if a node has started to move shards for configuration `num` or a later one. */
  hasStarted(node: string, num: ConfigNum): boolean {
    return (this.started.get(node) ?? 0) >= num;
  }

  ctrler(node: string, own: ShardCtrler): ShardCtrler {
    // Copy the methods one by one. A spread would miss them if the controller is a class instance.
    return {
      initConfig: (config) => own.initConfig(config),
      initController: () => own.initController(),
      changeConfigTo: (config) => own.changeConfigTo(config),
      ...(own.queryNext && { queryNext: () => own.queryNext!() }),
      query: () => {
        const { latest } = this;
        return watched(own.query(), (config) => this.queried(node, config, latest));
      },
    };
  }

  /** Wraps the clerk through which the controller on `node` calls group `gid`. */
  group(node: string, gid: Gid, own: GroupClerk): GroupClerk {
    const { t, installed } = this;
    return {
      get: (key, givesUp) => own.get(key, givesUp),
      put: (args, givesUp) => own.put(args, givesUp),
      freezeShard: (args, givesUp) => {
        const { shard, num } = args;
        this.requested(num, { node, event: t.world.events, method: 'freezeShard', shard, gid });
        if (!installed.has(`${shard}@${num}`)) installed.set(`${shard}@${num}`, false);
        return own.freezeShard(args, givesUp);
      },
      installShard: (args, givesUp) => {
        const { shard, num } = args;
        this.requested(num, { node, event: t.world.events, method: 'installShard', shard, gid });
        return watched(own.installShard(args, givesUp), ({ reply }) => {
          if (reply !== undefined) installed.set(`${shard}@${num}`, true);
        });
      },
      deleteShard: (args, givesUp) => {
        const { shard, num } = args;
        const holds = installed.get(`${shard}@${num}`) !== false;
        t.expect(
          'a controller deletes a shard only after its install has succeeded',
          holds,
          () => ({
            kind: 'a delete is sent too early',
            subject: { node, shard },
            message:
              `${node} asked group ${gid} to delete shard ${shard} for configuration ${num}, ` +
              'although no group had replied to a request to install that shard',
          }),
        );
        return own.deleteShard(args, givesUp);
      },
    };
  }

  /** @param latest the highest number that any query had returned when this one started */
  private queried(node: string, config: ShardConfig, latest: ConfigNum): void {
    const { t, configs } = this;
    const { num } = config;
    t.expect('the current configuration never goes back', !(num < latest), () => ({
      kind: 'query returns an earlier configuration',
      subject: { node },
      message: `query on ${node} returned configuration ${num}, after one had returned ${latest}`,
    }));
    const first = configs.get(num) ?? config;
    const isSame = first === config || first.shards.join() === config.shards.join();
    t.expect('a configuration number is used for only one configuration', isSame, () => ({
      kind: 'query returns two configurations with one number',
      subject: { node },
      message:
        `query on ${node} returned ${configText(config)}, but an earlier one ` +
        `returned ${configText(first)}`,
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
    // The controllers of a solution in Go do not use the observed group clerks.
    if (before === undefined || this.started.size === 0) return;
    const isInstalled = (i: number): boolean =>
      steps.some(({ method, shard }) => method === 'installShard' && shard === i);
    const shard = shards.findIndex((gid, i) => gid !== before[i] && !isInstalled(i));
    this.t.expect(
      'a configuration becomes current only after its shards have moved',
      shard < 0,
      () => ({
        kind: 'a shard was not installed',
        subject: { node, shard },
        message:
          `query on ${node} returned configuration ${num}, which moves shard ${shard} from group ` +
          `${before[shard]} to group ${shards[shard]}, but no controller ` +
          `had sent installShard for it`,
      }),
    );
  }

  private requested(num: ConfigNum, step: Step): void {
    this.started.set(step.node, Math.max(num, this.started.get(step.node) ?? 0));
    const config = this.configs.get(num);
    if (config !== undefined) return this.expectPartOf(config, step);
    const steps = this.steps.get(num) ?? [];
    steps.push(step);
    this.steps.set(num, steps);
  }

  private expectPartOf({ num, shards }: ShardConfig, step: Step): void {
    const { node, event, method, shard, gid } = step;
    const holds = (shards[shard] === gid) === (method === 'installShard');
    this.t.expect('shards move only for the configuration that becomes current', holds, () => ({
      kind: `${method} for another configuration`,
      subject: { node, shard, event },
      message:
        `${node} sent ${method} for shard ${shard} and number ${num} to group ${gid}, but the ` +
        `configuration ${num} that became current assigns that shard to group ${shards[shard]}`,
    }));
  }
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
