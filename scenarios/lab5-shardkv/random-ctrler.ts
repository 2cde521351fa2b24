import { z } from 'zod';
import {
  configText,
  FIRST_NUM,
  type Gid,
  gidsOf,
  joined,
  left,
  moved,
  type ShardConfig,
} from '../../shardkv/index.ts';
import type { Env, Machine } from '../../sim/index.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import { type Attempt, FIRST_GID, type ShardCluster } from './cluster.ts';
import { StepsUnderWay } from './ctrler-steps.ts';
import { jsonText, valueText } from '../../framework/common/value-text.ts';

/** A configuration change, as stored in a plan. */
export type Change = {
  readonly gid: Gid;
  readonly thinkMs: number;
  readonly atMs?: number | undefined;
  /** True if the change only builds the configuration with which an experiment starts. */
  readonly isSetUp?: boolean | undefined;
} & (
  | { readonly op: 'toggle' | 'join' | 'leave' }
  | { readonly op: 'move'; readonly shard: number }
);

const time = z.number().min(0).max(3_600_000);
const thinkMs = time.default(0);
/** The earliest time of a change, in ms. Default: immediately. */
const atMs = time.optional();
export const changeIntent: z.ZodType<Change> = z.discriminatedUnion('op', [
  z.strictObject({
    op: z.enum(['toggle', 'join', 'leave']),
    gid: z.int().min(1),
    thinkMs,
    atMs,
    isSetUp: z.boolean().optional(),
  }),
  z.strictObject({
    op: z.literal('move'),
    gid: z.int().min(1),
    shard: z.int().min(0),
    thinkMs,
    atMs,
  }),
]);

/**
 * After this many of its changes have failed in a row, a controller assumes that another
 * controller's change was interrupted, and runs recovery to finish that change.
 */
const MAX_ATTEMPTS = 5;
/** Pause after a rejected change, in ms. */
const REFUSED_MS = 40;

type Judge = Pick<Tester<unknown, unknown>, 'expect' | 'count' | 'probe'>;

/** Records and checks the results of all controllers' changes, across their restarts. */
export class Changes {
  /** The number of changes that have built the configuration with which an experiment starts. */
  setUp = 0;
  private readonly t: Judge;
  /** The configuration of each successful change, by configuration number. */
  private readonly made = new Map<number, string>();
  private readonly busy = new Set<string>();
  /** The latest incarnation of each controller whose program has started. */
  private readonly started = new Map<string, number>();
  private readonly changing = new Set<string>();
  private readonly steps = new Map<string, StepsUnderWay>();

  constructor(t: Judge) {
    this.t = t;
  }

  /** The number of changes that have succeeded. */
  get count(): number {
    return this.made.size;
  }

  get isQuiet(): boolean {
    return this.busy.size === 0;
  }

  /** Returns true if a controller's node has restarted, but has not taken its first step yet. */
  isStarting({ id, currentIncarnation: life }: Machine): boolean {
    return life !== undefined && life.incarnation !== this.started.get(id);
  }

  /**
   * Records that a controller has started or restarted. Returns an object that tracks the
   * controller's pending requests to groups.
   */
  began({ id: ctrler, incarnation }: Env): StepsUnderWay {
    const { t, busy, changing, steps } = this;
    busy.add(ctrler);
    this.started.set(ctrler, incarnation);
    for (const step of steps.get(ctrler)?.now ?? []) {
      t.count(`crashes while ${step}`);
      t.probe(`a controller crashed while ${step}`);
    }
    if (changing.delete(ctrler)) {
      t.count('controllers lost in a change');
      t.probe('a controller crashed in a change');
    }
    const underWay = new StepsUnderWay();
    steps.set(ctrler, underWay);
    return underWay;
  }

  ended(ctrler: string): void {
    this.busy.delete(ctrler);
  }

