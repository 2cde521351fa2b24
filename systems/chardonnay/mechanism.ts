/**
 * Scenarios that test from outside whether the parts of the protocol are there: independent ranges,
 * snapshots of past epochs, recovery from a client's crash, and the dry run.
 */
import {
  addTransactionClient,
  awaitCrash,
  type ClientPlan,
  countReturned,
  drawInterruption,
  expectOtherShardsServe,
  fleet,
  type Intent,
  planLostShard,
  repeatingClient,
  type Tester,
  transfer,
} from '../../framework/authoring/index.ts';
import { type ChardonnayScenario, connect, layoutOf, type Params } from './cluster.ts';
import type { ChardonnayLayers } from './layers.ts';
import { type ChardonnayObserver, LOCKS_RELEASED_CHECK } from './observer.ts';
import { snapshotsShowEpochs } from './snapshot-check.ts';

export const EPOCHS_SCENARIO = 'chardonnay/epochs';
export const CACHE_CHECK = 'a key is read from disk once, and then from the cache';
export const DRY_RUN_CHECK = 'no transaction waits for the disk while it holds a lock';

type ChardonnayTester = Tester<Params, ChardonnayLayers>;

const TRANSFER = { ...transfer('k0', 'k1'), thinkMs: 0 };

function addClient(t: ChardonnayTester, observer: ChardonnayObserver, plan: ClientPlan): void {
  addTransactionClient(t, plan, (env) => connect(env, { layers: t.layers(env), observer }));
}

const lostRange: ChardonnayScenario = {
  name: 'chardonnay/lost-range',
  description: "a whole range is lost, and the other ranges' accounts must stay usable",
  defaults: { ranges: 3, replicas: 1, keys: 6, operations: 8, hasObserver: false },
  plan(stream, params, turn) {
    const { ranges, rangeOf } = layoutOf(params);
    return planLostShard(stream, params, (key) => ranges[rangeOf(key)]!, turn);
  },
  async run(t, cluster) {
    await expectOtherShardsServe(t);
    await cluster.healAndFinish(t.now());
  },
};

const epochs: ChardonnayScenario = {
  name: EPOCHS_SCENARIO,
  description: 'one client updates an account several times per epoch, while snapshots are read',
  defaults: { replicas: 1, epochMs: 50 },
  atLeast: { snapshots: 5 },
  checks: [snapshotsShowEpochs],
  plan(stream) {
    const deposit = { op: 'write', steps: [{ key: 'k0', add: 1 }] };
    return {
      clients: [repeatingClient('c0', { ...deposit, thinkMs: stream('pause').between(3, 9) }, 40)],
    };
  },
};

/** The time in which a range must release a crashed client's locks, in addition to `giveUpMs`. */
const RELEASE_MS = 700;
/** The time that a transaction gets if it meets no lock. */
const RIVAL_MS = 500;

const abandoned: ChardonnayScenario = {
  name: 'chardonnay/abandoned',
  description: 'a client crashes at any step, and its accounts must soon be usable again',
  defaults: { replicas: 1, hasObserver: false },
  atLeast: { crashes: 1 },
  plan: (stream, { giveUpMs }, turn) => ({
    profile: 'steady',
    clients: [repeatingClient('c0', TRANSFER, 10)],
    faults: [drawInterruption(stream('interruption'), 'c0', { turn, downMs: giveUpMs + 2000 })],
  }),
  async run(t, cluster) {
    if (await awaitCrash(t)) {
      const waitMs = t.params.giveUpMs + RELEASE_MS;
      await t.sleep(waitMs);
      addClient(t, cluster.observer, repeatingClient('rival', TRANSFER));
      await t.sleep(RIVAL_MS);
      t.expectInTime(LOCKS_RELEASED_CHECK, countReturned(t, 'rival') === 1, () => ({
        message:
          `${waitMs} ms after a client crashed, a transfer between its accounts was called, and ` +
          `did not finish in ${RIVAL_MS} ms`,
        kind: 'the accounts are still blocked',
      }));
    }
    await cluster.healAndFinish(t.now());
  },
};

/** Returns a transaction that updates the hot key `k0`, and reads a key that is locked after it. */
function hotAndCold(coldKey: number): Intent {
  return { op: 'write', steps: [{ key: 'k0', add: 1 }, { key: `k${coldKey}` }], thinkMs: 0 };
}

const dryRun: ChardonnayScenario = {
  name: 'chardonnay/dry-run',
  description: 'every transaction updates one hot key, and reads another key from a slow disk',
  part: 'dry-run',
  defaults: { replicas: 1, diskMs: 80, hasObserver: false },
  // The checks compare latencies, so the network must not have outliers.
  plan: () => ({ profile: 'steady', clients: [] }),
  async run(t, { observer }) {
    const { diskMs } = t.params;
    const latenciesMs = (): number[] =>
      t.history.lines.map(({ invokedUs, completedUs }) => (completedUs! - invokedUs) / 1000);
    // Wait until the ranges have their leases.
    await t.sleep(500);
    const startMs = t.now();
    for (const [i, id] of fleet('c', 6).entries()) {
      const intents = [1, 2, 3].map((n) => hotAndCold(3 * i + n));
      addClient(t, observer, { id, settings: {}, intents });
    }
    await t.clientsDone();
    const [cold, tookMs] = [latenciesMs(), t.now() - startMs];
    addClient(t, observer, repeatingClient('warm', hotAndCold(1)));
    await t.clientsDone();
    const [fastestMs, warmMs] = [Math.min(...cold), latenciesMs().at(-1)!];
    t.expectInTime(CACHE_CHECK, fastestMs >= diskMs && warmMs < diskMs, () => ({
      message:
        `a disk read takes ${diskMs} ms, but a transaction with a key that was never read took ` +
        `${fastestMs} ms, and one with only cached keys took ${warmMs} ms`,
      kind: 'the latencies do not match the cache',
    }));
    // Disk reads under the hot key's lock cannot overlap, so they would take this long in total.
    const serialMs = cold.length * diskMs;
    t.expectInTime(DRY_RUN_CHECK, tookMs < serialMs / 2, () => ({
      message:
        `${cold.length} transactions on one hot key took ${Math.round(tookMs)} ms; their disk ` +
        `reads take ${serialMs} ms one after the other, and the limit is half of that`,
      kind: 'the disk reads do not overlap',
    }));
  },
};

export const mechanismScenarios: readonly ChardonnayScenario[] = [
  lostRange,
  epochs,
  abandoned,
  dryRun,
];
