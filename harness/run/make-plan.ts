import {
  clockProfileByName,
  diskProfileByName,
  guarded,
  hardwareByName,
  PlanError,
  prioritySchedule,
  profileByName,
  Streams,
  type FaultAction,
  type Ties,
} from '../../sim/index.ts';
import { parseParams } from '../define/params.ts';
import type { JsonObject, Plan } from '../define/plan.ts';
import { hasDefaultDisk, type DrawStream, type Scenario } from '../define/scenario.ts';
import { schedules, type WorldChoices } from '../define/world-choices.ts';
import { VERSION } from '../define/version.ts';

/** Settings that the user fixes instead of leaving them to the seed. */
export interface PlanOverrides extends WorldChoices {
  readonly params?: JsonObject;
  readonly faults?: readonly FaultAction[] | undefined;
  /** See {@link Plan.timeoutMs}. */
  readonly timeoutMs?: number | undefined;
}

/**
 * Draws the plan for a seed. Every draw uses a named stream that is separate from the streams of
 * the run itself.
 * @throws ParamsError if a parameter does not match the scenario's schema
 * @throws PlanError if a profile does not exist
 */
export function makePlan(scenario: Scenario, seed: string, overrides: PlanOverrides = {}): Plan {
  const params = parseParams(scenario, overrides.params ?? {});
  // Look up the profiles now, so that an unknown name fails before a sweep starts.
  const { profile, disk, clocks, hardware } = overrides;
  if (profile !== undefined) profileByName(profile);
  if (disk !== undefined) diskProfileByName(disk);
  if (clocks !== undefined) clockProfileByName(clocks);
  if (hardware !== undefined) hardwareByName(hardware);
  const streams = new Streams(seed);
  const stream: DrawStream = (name) => streams.stream(`plan/${name}`);
  const drawn = guarded('plan()', () => scenario.plan(stream, params, turnOf(seed, stream)));
  const schedule = scheduleOf(overrides.schedule, stream);
  const faults = [...(overrides.faults ?? drawn.faults), ...schedule.faults];
  return {
    format: 1,
    kind: 'plan',
    faultlab: VERSION,
    scenario: scenario.name,
    seed,
    streamSeed: seed,
    params,
    profile: profile ?? drawn.profile,
    // `drawn.network` adjusts the network profile that the scenario drew. Omit it if the user chose
    // the profile instead.
    ...(profile === undefined && drawn.network !== undefined && { network: drawn.network }),
    disk: disk ?? drawn.disk,
    clocks: clocks ?? drawn.clocks,
    hardware: hardware ?? drawn.hardware,
    ...(hardware === undefined && drawn.machines !== undefined && { machines: drawn.machines }),
    ties: schedule.ties ?? drawn.ties,
    faults,
    clients: drawn.clients,
    overrides: drawn.overrides,
    ...(drawn.flushOnHeal === true && { flushOnHeal: true }),
    ...(drawn.endsAtStall === true && faults.length === 0 && { endsAtStall: true }),
    ...(drawn.endsOnTime === true && { endsOnTime: true }),
    ...(overrides.timeoutMs !== undefined && { timeoutMs: overrides.timeoutMs }),
  };
}

/** Returns true if the scenario or the overrides have chosen the disk profile of a seed's plan. */
export function isDiskChosen(
  scenario: Scenario,
  { seed, params }: Pick<Plan, 'seed' | 'params'>,
  overrides: PlanOverrides,
): boolean {
  if (overrides.disk !== undefined) return true;
  const streams = new Streams(seed);
  const stream: DrawStream = (name) => streams.stream(`plan/${name}`);
  return !hasDefaultDisk(scenario.plan(stream, params, turnOf(seed, stream)));
}

/** Returns consecutive numbers for consecutive seeds, and a drawn one for a seed that is text. */
function turnOf(seed: string, stream: DrawStream): number {
  return /^[1-9]\d{0,14}$/.test(seed) ? Number(seed) - 1 : stream('turn').uint32();
}

/**
 * Four identical faults that make goroutines yield when they release a lock. Each fault is active
 * in a quarter of the runs.
 */
const SWITCHES = Array.from({ length: 4 }, (_, i): FaultAction => {
  return { id: `switches ${i}`, kind: 'buggify', atMs: 0, points: ['goroutine switches'] };
});

/** A fault that wakes the tasks of all nodes late, so that they overtake each other. */
const LATE_WAKES: FaultAction = { id: 'late wakes', kind: 'late-wakes', atMs: 0, lateMs: [0, 5] };

/** Translates a `--schedule` name into a tie-breaking rule and faults for the plan. */
function scheduleOf(
  name: string | undefined,
  stream: DrawStream,
): { readonly ties?: Ties; readonly faults: readonly FaultAction[] } {
  if (name === undefined) return { faults: [] };
  if (name === 'fifo' || name === 'random') return { ties: name, faults: [] };
  if (name === 'switches') return { faults: SWITCHES };
  if (name === 'late-wakes') return { faults: [LATE_WAKES] };
  if (name !== 'priorities') {
    throw new PlanError(`unknown schedule "${name}"; choose one of ${schedules.join(', ')}`);
  }
  return { ties: 'random', faults: prioritySchedule(stream('schedule'), 'schedule') };
}
