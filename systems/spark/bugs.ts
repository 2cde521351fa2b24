import type { Bug } from '../../framework/authoring/index.ts';
import type { Pair, Rdd } from './contract.ts';
import { Driver, type ReadyTask, type Stage } from './driver.ts';
import type { Fetch, Location, Outcome, Task } from './messages.ts';
import type { SparkLayers } from './reference.ts';
import { planTransformation } from './transformations.ts';
import { type Execution, Worker } from './worker.ts';

class TrustingDriver extends Driver {
  protected override forgetOutputs(): void {}
}

class EmptyPieceWorker extends Worker {
  protected override fetch(source: Location, request: Fetch, done: (all?: Pair[]) => void): void {
    super.fetch(source, request, (records) => done(records ?? []));
  }
}

class DoubleCountingDriver extends Driver {
  protected override recordResult(stage: Stage, partition: number, records: readonly Pair[]): void {
    stage.missing.delete(partition);
    stage.results[partition] = [...(stage.results[partition] ?? []), ...records];
  }
}

class EagerCachingWorker extends Worker {
  protected override evaluate(rdd: Rdd, partition: number, execution: Execution): Outcome {
    const outcome = super.evaluate(rdd, partition, execution);
    if (execution.computed.has(rdd.id)) this.cache.put(rdd.id, partition, []);
    return outcome;
  }
}

class OverwritingWorker extends Worker {
  protected override outputName(_shuffle: string, mapPartition: number): string {
    return String(mapPartition);
  }
}

class LiveWorkerPartitioningDriver extends Driver {
  protected override makeTask(ready: ReadyTask, location: Location): Task {
    const { shuffle, ...task } = super.makeTask(ready, location);
    const partitions = Math.min(shuffle?.partitions ?? 0, this.workers.size);
    return { ...task, shuffle: shuffle && { ...shuffle, partitions } };
  }
}

class ForgetfulWorker extends Worker {
  protected override persist(): void {}
}

class RefetchingDriver extends Driver {
  protected override onFetchFailed(): void {}
}

class EmptyShuffleWorker extends Worker {
  protected override evaluate(rdd: Rdd, partition: number, execution: Execution): Outcome {
    if (rdd.isWide && !execution.fetched.has(rdd.id)) execution.fetched.set(rdd.id, []);
    return super.evaluate(rdd, partition, execution);
  }
}

