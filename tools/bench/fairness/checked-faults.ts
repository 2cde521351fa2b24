/** Draws faults under which a service that covers all families must keep working. */
import type { FaultAction, Random } from '../../../sim/index.ts';

type Kind = FaultAction['kind'];

/** Returns the fields of a fault on one node, or on the whole network. */
type Draw = (node: string, random: Random) => object;

const ends: Draw = (node, random) =>
  random.pick([{ between: [node] }, { to: node }, { from: node }]);

const shortMs = (random: Random): number => random.between(1, 6);

/** A kind without an entry is one under which no progress is due. */
const DRAWS: Readonly<Record<Kind, Draw | undefined>> = {
  buggify: () => ({}),
  'late-wakes': (_, random) => ({ lateMs: [0, shortMs(random)] }),
  priorities: (_, random) => ({ windowMs: shortMs(random) }),
  duplicate: (_, random) => ({ ppm: random.pick([10_000, 300_000, 1_000_000]) }),
  reset: (node) => ({ node }),
  delay: (_, random) => ({ extraMs: [0, shortMs(random)] }),
  reorder: (_, random) => ({ windowMs: shortMs(random) }),
  'disk-slow': (node, random) => ({ node, extraMs: [1, shortMs(random)] }),
  clock: (node, random) => ({
    node,
    ...random.pick([
      { offsetMs: random.pick([-3_600_000, -500, 1, 60_000]) },
      { driftPpm: random.pick([-100_000, -10_000, 10_000, 100_000]) },
    ]),
  }),
  crash: (node) => ({ node }),
  'crash-point': (node, random) => ({ node, call: random.between(1, 500), downMs: 100 }),
  terminate: (node) => ({ node, graceMs: 100 }),
  pause: (node) => ({ node, isChosen: true }),
  'disk-error': (node, random) => ({
    node,
    ppm: random.pick([10_000, 200_000, 1_000_000]),
    restartMs: 200,
  }),
  'disk-full': (node) => ({ node, restartMs: 200 }),
  cut: ends,
  clog: ends,
  loss: (node, random) => ({ ...ends(node, random), ppm: 1_000_000 }),
  // A partition needs the other nodes' names, and `--partition` draws it.
  partition: undefined,
  slow: undefined,
  limp: undefined,
  bandwidth: undefined,
  capacity: undefined,
  corrupt: undefined,
  'bit-rot': undefined,
  'misdirected-write': undefined,
  'stale-read': undefined,
};

export const checkedKinds = (Object.keys(DRAWS) as Kind[]).filter((kind) => DRAWS[kind]);

/**
 * Draws a fault that starts within an experiment's time. It ends within that time, soon after it,
 * or only with the experiment's other faults.
 */
export function drawCheckedFault(
  kind: Kind,
  node: string,
  timeMs: number,
  random: Random,
): FaultAction {
  const atMs = random.pick([0, random.below(timeMs)]);
  const untilMs = random.pick([
    undefined,
    undefined,
    random.between(atMs + 1, timeMs),
    timeMs + random.below(3000),
  ]);
  const fields = DRAWS[kind]!(node, random);
  return {
    id: kind,
    kind,
    atMs,
    ...(untilMs !== undefined && { untilMs }),
    ...fields,
  } as FaultAction;
}
