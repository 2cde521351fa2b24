import { z } from 'zod';
import { markDrawn } from '../../../sim/faults/draw/drawn.ts';
import {
  clockProfiles,
  drawJepsen,
  drawRecipe,
  drawSwarm,
  drawVopr,
  faultKinds,
  profiles,
  withinBudget,
  type DiskRecipe,
  type FaultAction,
  type FaultBudget,
  type Window,
} from '../../../sim/index.ts';
import { chaosWindow, drawWorld } from '../../../framework/definitions/define/chaos.ts';
import { healProfile } from '../../../framework/definitions/define/environment.ts';
import {
  phaseFields,
  settableMs,
  type Phases,
} from '../../../framework/definitions/define/phases.ts';
import type { Decisions } from '../../../framework/definitions/define/plan.ts';
import type { DrawStream } from '../../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../../framework/definitions/define/tester.ts';
import { drawServerFaults } from './chaos-plan.ts';
import { serverIds } from '../server-ids.ts';

/** The availability zones over which servers are spread. A fault can hit a whole zone. */
export const ZONES = ['a', 'b', 'c'] as const;

export function zoneOf(server: number): (typeof ZONES)[number] {
  return ZONES[server % ZONES.length]!;
}

/** Disk models in which a crash can lose data that was not synced. */
const DISKS = ['lossy', 'torn', 'torn-4096', 'reordered'] as const;

/**
 * The hardware profiles to choose from. `ideal`, on which computation takes no time, is listed
 * twice so that half of the runs use it.
 */
const HARDWARE = ['ideal', 'ideal', 'server', 'cluster-2004'] as const;

export interface EverythingParams extends Phases {
  readonly servers: number;
  readonly faults: 'drawn' | 'swarm' | 'jepsen' | 'vopr' | 'stale' | 'damage' | 'clocks';
  readonly only: string;
  readonly damaged: number;
}

export const everythingFields: typeof phaseFields & {
  faults: z.ZodDefault<z.ZodEnum<{ [K in EverythingParams['faults']]: K }>>;
  only: z.ZodDefault<z.ZodEnum<Record<string, string>>>;
  damaged: z.ZodDefault<z.ZodInt>;
  storage: z.ZodDefault<z.ZodEnum<{ drawn: 'drawn'; persister: 'persister'; disk: 'disk' }>>;
} = {
  ...phaseFields,
  warmUpMs: settableMs(0, 800, 'time before the first fault'),
  chaosMs: settableMs(1, 6000, 'duration of the fault phase'),
  convergeMs: settableMs(1, 60_000, 'time allowed for all servers to agree after the faults end'),
  faults: z
    .enum(['drawn', 'swarm', 'jepsen', 'vopr', 'stale', 'damage', 'clocks'])
    .default('drawn')
    .describe(
      'how faults are generated. swarm: a random subset of all fault kinds; jepsen, vopr: the ' +
        "faults of Jepsen or of TigerBeetle's simulator; drawn: one of these three at random; " +
        'stale: one disk returns old data; damage: disks are corrupted and their servers ' +
        'restart; clocks: clocks are off by minutes',
    ),
  only: z
    .enum(['all', ...faultKinds])
    .default('all')
    .describe('inject only faults of this kind, or all for every kind'),
  damaged: z
    .int()
    .min(0)
    .max(9)
    .default(2)
    .describe(
      'maximum number of servers with corrupt disks; the cluster makes progress only if they ' +
        'are a minority',
    ),
  storage: z
    .enum(['drawn', 'persister', 'disk'])
    .default('drawn')
    .describe(
      "where servers store their state: persister (the lab's), disk (own files and fsync), or " +
        'drawn (either, at random)',
    ),
};

/**
 * Returns the limits on how many servers the faults may affect. Any fault may hit all servers, but
 * at most `damaged` servers get a corrupt disk, so that the rest can still make progress. If the
 * run checks only safety, all disks may be corrupted.
 */
export function budgetOf({ servers, damaged, safetyOnly }: EverythingParams): FaultBudget {
  const nodes = serverIds(servers);
  return { nodes, most: servers, damaged: safetyOnly ? servers : damaged };
}

/** Returns the storage mode of a run, chosen at random if the `storage` parameter is `drawn`. */
export function storageOf({
  params,
  world,
}: Tester<{ readonly storage: 'drawn' | 'persister' | 'disk' }, unknown>): 'persister' | 'disk' {
  const { storage } = params;
  return storage === 'drawn'
    ? world.streams.stream('storage').pick(['persister', 'disk'] as const)
    : storage;
}

/** Draws the network, disks, clocks, hardware and faults of a run from separate random streams. */
export function drawEverything(
  stream: DrawStream,
  params: EverythingParams,
  turn: number = 0,
): Pick<Decisions, 'profile' | 'disk' | 'clocks' | 'hardware' | 'ties' | 'faults'> {
  return {
    ...drawWorld(stream, {
      profiles: [...profiles.keys()],
      disks: DISKS,
      clocks: [...clockProfiles.keys()],
      hardware: HARDWARE,
    }),
    faults: markDrawn(drawFaults(stream, params, turn)),
  };
}

function drawFaults(stream: DrawStream, params: EverythingParams, turn: number): FaultAction[] {
  const { only, faults } = params;
  const drawn = stream('who draws').pick(['swarm', 'swarm', 'jepsen', 'vopr'] as const);
  const actions = SOURCES[faults === 'drawn' ? drawn : faults](stream, params, turn);
  const kept = actions.filter(({ id, kind }) => {
    // A disk fault can come with a crash that exposes it, and the id of that crash starts with the
    // name of the disk fault. The `only` filter must keep both.
    const part = id.startsWith('slow disk') ? 'disk-slow' : id.split(' ')[0];
    return only === 'all' || kind === only || part === only;
  });
  return withinBudget(kept, budgetOf(params));
}

