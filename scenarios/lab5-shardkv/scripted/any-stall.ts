/** Stops a controller after each of its steps in turn, and lets other controllers act meanwhile. */
import { TESTER } from '../../../framework/harness/run/scenario-tester.ts';
import { configText, joined, moved, type Gid, type ShardConfig } from '../../../shardkv/index.ts';
import { FIRST_GID, STORE_SERVER, type Attempt } from '../cluster.ts';
import { expectNoLeftOver, expectServed } from '../convergence.ts';
import { addGroup, ScriptedClient, ScriptedCtrler } from '../scripted.ts';
import type { ScriptedTest, ScriptRun } from '../scripted.ts';
import { jsonText } from '../../../framework/common/value-text.ts';

const SHARDS = 4;
const KEYS = ['k0', 'k1', 'k2', 'k3'];
/** Limits the rounds for a controller with very many steps. */
const MAX_STEPS = 30;
const RECOVERY_MS = 10_000;
const RETURN_MS = 30_000;

/** A change that adds a new group, and whose controller has just sent the request of some step. */
interface Change {
  readonly ctrler: ScriptedCtrler;
  readonly gid: Gid;
  readonly before: ShardConfig;
  readonly config: ShardConfig;
  readonly work: Promise<Attempt>;
}

class Rounds {
  readonly run: ScriptRun;
  /** The controller that nothing disturbs. */
  readonly main: ScriptedCtrler;
  private readonly client: ScriptedClient;
  private ctrlers = 0;

  constructor(run: ScriptRun) {
    this.run = run;
    this.main = new ScriptedCtrler(run, 'main');
    this.client = new ScriptedClient(run, 'client');
  }

  async begin(): Promise<void> {
    await this.main.initConfig(this.run.cluster.firstConfig());
    for (const key of KEYS) await this.client.put(key, `value of ${key}`, 0);
  }

  /**
   * Starts a change, and calls `disturb` when its controller has sent the request of step 1. Does
   * the same for step 2, and so on, until a change has no such step.
   */
  async atEachStep(disturb: (change: Change, step: number) => Promise<void>): Promise<void> {
    const { run, main } = this;
    for (let step = 1, isReached = true; isReached && step <= MAX_STEPS; step++) {
      const gid = addGroup(run);
      const ctrler = new ScriptedCtrler(run, `ctrler${++this.ctrlers}`);
      const before = await main.query();
      const config = joined(before, run.cluster.serversOf(gid));
      const reached = this.nthStep(ctrler.id, step);
      const work = ctrler.request(config);
      const first = Promise.race([reached.then(() => true), work.then(() => false)]);
      await this.expectReturn('a configuration change finishes in time', ctrler, first);
      isReached = await first;
      if (isReached) await disturb({ ctrler, gid, before, config, work }, step);
      run.t.count('steps', Number(isReached));
      await this.removeGroup(gid);
    }
  }

  /** Lets a group leave if it has joined, shuts it down, and checks the data. */
  async removeGroup(gid: Gid): Promise<void> {
    if (gid in (await this.main.query()).groups) await this.main.leave(gid);
    this.run.cluster.group(gid).shutDown();
    for (const key of KEYS) await this.client.check(key);
  }

  expectReturn(check: string, { id }: ScriptedCtrler, work: Promise<unknown>): Promise<void> {
    return this.run.t.expectDone(check, RETURN_MS, work, () => ({
      kind: 'changeConfigTo is pending',
      subject: { node: id },
      message: `changeConfigTo on ${id} did not return within ${RETURN_MS / 1000} s`,
    }));
  }

  /** A step is an access to the store, or the first request of a kind to a group. */
  private nthStep(id: string, nth: number): Promise<void> {
    const { world } = this.run.t;
    const steps = new Set<string>();
    return new Promise((resolve) => {
      const stop = world.network.tap(({ from, to, type }) => {
        if (from !== id) return;
        steps.add(to === STORE_SERVER ? `${steps.size}` : type);
        if (steps.size < nth) return;
        stop();
        world.machine(TESTER).currentIncarnation?.wake(resolve);
      }, false);
    });
  }
}

/** Returns a configuration with the same number as the change's, in which no shard moves. */
function rivalOf({ before }: Change): ShardConfig {
  return moved(before, 0, FIRST_GID);
}

export const anyCrash: ScriptedTest = {
  name: 'shardkv/any-crash',
  description: 'a controller fails after each of its steps, and others recover or try a new change',
  shards: SHARDS,
  atLeast: { steps: 8 },
  async script(run) {
    const { t, cluster } = run;
    const rounds = new Rounds(run);
    const { main } = rounds;
    const expectResult = (found: boolean, isPending: boolean): void =>
      t.expect('initController says whether it finished a change', found === isPending, () => ({
        kind: `initController returns ${found}`,
        subject: { node: main.id },
        message:
          `initController on ${main.id} returned ${found}, although it ` +
          `${isPending ? 'changed' : 'did not change'} the current configuration`,
      }));
    expectResult(await main.takeOver(RECOVERY_MS), false);
    await rounds.begin();
    for (const hasRival of [false, true]) {
      await rounds.atEachStep(async (change, step) => {
        // To the other nodes, a permanent pause is a crash.
        t.inject({ kind: 'pause', node: change.ctrler.id });
        await t.sleep(100);
        const { num } = await main.query();
        const rival = hasRival ? new ScriptedCtrler(run, `rival${step}`) : undefined;
        const work = rival?.request(rivalOf(change));
        if (work !== undefined) await t.inTime(1000, work);
        const hadWork = await main.takeOver(RECOVERY_MS);
        if (rival !== undefined)
          await rounds.expectReturn('a configuration change finishes in time', rival, work!);
        const now = await main.query();
        if (!hasRival) expectResult(hadWork, now.num > num);
        expectServed(cluster, now);
        expectNoLeftOver(cluster);
      });
    }
  },
};

