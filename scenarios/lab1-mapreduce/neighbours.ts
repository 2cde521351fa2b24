/** The faults and the neighbours that `clustersFor` draws for lab 1. */
import type { Intermediate } from '../../mapreduce/index.ts';
import { drawClients } from '../../framework/definitions/define/clients.ts';
import { PHASES, RECIPE_MS, type ClusterRecipe, type ClusterSize } from '../driven/neighbours.ts';
import { drawJobChaos, drawReads, readIntent } from './chaos-plan.ts';
import type { Cluster } from './cluster.ts';

interface Params extends ClusterSize {
  readonly servers: number;
  readonly reduces: number;
  readonly intermediate: Intermediate;
}

export const jobRecipe: ClusterRecipe<Params> = {
  choices: {
    neighbours: [1],
    servers: [3, 5],
    intermediate: ['local', 'shared'],
    // A job of a few short texts needs such slow tasks to last as long as its faults.
    mapMs: [300, 1000],
    reduceMs: [100, 500],
    expiryMs: [600, 2000],
  },
  draw(stream, { servers, reduces, intermediate, neighbours = 0 }) {
    const job = {
      ...PHASES,
      warmUpMs: 0,
      chaosMs: RECIPE_MS,
      workers: servers,
      reduces,
      reads: 80,
    };
    return {
      faults: drawJobChaos(stream, job, intermediate).faults!,
      clients: drawClients(stream, neighbours, (random) => drawReads(random, job), { prefix: 'n' }),
    };
  },
};

/** Adds the plan's neighbours, which read the output files until the job is done. */
export function addNeighbours(job: Cluster): void {
  const { t, options } = job;
  for (const client of t.plan.clients) {
    const intents = t.intentsOf(client, readIntent);
    job.addReader(client.id, async (env, read) => {
      env.spawn('reads', async () => {
        for (const { file, thinkMs } of intents) {
          await env.sleep(thinkMs);
          if (job.doneMs === undefined) await read(file);
        }
      });
      // The job waits for this program, which must end even if the test has cut the reader off.
      while (job.doneMs === undefined) await env.sleep(options.pollMs);
    });
  }
}