  /** Waits for a change, and checks that no other successful change has the same number. */
  async change(ctrler: string, work: Promise<Attempt>): Promise<Attempt> {
    const { t, made } = this;
    this.changing.add(ctrler);
    const attempt = await work;
    const { config, result } = attempt;
    this.changing.delete(ctrler);
    if (result.err === 'ErrTaken') {
      t.count('superseded');
      t.probe('a change was refused');
    }
    if (result.err !== 'OK') return attempt;
    t.count('changes');
    const text = configText(config);
    const other = made.get(config.num) ?? text;
    made.set(config.num, text);
    t.expect('each successful change gets its own configuration number', other === text, () => ({
      kind: `${ctrler} is told that ${text} is made, and ${other} was`,
      subject: { num: config.num },
      message:
        // A controller in Go returns nothing, so the result is that of a later query.
        result.isUntold === true
          ? `two different configurations with number ${config.num} became current: ` +
            `${jsonText(other, Infinity)}, and then ${jsonText(text, Infinity)}, which ` +
            `${ctrler} had requested`
          : `${ctrler}'s change to ${jsonText(text, Infinity)} returned OK, but so did a ` +
            `different change with the same number: ${jsonText(other, Infinity)}`,
    }));
    return attempt;
  }

  recovered(): void {
    this.t.count('recoveries');
    this.t.probe('a half-done change was finished');
  }

  /** Checks that the final configuration has not undone a successful change. */
  judge(final: ShardConfig): void {
    this.t.count('reconfigurations', final.num - FIRST_NUM - this.setUp);
    const last = Math.max(1, ...this.made.keys());
    const text = this.made.get(final.num);
    const isKept = final.num > last || text === undefined || text === configText(final);
    this.t.expect('no change is lost', final.num >= last && isKept, () => ({
      kind: `configuration ${last} was made, and in the end there is ${configText(final)}`,
      subject: { num: last },
      message:
        `a change to configuration ${last} succeeded, but it was lost: the final ` +
        `configuration is ${valueText(final)}`,
    }));
  }
}

/**
 * The main program of a controller. It finishes any pending change, then makes the planned ones.
 */
export async function runCtrler(
  env: Env,
  cluster: ShardCluster,
  intents: Change[],
  changes: Changes,
  isOver: () => boolean,
): Promise<void> {
  const ctrler = cluster.ctrler(env, changes.began(env));
  const recover = async (): Promise<void> => {
    if (await ctrler.initController()) changes.recovered();
  };
  await recover();
  let refused = 0;
  while (!isOver()) {
    const [intent] = intents;
    if (intent === undefined) break;
    // A join or leave can be repeated safely, so it stays in the list until it has taken effect.
    // After a crash or a refusal of any other change, the controller continues with the next one.
    const isRepeatable = intent.op === 'join' || intent.op === 'leave';
    if (!isRepeatable) intents.shift();
    if (intent.atMs !== undefined) {
      await env.sleep(Math.max(0, intent.atMs - env.monotonic()));
    }
    const next = nextOf(await ctrler.query(), intent, cluster);
    if (next === undefined && isRepeatable) intents.shift();
    if (next === undefined) continue;
    const { config, result } = await changes.change(env.id, cluster.change(ctrler, next));
    const { err } = result;
    if (err === 'OK') cluster.moves.inForce(config);
    if (err === 'OK' && isRepeatable) intents.shift();
    if (err === 'OK' && intent.isSetUp === true) changes.setUp++;
    refused = err === 'OK' ? 0 : refused + 1;
    if (refused >= MAX_ATTEMPTS) await recover();
    await env.sleep(err === 'OK' ? intent.thinkMs : REFUSED_MS);
  }
  changes.ended(env.id);
}

/**
 * Returns the configuration that results from applying the planned change `intent` to `config`.
 * Returns undefined if the change should be skipped.
 */
function nextOf(
  config: ShardConfig,
  intent: Change,
  cluster: ShardCluster,
): ShardConfig | undefined {
  const { gid } = intent;
  const isMember = gid in config.groups;
  // A service that assigns shards itself cannot be told to move a particular shard. It also does
  // not reject outdated changes, so concurrent controllers could remove every group. To prevent
  // that, the first group never leaves at random.
  if (
    cluster.choosesOwners &&
    (intent.op === 'move' || (intent.op === 'toggle' && gid === FIRST_GID))
  )
    return undefined;
  if (intent.op === (isMember ? 'join' : 'leave')) return undefined;
  if (intent.op === 'move') {
    const shard = intent.shard % config.shards.length;
    return isMember && config.shards[shard] !== gid ? moved(config, shard, gid) : undefined;
  }
  if (!isMember) return joined(config, cluster.serversOf(gid));
  return gidsOf(config).length > 1 ? left(config, [gid]) : undefined;
}
