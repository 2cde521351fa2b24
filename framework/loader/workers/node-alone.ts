import type { Job, JobReport, FixtureSpec } from '../../harness/job/job.ts';
import type { CatalogueModule } from './node-worker.ts';
import { Registry } from '../../pack/registry.ts';
import { Fixture } from '../load/node-fixture.ts';

/**
 * A request to the child process that runs one job on its main thread. `verify` uses the child to
 * check that a run has the same result outside of a worker. It cannot use its own main thread,
 * because that could not be killed if the job hangs.
 */
export interface AloneOrder {
  readonly catalogue: string;
  readonly spec: FixtureSpec;
  readonly job: Job;
}

export type AloneAnswer =
  | { readonly report: JobReport; readonly error?: undefined }
  | { readonly report?: undefined; readonly error: string };

async function handleRequest({ catalogue, spec, job }: AloneOrder): Promise<AloneAnswer> {
  try {
    const { catalogueFor } = (await import(catalogue)) as CatalogueModule;
    const { packs, userModules, loaders } = await catalogueFor(spec);
    const fixture = await Fixture.open(new Registry(packs), spec, userModules, loaders);
    return { report: await fixture.run(job) };
  } catch (error) {
    return { error: error instanceof Error ? (error.stack ?? error.message) : String(error) };
  }
}

process.once('message', (order: AloneOrder) => {
  void handleRequest(order).then((answer) => process.send?.(answer, () => process.disconnect?.()));
});
