/**
 * States how the search covers each kind of fault of the simulator. The table is keyed by the
 * simulator's own type, so a new kind does not compile until it has a row here.
 */
import type { FaultAction, MessageOverride } from '../../../sim/index.ts';
import { defaultKinds, type AutoFaultKind } from './auto-faults.ts';

/** The prefix of the IDs of the faults that a search has added. */
export const AIMED = 'auto-';

/** The time that a terminated program gets to exit if it may not crash, in ms. */
export const GRACE_MS = 5000;

/** The settings of `autoFaults` that must all be on. Reports count a fault under the first. */
type Settings = readonly [AutoFaultKind, ...AutoFaultKind[]];

/** A kind that the search does not add, because nodes cannot distinguish it from another kind. */
interface Covered {
  readonly coveredBy: FaultAction['kind'];
}

export const searchedFaults: Readonly<Record<FaultAction['kind'], Settings | Covered>> = {
  crash: ['crash'],
  'crash-point': ['crash'],
  terminate: ['terminate'],
  pause: ['pause'],
  partition: ['partition'],
  cut: ['partition', 'loss'],
  reset: ['reset'],
  loss: ['loss'],
  capacity: { coveredBy: 'loss' },
  corrupt: ['damage'],
  delay: ['delay'],
  clog: ['delay'],
  priorities: ['delay'],
  reorder: { coveredBy: 'delay' },
  bandwidth: { coveredBy: 'delay' },
  duplicate: ['duplicate'],
  clock: ['clock'],
  slow: ['slow'],
  limp: ['slow'],
  'disk-slow': ['slow'],
  'late-wakes': ['slow'],
  'disk-error': ['disk'],
  'disk-full': ['disk'],
  'bit-rot': ['corruption'],
  'misdirected-write': ['corruption'],
  'stale-read': ['corruption'],
  buggify: ['buggify'],
};

/** These settings also limit the faults that a scenario has drawn itself. */
const LIMITING_OWN_FAULTS: readonly AutoFaultKind[] = [...defaultKinds, 'clock'];

/** Returns the settings of `autoFaults` that a fault or message override falls under. */
export function settingsFor(one: FaultAction | MessageOverride): readonly AutoFaultKind[] {
  if (!('kind' in one)) {
    const word = typeof one.fate === 'string' ? one.fate : one.fate.and;
    return [word === 'drop' ? 'loss' : (word ?? 'delay')];
  }
  const settings = searchedFaults[one.kind];
  if ('coveredBy' in settings) return [];
  if (!one.id.startsWith(AIMED)) return LIMITING_OWN_FAULTS.includes(settings[0]) ? settings : [];
  if (one.kind === 'clock' && one.driftPpm !== undefined) return ['drift'];
  if (one.kind === 'crash' && one.halfOpen === true) return ['halfOpen'];
  return mayKill(one) ? [...settings, 'crash'] : settings;
}

/** Returns true if a fault that is not a crash can still end a process without warning. */
function mayKill(fault: FaultAction): boolean {
  if (fault.kind !== 'terminate') return 'restartMs' in fault && fault.restartMs !== undefined;
  const { graceMs, atMs, untilMs = Infinity } = fault;
  return Math.min(graceMs, Math.round(untilMs - atMs)) < GRACE_MS;
}
