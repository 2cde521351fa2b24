import { wordCount, type Intermediate } from '../../mapreduce/index.ts';
import { defineScenario, type Scenario } from '../../framework/definitions/define/scenario.ts';
import {
  cutPowerWhileUnsynced,
  losesUnsyncedWrites,
} from '../../framework/authoring/workload/power-cuts.ts';
import { outputsAreWrittenOnce } from './checks.ts';
import { Cluster, mapReduceLayers, workerIds } from './cluster.ts';
import { drawInputs } from './inputs.ts';

const WORKERS = 3;
const POLL_MS = 20;
const LIMIT_MS = 120_000;

/** Returns the scenario in which a worker loses power whenever that could hurt. */
export function unsynced(intermediate: Intermediate): Scenario {
  return defineScenario({
    name: `mapreduce/unsynced-${intermediate}`,
    description:
      'a worker loses power right after a message, while some of its writes are unsynced',
    layers: mapReduceLayers,
    checks: [outputsAreWrittenOnce],
    world: losesUnsyncedWrites,
    setup: (t) =>
      new Cluster(t, {
        // Each intermediate file is larger than a block of the disk, so a power cut can tear it.
        ...drawInputs(t.world, { files: 8, words: 300, vocabulary: 150 }),
        workers: WORKERS,
        reduces: 3,
        makeApplication: () => wordCount,
        intermediate,
        expiryMs: 1000,
        backups: false,
        pollMs: POLL_MS,
        lingerMs: POLL_MS,
      }),
    async run(t, cluster) {
      cutPowerWhileUnsynced(t, workerIds(WORKERS));
      await cluster.expectDone(LIMIT_MS);
      await cluster.checkOutput(wordCount);
    },
  });
}