type Source = (stream: DrawStream, params: EverythingParams, turn: number) => FaultAction[];

const SOURCES: Readonly<Record<Exclude<EverythingParams['faults'], 'drawn'>, Source>> = {
  swarm(stream, params) {
    const servers = serverIds(params.servers);
    const window = chaosWindow(params);
    const swarm = stream('swarm/correlated');
    const most = Object.entries({ priorities: 1, outage: 2, split: 2, limp: 2 });
    const chosen = most.filter(() => swarm.chance(1, 2));
    return [
      ...drawServerFaults(stream, { ...params, storage: 'disk' }),
      ...drawSwarm(stream, {
        kinds: Object.fromEntries(chosen),
        servers,
        clients: [],
        labels: { zone: ZONES },
        ...window,
      }),
      ...drawSomeDiskFaults(stream, servers, window),
    ];
  },
  jepsen: (stream, params) =>
    drawJepsen(stream('jepsen'), 'jepsen', serverIds(params.servers), chaosWindow(params), true),
  vopr: (stream, params) =>
    drawVopr(stream('vopr'), 'vopr', serverIds(params.servers), chaosWindow(params), true),
  stale(stream, params) {
    const servers = serverIds(params.servers).slice(0, 1);
    const drawn = drawDiskFaults(stream, servers, chaosWindow(params), 'stale-read', [3, 3]);
    return drawn.map((fault) => ('ppm' in fault ? { ...fault, ppm: 1_000_000 } : fault));
  },
  damage(stream, params) {
    const random = stream('damage');
    const node = random.shuffle(serverIds(params.servers)).slice(0, params.damaged);
    const { fromMs, untilMs } = chaosWindow(params);
    const atMs = random.between(fromMs, untilMs - 1);
    return [
      { id: 'bit-rot', kind: 'bit-rot', atMs: fromMs, node, ppm: 1_000_000 },
      { id: 'bit-rot crash', kind: 'crash', atMs, untilMs: atMs + 10, node },
    ];
  },
  clocks(stream, params, turn) {
    const { fromMs, untilMs } = chaosWindow(params);
    const servers = serverIds(params.servers);
    const wrongClocks = servers.flatMap((node) => {
      const random = stream(`clocks/${node}`);
      return Array.from({ length: random.between(1, 4) }, (_, i): FaultAction => {
        const atMs = random.between(fromMs, untilMs - 1);
        const wrong = {
          offsetMs: random.between(-600_000, 600_000),
          driftPpm: random.between(-200_000, 200_000),
        };
        const strobe: [number, number] = [random.between(1, 300), random.between(1, 300)];
        const flapMs = random.chance(1, 2) ? { flapMs: strobe } : {};
        return { id: `clock ${node}.${i}`, kind: 'clock', atMs, node, ...wrong, ...flapMs };
      });
    });
    // A sweep runs only the first few seeds, so they alternate instead of leaving this to chance.
    const isSetBack = turn % 2 === 0;
    return isSetBack ? [...wrongClocks, ...setBackWithoutLeader(servers, params)] : wrongClocks;
  },
};

/**
 * Returns faults that set all clocks back while no server is the leader. The clocks are an hour
 * ahead until the faults end, and the leader restarts just before that. A cluster whose election
 * timers wait for a time of day then stays without a leader.
 */
function setBackWithoutLeader(servers: readonly string[], phases: Phases): FaultAction[] {
  const { fromMs, untilMs } = chaosWindow(phases);
  // The leader's last messages must arrive first, because they restart the election timers.
  const atMs = Math.max(fromMs, untilMs - 150);
  return [
    { id: 'clock of all', kind: 'clock', atMs: fromMs, node: servers, offsetMs: 3_600_000 },
    { id: 'clock crash', kind: 'crash', atMs, untilMs: atMs + 1, node: { select: 'leader' } },
  ];
}

/** The maximum number of disk faults of each kind. */
const DISK_KINDS: Readonly<Record<DiskRecipe, number>> = {
  'disk-slow': 3,
  'disk-error': 3,
  'disk-full': 2,
  'bit-rot': 2,
  'misdirected-write': 2,
  'stale-read': 2,
};

/** Draws disk faults. Each kind is enabled in half of the runs. */
function drawSomeDiskFaults(
  stream: DrawStream,
  servers: readonly string[],
  window: Window,
): FaultAction[] {
  const swarm = stream('swarm/disks');
  const chosen = (Object.keys(DISK_KINDS) as DiskRecipe[]).filter(() => swarm.chance(1, 2));
  return chosen.flatMap((kind) => {
    return drawDiskFaults(stream, servers, window, kind, [1, DISK_KINDS[kind]]);
  });
}

function drawDiskFaults(
  stream: DrawStream,
  servers: readonly string[],
  window: Window,
  kind: DiskRecipe,
  [fewest, most]: readonly [number, number],
): FaultAction[] {
  const count = stream(`disks/${kind}`).between(fewest, most);
  return Array.from({ length: count }, (_, i) => {
    const id = `${kind} ${i}`;
    return drawRecipe(kind, id, stream(`disks/${id}`), { servers, clients: [] }, window);
  }).flat();
}

/** Network profiles that lose so many messages that they count as a fault. */
const FAULTY = ['vopr', 'jepsen'];

/**
 * Switches to a reliable network when the fault phase ends. Call this at the start of a run,
 * without awaiting it.
 */
export async function healNetwork(t: Tester<Phases, unknown>): Promise<void> {
  const { warmUpMs, chaosMs, safetyOnly } = t.params;
  await t.sleep(warmUpMs + chaosMs);
  if (!safetyOnly && FAULTY.includes(t.plan.profile)) healProfile(t.world);
}
