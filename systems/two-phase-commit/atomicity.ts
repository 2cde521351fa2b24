/** Tests from outside that a commit is atomic, whatever messages an implementation uses. */
import {
  addTransactionClient,
  FaultSwitch,
  fleet,
  type Hint,
  nthMessage,
  repeatingClient,
  transactionsAreSerializable,
  transfer,
} from '../../framework/authoring/index.ts';
import { type CommitScenario, connect, coordinatorGroups, workerOf } from './cluster.ts';

/** The number of a transaction's messages after which a worker may fail. The reference sends 12. */
const STEPS = 16;

/** The time for which the worker cannot reach the transaction's coordinator, in ms. */
const CUT_MS = 300;

export const halfCommitted: CommitScenario = {
  name: '2pc/half-committed',
  description:
    'after each message of a transfer in turn, a worker restarts and cannot reach the ' +
    'coordinator, while another coordinator reads both accounts',
  defaults: { keys: 3 },
  plan: () => ({ profile: 'steady', disk: 'lossy', clients: [] }),
  async run(t, cluster) {
    const { params, world } = t;
    const random = world.streams.stream('interruptions');
    const faults = new FaultSwitch(world);
    const coordinator = coordinatorGroups(params)[0]!;
    const servers = [...coordinator, ...fleet('w', params.workers)];
    const read = { op: 'audit', steps: [{ key: 'k1' }, { key: 'k2' }], thinkMs: 0 };
    const node = workerOf(random.pick(['k1', 'k2']), params);
    for (let step = 1; step <= STEPS; step++) {
      const intent = { ...random.pick([transfer('k1', 'k2'), transfer('k2', 'k1')]), thinkMs: 0 };
      const writer = repeatingClient(`writer ${step}`, intent);
      addTransactionClient(t, writer, (env) => connect(env, params, 0));
      await t.inTime(CUT_MS, nthMessage(t, { from: servers, to: servers }, step));
      faults.begin({ kind: 'cut', between: [coordinator, node] });
      t.restart(node);
      await t.sleep(20);
      const reader = repeatingClient(`reader ${step}`, read);
      addTransactionClient(t, reader, (env) => connect(env, params, 1));
      await t.sleep(CUT_MS);
      faults.liftAll();
      if (!(await t.inTime(params.convergeMs, t.clientsDone())))
        return await cluster.healAndFinish(world.now());
      await t.sleep(CUT_MS);
    }
    await cluster.healAndFinish(world.now());
  },
};

export const atomicityHint: Hint = {
  checks: [transactionsAreSerializable.name],
  scenarios: [halfCommitted.name],
  isEssential: true,
  guarantee: 'no worker commits until every worker has durably promised that it can',
  source: 'Principles of Computer System Design §9.6.3',
  tests: [],
  questions: [
    'Does each worker force a PREPARED record before any worker installs its writes?',
    'After a restart, does a worker lock the keys of its prepared transactions again?',
  ],
};