export const anyStall: ScriptedTest = {
  name: 'shardkv/any-stall',
  description: 'a controller stalls or loses a reply after each of its steps, and then continues',
  shards: SHARDS,
  atLeast: { steps: 12 },
  async script(run) {
    const rounds = new Rounds(run);
    await rounds.begin();
    await rounds.atEachStep((change) => overtake(rounds, change));
    await rounds.atEachStep((change) => outbid(rounds, change));
    await rounds.atEachStep((change) => loseReply(rounds, change, false));
    await rounds.atEachStep((change) => loseReply(rounds, change, true));
  },
};

/** Pauses a controller while another one finishes or outbids its change, and makes a later one. */
async function overtake(rounds: Rounds, change: Change): Promise<void> {
  const { run, main } = rounds;
  const { t, cluster } = run;
  const { ctrler, config, work } = change;
  const pause = t.inject({ kind: 'pause', node: ctrler.id });
  await t.sleep(100);
  const knewItHadWon = cluster.ctrlers.hasStarted(ctrler.id, config.num);
  await main.takeOver(RECOVERY_MS);
  if ((await main.query()).num < config.num) await main.change(() => rivalOf(change));
  const hasWon = configText(await main.query()) === configText(config);
  await rounds.removeGroup(change.gid);
  const latest = await main.change((now) => moved(now, 0, FIRST_GID));
  t.heal(pause);
  await rounds.expectReturn('a delayed controller returns', ctrler, work);
  const { err } = (await work).result;
  const problem = (fact: string) => () => ({
    kind: `changeConfigTo returns ${err}`,
    subject: { node: ctrler.id },
    message:
      `changeConfigTo on ${ctrler.id} returned ${err} for ` +
      `configuration ${config.num}, ${fact}`,
  });
  t.expect(
    'a change that another controller has finished is reported as successful',
    !knewItHadWon || err === 'OK',
    problem('although it had started to move shards for it, and another controller had finished'),
  );
  t.expect(
    'the result of changeConfigTo is true',
    err === 'ErrMaybe' || hasWon === (err === 'OK'),
    problem(
      hasWon ? 'although that configuration became current' : 'but another one took its number',
    ),
  );
  await expectCurrent(
    rounds,
    latest,
    'an old controller does not restore an earlier configuration',
  );
  await rounds.expectReturn('a delayed controller returns', ctrler, ctrler.request(config));
  await expectCurrent(rounds, latest, 'repeating a completed change has no effect');
}

/**
 * Pauses a controller while another one proposes the number after that of its change. The other one
 * may reject that proposal or finish the change first, but must not replace the change.
 */
async function outbid(rounds: Rounds, { ctrler, before, config, work }: Change): Promise<void> {
  const { run, main } = rounds;
  const { t, cluster } = run;
  const pause = t.inject({ kind: 'pause', node: ctrler.id });
  await t.sleep(100);
  const rival = new ScriptedCtrler(run, `rival of ${ctrler.id}`);
  const later = rival.request({ ...before, num: config.num + 1 });
  await t.inTime(1000, later);
  await main.takeOver(RECOVERY_MS);
  await rounds.expectReturn('a configuration change finishes in time', rival, later);
  t.heal(pause);
  await rounds.expectReturn('a delayed controller returns', ctrler, work);
  expectServed(cluster, await main.query());
}

/**
 * Drops a controller's replies for a moment. No other change competes, so it must still succeed.
 */
async function loseReply(rounds: Rounds, change: Change, isHelped: boolean): Promise<void> {
  const { t } = rounds.run;
  const { ctrler, config } = change;
  const loss = t.inject({ kind: 'loss', from: t.world.targets(), to: ctrler.id, ppm: 1_000_000 });
  await t.sleep(5);
  if (isHelped) await rounds.main.takeOver(RECOVERY_MS);
  t.heal(loss);
  const expectOk = async (check: string, work: Promise<Attempt>, fact: string): Promise<void> => {
    await rounds.expectReturn('a configuration change finishes in time', ctrler, work);
    const { err } = (await work).result;
    t.expect(check, err === 'OK', () => ({
      kind: `changeConfigTo returns ${err}`,
      subject: { node: ctrler.id },
      message:
        `changeConfigTo on ${ctrler.id} returned ${err} for configuration ` +
        `${config.num}, although ${fact}`,
    }));
    await expectCurrent(rounds, config, check);
  };
  const alone = 'no other controller had proposed a configuration';
  await expectOk('a change succeeds if no other controller competes with it', change.work, alone);
  const current = 'that configuration was already current';
  await expectOk('repeating a completed change has no effect', ctrler.request(config), current);
}

async function expectCurrent(
  { run, main }: Rounds,
  config: ShardConfig,
  check: string,
): Promise<void> {
  const [found, expected] = [configText(await main.query()), configText(config)];
  run.t.expect(check, found === expected, () => ({
    kind: 'another configuration is current',
    message:
      `the current configuration is ${jsonText(found, Infinity)}; ` +
      `expected ${jsonText(expected, Infinity)}`,
  }));
}
