import { z } from 'zod';
import { markDrawn } from '../../sim/faults/draw/drawn.ts';
import type { FaultAction, Kinds, Random, RecipeName } from '../../sim/index.ts';
import type { Intermediate } from '../../mapreduce/index.ts';
import { outputName } from '../../mapreduce/index.ts';
import { drawChaos, drawWorld } from '../../framework/definitions/define/chaos.ts';
import type { Phases } from '../../framework/definitions/define/phases.ts';
import type { Decisions, Intent } from '../../framework/definitions/define/plan.ts';
import type { DrawStream } from '../../framework/definitions/define/scenario.ts';
import { COORDINATOR, FILES, workerIds } from './cluster.ts';

export interface ChaosParams extends Phases {
  readonly workers: number;
  readonly reduces: number;
  readonly reads: number;
}

/** The maximum number of power cuts in a run. */
const MAX_CUTS = 2;
/** The number of disks that are lost in a run. */
const LOST_DISKS = 4;

/** The ID of the client that reads output files while the job runs. */
export const READER = 'reader';

/** The kinds of faults, with the maximum number of each. */
const KINDS: Kinds = {
  crash: 5,
  'crash-all': 1,
  'crash-point': 4,
  pause: 4,
  slow: 2,
  limp: 3,
  halves: 2,
  isolate: 3,
  flapping: 1,
  'one-way': 2,
  clog: 3,
  'swizzle-clog': 1,
  loss: 2,
  duplicate: 3,
  delay: 3,
  reorder: 1,
  corrupt: 1,
  bandwidth: 1,
  clock: 2,
};
/**
 * Faults that restart a node with an empty disk. They are not used with a shared disk, where they
 * would erase the whole job.
 */
const WIPES = { wipe: 2 } as const;
/**
 * Overrides the maximum number of `limp` (slow hardware) and `pause` faults when all workers share
 * one disk. The slowdown factors of overlapping `limp` faults multiply, so with several of them one
 * disk access could take minutes. Additional pauses create the stragglers instead.
 */
const SHARED_LIMPS = { limp: 1, pause: 6 } as const;

/** The kinds of fault that are enabled in every chaos run. */
const ALWAYS: readonly RecipeName[] = ['crash', 'duplicate'];

/**
 * Randomly chooses the network, disks, hardware, faults and reads of one chaos run. The coordinator
 * never crashes, as in the lab and in §3.3 of the paper. The file server never crashes either.
 */
export function drawJobChaos(
  stream: DrawStream,
  params: ChaosParams,
  intermediate: Intermediate,
): Partial<Decisions> {
  const isLocal = intermediate === 'local';
  return {
    ...drawWorld(stream, {
      profiles: ['lab-unreliable', 'lan'],
      disks: ['perfect', 'lossy', 'torn', 'reordered'],
      hardware: ['ideal', 'server', 'cluster-2004'],
    }),
    faults: drawChaos(stream, params, {
      servers: workerIds(params.workers),
      clients: isLocal ? [COORDINATOR, FILES] : [COORDINATOR],
      kinds: { ...KINDS, ...(isLocal ? WIPES : SHARED_LIMPS) },
      always: ALWAYS,
    }),
    clients: drawReader(stream, params),
  };
}

/**
 * Generates a random plan in which one worker at a time loses power, which destroys some of its
 * unsynced writes. The worker restarts quickly, so that reduce tasks fetch its damaged map outputs.
 */
export function drawPowerCuts(stream: DrawStream, params: ChaosParams): Partial<Decisions> {
  const random = stream('cuts');
  const workers = workerIds(params.workers);
  const cuts = random.between(1, MAX_CUTS);
  const spanMs = Math.max(1, Math.floor(params.chaosMs / cuts));
  const faults = Array.from({ length: cuts }, (_, i): FaultAction => {
    const atMs = params.warmUpMs + i * spanMs + random.below(Math.ceil(spanMs / 2));
    const untilMs = atMs + random.between(1, Math.max(1, Math.floor(spanMs / 4)));
    return {
      id: `cut${i}`,
      kind: 'crash',
      node: random.pick(workers),
      atMs,
      untilMs,
      isOptional: true,
    };
  });
  return {
    profile: 'lan',
    ties: stream('ties').pick(['fifo', 'random'] as const),
    disk: stream('disk').pick(['torn', 'reordered']),
    hardware: stream('hardware').pick(['ideal', 'server']),
    faults,
    clients: drawReader(stream, params),
  };
}

/**
 * Generates a random plan in which one worker loses its disk while another worker is paused. The
 * aim is that the paused worker fetches some map outputs before the disk is lost, and the rest
 * afterwards.
 */
export function drawLostDisks(stream: DrawStream, params: ChaosParams): Partial<Decisions> {
  const random = stream('disks');
  const workers = workerIds(params.workers);
  const { warmUpMs, chaosMs } = params;
  const spanMs = Math.max(1, Math.floor(chaosMs / LOST_DISKS));
  const faults = Array.from({ length: LOST_DISKS }, (_, i): readonly FaultAction[] => {
    const pausedMs = warmUpMs + i * spanMs + random.below(spanMs);
    const wakesMs = pausedMs + random.between(100, 600);
    const [pauses = '', loses = pauses] = random.shuffle(workers);
    const lostMs = pausedMs + random.between(1, 20);
    const disk = { node: loses, wipe: true, atMs: lostMs, untilMs: lostMs + 10 };
    return [
      { id: `pause${i}`, kind: 'pause', node: pauses, atMs: pausedMs, untilMs: wakesMs },
      { id: `disk${i}`, kind: 'crash', ...disk },
    ];
  });
  // Delay all messages. Fetching map outputs then takes long enough that a pause is likely to start
  // in the middle of it.
  const slow = { extraMs: [0, 20], atMs: warmUpMs, untilMs: warmUpMs + chaosMs } as const;
  return {
    profile: 'lan',
    ties: stream('ties').pick(['fifo', 'random'] as const),
    faults: markDrawn([{ id: 'slow', kind: 'delay', ...slow }, ...faults.flat()]),
    clients: drawReader(stream, params),
  };
}

function drawReader(stream: DrawStream, params: ChaosParams): Decisions['clients'] {
  return [{ id: READER, settings: {}, intents: drawReads(stream(`client/${READER}`), params) }];
}

/** The schema of a planned read of an output file. */
export const readIntent: z.ZodType<{ op: 'read'; file: string; thinkMs: number }> = z.strictObject({
  op: z.literal('read'),
  file: z.string(),
  thinkMs: z.number().min(0).max(3_600_000).default(0),
});

/** Draws the operations of one client that reads output files. */
export function drawReads(random: Random, { reads, reduces }: ChaosParams): Intent[] {
  return Array.from({ length: reads }, (): Intent => {
    const file = outputName(random.below(reduces));
    return { op: 'read', file, thinkMs: random.between(1, 100) };
  });
}