export const bugs: readonly Bug<SparkLayers>[] = [
  {
    id: 'SK1',
    class: 'liveness',
    title: "A lost worker's map outputs still count as available",
    guarantee: 'every job finishes, provided that the driver and one worker are running',
    lesson:
      'Map outputs are stored on the worker that computed them. When that worker is lost, the ' +
      'driver must rerun even the map tasks that had finished.',
    scenarios: ['spark/lost-output'],
    seam: 'contract',
    layers: { makeSparkDriver: (...args) => new TrustingDriver(...args) },
  },
  {
    id: 'SK2',
    title: 'A task treats a map output that it cannot fetch as empty',
    guarantee: 'every record reaches the next stage',
    lesson:
      'A task fetches one piece of every map output. A piece may be empty, but one that cannot ' +
      'be fetched may contain records, so the task must fail.',
    scenarios: ['spark/lost-output'],
    seam: 'contract',
    layers: { makeSparkWorker: (...args) => new EmptyPieceWorker(...args) },
  },
  {
    id: 'SK3',
    title: 'The driver keeps the results of both attempts of a task',
    guarantee: "each record appears exactly once in a job's result",
    lesson:
      'A slow task may still finish after the driver has started a second attempt. Only one of ' +
      'the two results may count.',
    scenarios: ['spark/stragglers'],
    seam: 'contract',
    layers: { makeSparkDriver: (...args) => new DoubleCountingDriver(...args) },
  },
  {
    id: 'SK4',
    title: 'A partition is in the cache while it is still being computed',
    guarantee: 'a cached partition is complete',
    lesson:
      'A second task on the same worker can find the cache entry while it is still empty, and ' +
      'use it as if the partition had no records.',
    scenarios: ['spark/stragglers'],
    seam: 'contract',
    layers: { makeSparkWorker: (...args) => new EagerCachingWorker(...args) },
  },
  {
    id: 'SK5',
    title: 'Map outputs are stored by partition number only',
    guarantee: 'a task reads the map outputs of its own shuffle',
    lesson:
      "Different shuffles use the same partition numbers, so they overwrite each other's map " +
      "outputs. A worker must include the shuffle's ID in the name of each output.",
    scenarios: ['spark/chaos'],
    seam: 'contract',
    layers: { makeSparkWorker: (...args) => new OverwritingWorker(...args) },
  },
  {
    id: 'SK6',
    title: 'A shuffle partitions its keys by the number of workers that are currently alive',
    guarantee: 'all records with one key reach the same partition',
    lesson: 'The partitioner is part of the lineage. It must not change when a worker fails.',
    scenarios: ['spark/chaos'],
    seam: 'contract',
    layers: { makeSparkDriver: (...args) => new LiveWorkerPartitioningDriver(...args) },
  },
  {
    id: 'SK7',
    class: 'performance',
    title: 'Workers do not keep persisted partitions',
    guarantee: 'only lost partitions are computed again',
    lesson: 'The results are still correct, but every iteration reads the whole input again.',
    scenarios: ['spark/one-lost'],
    seam: 'contract',
    layers: { makeSparkWorker: (...args) => new ForgetfulWorker(...args) },
  },
  {
    id: 'SK8',
    class: 'liveness',
    title: 'A failed fetch does not invalidate the map output',
    guarantee: 'a map output that cannot be fetched is computed again',
    lesson:
      "A worker's heartbeats can reach the driver while the other workers cannot reach that " +
      'worker. The driver must therefore treat a failed fetch as the loss of the map output.',
    scenarios: ['spark/unreachable-output'],
    seam: 'contract',
    layers: { makeSparkDriver: (...args) => new RefetchingDriver(...args) },
  },
  {
    id: 'SK9',
    title: 'A worker recomputes an evicted shuffle result from empty input',
    guarantee: 'a partition that is computed again equals the evicted one',
    lesson:
      'If the driver believes that a worker has a partition in memory, it sends the task without ' +
      'the locations of the map outputs. If the partition has been evicted by then, the worker ' +
      'cannot recompute it, and must report the eviction to the driver.',
    scenarios: ['spark/evicted-shuffle'],
    seam: 'contract',
    layers: { makeSparkWorker: (...args) => new EmptyShuffleWorker(...args) },
  },
  {
    id: 'SK10',
    title: "The result of a map keeps its parent's partitioner",
    guarantee: 'all records with one key reach the same partition',
    lesson:
      'A map may change the keys, so its records are no longer where the partitioner says. A ' +
      'later reduceByKey or join then skips a shuffle that it needs.',
    scenarios: ['spark/partitioned-links', 'spark/random-transformations'],
    seam: 'contract',
    layers: {
      planTransformation: (kind, ...rest) =>
        planTransformation(kind === 'map' ? 'mapValues' : kind, ...rest),
    },
  },
  {
    id: 'SK11',
    class: 'performance',
    title: 'A join always shuffles both of its parents',
    guarantee: 'a join of datasets with the same partitioner needs no shuffle',
    lesson:
      'The results are still correct, but PageRank shuffles its largest dataset, the links, in ' +
      'every iteration, although they are already partitioned by key.',
    scenarios: ['spark/partitioned-links'],
    seam: 'contract',
    layers: {
      planTransformation(kind, parents, partitions) {
        const plan = planTransformation(kind, parents, partitions);
        return kind === 'byKey' ? { ...plan, shuffles: parents.map(() => true) } : plan;
      },
    },
  },
];
