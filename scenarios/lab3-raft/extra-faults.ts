import type { FaultAction, Random } from '../../sim/index.ts';
import type { Decisions } from '../../framework/definitions/define/plan.ts';
import type { DrawStream } from '../../framework/definitions/define/scenario.ts';

/** Kinds of extra faults that can be added to a course test. The course injects none of them. */
export const ALSO = [
  'none',
  'crash-points',
  'unsynced',
  'duplication',
  'one-way',
  'pauses',
  'drift',
] as const;

export type Also = (typeof ALSO)[number];

/** Description of the `also` parameter, as printed by `faultlab list`. */
export const ALSO_TEXT: string =
  'extra faults to inject during the test. crash-points: crash servers between two steps of ' +
  'their code; unsynced: crash servers and lose or tear their unsynced writes; duplication: ' +
  'deliver messages twice; one-way: cut links in one direction; pauses: pause servers; drift: ' +
  'make clocks wrong, fast or slow';

type Base = Pick<FaultAction, 'id' | 'atMs'>;

interface Trouble {
  /** Average interval between faults, in ms. */
  readonly everyMs: number;
  /** @param windowMs typical duration of the test */
  draw(base: Base, random: Random, servers: readonly string[], windowMs: number): FaultAction;
}

/**
 * The generator for each kind of extra fault. Crashes last at most 1 s, and link cuts and pauses at
 * most 1.5 s. These durations can cause an election, but do not block the test for long.
 */
const TROUBLES: Readonly<Record<Exclude<Also, 'none'>, Trouble>> = {
  'crash-points': {
    everyMs: 500,
    draw: (base, random, servers, windowMs) => ({
      ...base,
      kind: 'crash-point',
      untilMs: windowMs,
      node: random.pick(servers),
      // The number of the `Env` call, such as a send or a disk write, at which the server crashes.
      // A server makes about 50 such calls per second, so this range covers the whole test.
      call: random.between(1, Math.max(20, Math.floor(windowMs / 20))),
      when: random.pick(['before', 'after']),
      downMs: random.between(10, 1000),
    }),
  },
  unsynced: {
    everyMs: 2000,
    draw: (base, random, servers) => ({
      ...base,
      kind: 'crash',
      untilMs: base.atMs + random.between(10, 1000),
      // Sometimes crash all servers, because a single server could recover lost data from its
      // peers.
      node: random.chance(1, 3) ? servers : aim(random, servers),
    }),
  },
  duplication: {
    everyMs: 1000,
    draw: (base, random) => ({
      ...base,
      kind: 'duplicate',
      untilMs: base.atMs + random.between(500, 3000),
      ppm: random.between(10_000, 1_000_000),
      laterMs: [0, random.pick([5, 50, 500, 3000])],
    }),
  },
  'one-way': {
    everyMs: 1000,
    draw: (base, random, servers) => {
      const cut = { ...base, kind: 'cut', untilMs: base.atMs + random.between(50, 1500) } as const;
      const from = aim(random, servers);
      const to = random.pick(servers);
      return random.pick([
        { ...cut, from },
        { ...cut, to: from },
        { ...cut, from, to },
      ]);
    },
  },
  pauses: {
    everyMs: 1000,
    draw: (base, random, servers) => ({
      ...base,
      kind: 'pause',
      untilMs: base.atMs + random.between(20, 1500),
      node: aim(random, servers),
    }),
  },
  drift: {
    everyMs: 1000,
    draw: (base, random, servers) => ({
      ...base,
      kind: 'clock',
      untilMs: base.atMs + random.between(500, 5000),
      node: random.pick(servers),
      offsetMs: random.between(-1000, 1000),
      driftPpm: random.between(-300_000, 300_000),
    }),
  },
};

/** Minimum number of extra faults per run, so that even a test that takes one second gets some. */
const LEAST = 3;

/** Picks the target of a fault: the leader half of the time, otherwise a random server. */
function aim(random: Random, servers: readonly string[]): string | { readonly select: string } {
  return random.chance(1, 2) ? { select: 'leader' } : random.pick(servers);
}

/**
 * Draws the extra faults, each from its own random stream.
 * @param windowMs typical duration of the test
 */
export function drawAlso(
  stream: DrawStream,
  also: Also,
  servers: readonly string[],
  windowMs: number,
): Partial<Decisions> {
  if (also === 'none') return {};
  const { everyMs, draw } = TROUBLES[also];
  const count = Math.max(LEAST, Math.floor(windowMs / everyMs));
  const stepMs = Math.floor(windowMs / count);
  const faults = Array.from({ length: count }, (_, i) => {
    const id = `${also}${i}`;
    const random = stream(`also/${id}`);
    const atMs = i * stepMs + random.below(stepMs);
    return draw({ id, atMs }, random, servers, windowMs);
  });
  if (also !== 'unsynced') return { faults };
  return { faults, disk: stream('also/disk').pick(['lossy', 'torn', 'reordered']) };
}
