import { markDrawn } from '../../../sim/faults/draw/drawn.ts';
import type { AimedFaults, FaultAction } from '../../../sim/index.ts';
import { drawChaos, drawWorld } from '../../../framework/definitions/define/chaos.ts';
import type { Phases } from '../../../framework/definitions/define/phases.ts';
import type { Decisions } from '../../../framework/definitions/define/plan.ts';
import type { DrawStream } from '../../../framework/definitions/define/scenario.ts';
import { drawClients } from '../../../framework/definitions/define/clients.ts';
import { serverIds } from '../server-ids.ts';

/** Network profiles on which a correct Raft makes progress once the faults end. */
const PROFILES = [
  'lab-unreliable-long-delays',
  'lab-long-reordering-long-delays',
  'lan',
  'vopr',
] as const;

/** Disk models for each storage mode. The `disk` mode uses only models that lose unsynced data. */
export const DISKS = {
  persister: ['perfect', 'lossy', 'torn', 'reordered'],
  disk: ['lossy', 'torn', 'reordered'],
} as const;

/** The storage mode: whether servers use the lab's persister or write to the disk directly. */
export type Storage = keyof typeof DISKS;

export interface StorageParams {
  /** Default: `persister`. */
  readonly storage?: Storage | undefined;
}

export interface ChaosParams extends Phases {
  readonly servers: number;
  readonly storage: Storage;
  readonly clients: number;
  readonly operations: number;
  readonly thinkMs: number;
}

/** Faults that target the current leader. Their number varies from none to 25 per run. */
export const leaderFaults: AimedFaults = {
  name: 'leader',
  node: { select: 'leader' },
  counts: [0, 3, 8, 25],
  kinds: ['crash', 'pause', 'deaf', 'mute', 'clog'],
  lastingMs: [20, 1500],
  stream: 'leader',
  kindDrawn: 'first',
};

/** Draws the network, disks, faults and clients of a chaos plan from separate random streams. */
export function drawRaftChaos(stream: DrawStream, params: ChaosParams): Partial<Decisions> {
  return {
    ...drawWorld(stream, { profiles: PROFILES, disks: DISKS[params.storage] }),
    faults: drawServerFaults(stream, params),
    clients: drawAppends(stream, params),
  };
}

/** Draws each client's commands and the pauses between them. */
export function drawAppends(
  stream: DrawStream,
  params: Pick<ChaosParams, 'clients' | 'operations' | 'thinkMs'>,
): Decisions['clients'] {
  return drawClients(stream, params.clients, (random) =>
    Array.from({ length: params.operations }, () => ({
      op: 'append',
      thinkMs: random.between(0, params.thinkMs),
    })),
  );
}

/** Draws server faults, link faults and faults that target the leader. */
export function drawServerFaults(
  stream: DrawStream,
  params: Pick<ChaosParams, 'servers' | 'storage' | 'warmUpMs' | 'chaosMs'>,
): FaultAction[] {
  const servers = serverIds(params.servers);
  const drawn = drawChaos(stream, params, { servers, aimed: [leaderFaults] });
  return [...drawn, ...drawSlowDisks(stream, servers, params)];
}

/**
 * Draws periods in which fsync is slow on one server or on all. In three periods out of four, the
 * affected servers also crash. There are none unless the servers write their own files.
 */
export function drawSlowDisks(
  stream: DrawStream,
  servers: readonly string[],
  { warmUpMs, chaosMs, storage }: Pick<Phases, 'warmUpMs' | 'chaosMs'> & StorageParams,
): FaultAction[] {
  if (storage !== 'disk') return [];
  const random = stream('slow disks');
  return Array.from({ length: random.pick([0, 3, 8]) }, (_, i): FaultAction[] => {
    const atMs = random.between(warmUpMs, warmUpMs + chaosMs - 1);
    const untilMs = atMs + random.between(50, 1500);
    const node = random.chance(1, 4) ? servers : random.pick(servers);
    const extraMs: [number, number] = [0, random.pick([5, 50, 300])];
    const crashMs = random.between(atMs, untilMs);
    const crash = { atMs: crashMs, untilMs: crashMs + random.between(1, 600), node };
    const id = `slow disk ${i}`;
    const slow: FaultAction = { id, kind: 'disk-slow', atMs, untilMs, node, extraMs };
    return markDrawn(
      random.chance(1, 4) ? [slow] : [slow, { id: `${id} crash`, kind: 'crash', ...crash }],
    );
  }).flat();
}
