import type { FaultAction, Random } from '../../../sim/index.ts';
import type { DrawStream } from '../../../framework/definitions/define/scenario.ts';

/** The target of a fault: a server id, or a selector for the current leader. */
type Aim = string | { readonly select: string };

interface Disturbance {
  /** Minimum and maximum duration, in ms. */
  readonly lastsMs: readonly [least: number, most: number];
  action(random: Random, aim: Aim, ids: readonly string[]): Body;
}

type Body = FaultAction extends infer A
  ? A extends FaultAction
    ? Omit<A, 'id' | 'atMs' | 'untilMs'>
    : never
  : never;

/**
 * Faults that always leave a majority able to elect a leader. One-way link cuts are kept short,
 * because they can block progress: a leader that can send but not receive commits nothing, yet its
 * heartbeats prevent a new election (§5.2).
 */
const DISTURBANCES: readonly Disturbance[] = [
  { lastsMs: [100, 15_000], action: (_random, node) => ({ kind: 'crash', node }) },
  { lastsMs: [50, 3000], action: (_random, node) => ({ kind: 'pause', node }) },
  { lastsMs: [100, 1500], action: (_random, to) => ({ kind: 'cut', to }) },
  { lastsMs: [500, 15_000], action: (_random, from) => ({ kind: 'clog', from }) },
  {
    lastsMs: [1000, 15_000],
    action(random, _aim, ids) {
      const few = (ids.length - 1) >> 1;
      const shuffled = random.shuffle(ids);
      return { kind: 'partition', groups: [shuffled.slice(0, few), shuffled.slice(few)] };
    },
  },
  {
    lastsMs: [1000, 10_000],
    action: (random) => ({ kind: 'loss', ppm: random.between(10_000, 200_000) }),
  },
  {
    lastsMs: [1000, 10_000],
    action: (random, from) => ({ kind: 'delay', from, extraMs: [0, random.between(5, 100)] }),
  },
  {
    lastsMs: [1000, 10_000],
    action: (random, from) => ({ kind: 'duplicate', from, ppm: random.between(10_000, 200_000) }),
  },
];

/** Range of the fault-free interval between two faults, in ms. */
const CALM_MS = [4000, 20_000] as const;

/** Draws a sequence of faults that do not overlap and that all end before `untilMs`. */
export function drawMildChaos(
  stream: DrawStream,
  ids: readonly string[],
  untilMs: number,
): FaultAction[] {
  const random = stream('disturbances');
  const actions: FaultAction[] = [];
  let atMs = random.between(...CALM_MS);
  for (;;) {
    const { lastsMs, action } = random.pick(DISTURBANCES);
    const endMs = atMs + random.between(...lastsMs);
    const aim = random.chance(1, 2) ? { select: 'leader' } : random.pick(ids);
    const body = action(random, aim, ids);
    if (endMs > untilMs) return actions;
    actions.push({ id: `${body.kind}${actions.length}`, atMs, untilMs: endMs, ...body });
    atMs = endMs + random.between(...CALM_MS);
  }
}
