import type { Job, TargetSpec } from '../run/job.ts';
import { parentPort, workerData } from 'node:worker_threads';
import { describeThrown } from '../../sim/index.ts';
import type { Pack } from '../define/pack.ts';
import type { Plan } from '../define/plan.ts';
import type { RunResult } from '../judge/result.ts';
import { Registry } from '../define/registry.ts';
import type { Answer, Order } from './node-protocol.ts';
import { inspectCode, Target } from '../run/node-target.ts';
import type { CodeLoader, UserModules } from '../user-code/node-user-code.ts';
import { UserCodeError } from '../user-code/user-code-error.ts';
import { WatchdogWriter } from './node-watchdog.ts';
import { isJson } from './is-json.ts';

/** What a worker is given to begin with. */
export interface WorkerData {
  readonly memory: SharedArrayBuffer;
  /** Module that exports `catalogueFor`: the runner itself knows no lab. */
  readonly catalogue: string;
}

/** All that can be run, and what user code may import. */
export interface Catalogue {
  readonly packs: readonly Pack[];
  readonly userModules: UserModules;
  /** Of code under test in other languages. */
  readonly loaders?: readonly CodeLoader[];
}

/**
 * What a target needs of all that can be run. Without one: everything.
 * @param spec may ask for less than there is, so that it is loaded sooner
 */
export type CatalogueFor = (spec?: TargetSpec) => Promise<Catalogue>;

/** What a {@link WorkerData.catalogue} exports. */
export interface CatalogueModule {
  readonly catalogueFor: CatalogueFor;
}

/** The thread in which worlds run, so that the main thread always answers. */
const { memory, catalogue } = workerData as WorkerData;
const watchdog = new WatchdogWriter(memory);
// Of the code under test a frame is wanted, and ten of the simulator may lie above it.
Error.stackTraceLimit = 50;
let target: Target | undefined;

/** What is no plain data cannot be kept, nor run again. @throws UserCodeError */
function plainly(handOn: () => void): void {
  try {
    handOn();
  } catch (error) {
    const { message } = describeThrown(error);
    throw new UserCodeError(`plan() must return plain data: ${message}`, { cause: error });
  }
}

/** A plan that nobody is told of has to be fit for it all the same. */
const check = (plan: Plan): void =>
  plainly(() => {
    // Nearly all plans are JSON, and looking takes a tenth of the time that copying does.
    if (!isJson(plan)) structuredClone(plan);
  });

async function obey(order: Order): Promise<Answer> {
  try {
    if (order.kind === 'open') {
      const { catalogueFor } = (await import(catalogue)) as CatalogueModule;
      const { packs, userModules, loaders } = await catalogueFor(order.spec);
      watchdog.loading();
      target = await Target.open(new Registry(packs), order.spec, userModules, loaders);
      return { kind: 'opened', info: target.info };
    }
    if (order.kind === 'inspect') {
      const { catalogueFor } = (await import(catalogue)) as CatalogueModule;
      const { userModules, loaders } = await catalogueFor();
      watchdog.loading();
      return { kind: 'inspected', code: await inspectCode(order.impl, userModules, loaders) };
    }
    if (target === undefined) throw new Error('nothing was opened');
    const { monitor, judging } = watchdog;
    if (order.kind === 'seeds') {
      const results: RunResult[] = [];
      for (const seed of order.seeds) {
        const job: Job = { from: { seed }, isTraced: false };
        results.push((await target.run(job, { planned: check, monitor, judging })).result);
      }
      return { kind: 'results', results };
    }
    const planned = (plan: Plan): void =>
      plainly(() => parentPort?.postMessage({ kind: 'planned', plan }));
    const { plan, ...report } = await target.run(order.job, { planned, monitor, judging });
    return { kind: 'done', report, settled: { params: plan.params, faults: plan.faults } };
  } catch (error) {
    return { kind: 'failed', error: describeThrown(error) };
  } finally {
    watchdog.idle();
  }
}

parentPort?.on('message', (order: Order) => {
  void obey(order).then((answer) => parentPort?.postMessage(answer));
});
