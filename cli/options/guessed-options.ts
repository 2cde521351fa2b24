/** Answers the options that a user may guess, but that a command does not have. */
import type { FaultAction } from '../../sim/index.ts';

/** The options that users of other tools try, and what to write instead. */
const OTHER_NAMES: Readonly<Record<string, string>> = {
  nodes: '--servers 5',
  'node-count': '--servers 5',
  workers: '--servers 5',
  concurrency: '--clients 10',
  duration: '--time 60s',
  'time-limit': '--time 60s',
  nemesis: '--partition random, --crash random or --pause random',
  delay: '--latency 20ms',
  drop: '--loss 10%',
  kill: '--crash minority@2s..4s',
  freeze: '--pause minority@2s..4s',
  drift: '--clock minority=+5%',
  skew: '--clock minority=-500ms',
  'clock-drift': '--clock minority=+5%',
  'clock-skew': '--clock minority=-500ms',
};

type KindWithOption =
  | 'loss'
  | 'delay'
  | 'crash'
  | 'partition'
  | 'pause'
  | 'cut'
  | 'clock'
  | 'disk-error';

/** Every scenario has this role, whatever its nodes are called. */
const node = { select: 'all' };

/** The fields of an example of each kind of fault that has no option. */
const EXAMPLES: Readonly<Record<Exclude<FaultAction['kind'], KindWithOption>, object>> = {
  duplicate: { ppm: 100_000 },
  reorder: { windowMs: 50 },
  priorities: { windowMs: 20 },
  corrupt: { ppm: 100_000 },
  clog: { to: node },
  capacity: { messages: 2 },
  bandwidth: { bytesPerMs: 100 },
  'crash-point': { atMs: 0, node, call: 14, downMs: 20 },
  terminate: { node, graceMs: 500 },
  reset: { node },
  slow: { node, stepMs: [1, 5] },
  'late-wakes': { lateMs: [0, 5] },
  limp: { node, factor: 30 },
  'disk-slow': { node, extraMs: [5, 50] },
  'disk-full': { node, restartMs: 500 },
  'bit-rot': { node, ppm: 100_000 },
  'misdirected-write': { node, ppm: 100_000 },
  'stale-read': { node, ppm: 100_000 },
  buggify: {},
};

/** Returns what to write instead of each option that a user may guess, by the option's name. */
export function guessedOptions(): Record<string, string> {
  const files = Object.entries(EXAMPLES).map(([kind, fields]) => {
    const line = JSON.stringify([{ kind, atMs: 1000, untilMs: 3000, ...fields }]);
    const options = `--time 5s${kind === 'limp' ? ' --hardware cluster-2004' : ''} --faults FILE`;
    const advice = `${options}, with this line in the file (see docs/faults.md):`;
    return [kind, `${advice}\n${line}`] as const;
  });
  return { ...OTHER_NAMES, ...Object.fromEntries(files) };
}
