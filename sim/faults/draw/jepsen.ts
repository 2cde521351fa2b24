import type { Random } from '../../random/random.ts';
import type { FaultAction } from '../kinds.ts';
import { markDrawn } from './drawn.ts';
import { bridge, halves, isolate, majoritiesRing, type Groups, type Window } from './patterns.ts';

type Nemesis = (random: Random, nodes: readonly string[]) => DistributiveOmit<FaultAction>;
type DistributiveOmit<A> = A extends FaultAction ? Omit<A, 'id' | 'atMs' | 'untilMs'> : never;

const partition = (groups: Groups): DistributiveOmit<FaultAction> => ({
  kind: 'partition',
  groups,
});

const oneOrMore = (random: Random, nodes: readonly string[]): readonly string[] =>
  random.shuffle(nodes).slice(0, random.between(1, nodes.length));

/** Generators modelled on Jepsen's combined nemeses: partitions, kills, pauses and clock faults. */
const nemeses: readonly Nemesis[] = [
  (random, nodes) => partition(halves(random, nodes)),
  (random, nodes) => partition(isolate(random.pick(nodes), nodes)),
  (random, nodes) => partition(majoritiesRing(random, nodes)),
  (random, nodes) => partition(bridge(random, nodes)),
  (random, nodes) => ({ kind: 'crash', node: oneOrMore(random, nodes) }),
  (random, nodes) => ({ kind: 'pause', node: oneOrMore(random, nodes) }),
  // A clock jump of milliseconds to minutes, in either direction.
  (random, nodes) => ({
    kind: 'clock',
    node: oneOrMore(random, nodes),
    offsetMs: (random.chance(1, 2) ? 1 : -1) * random.between(2, 1 << random.between(2, 18)),
  }),
  (random, nodes) => {
    const flapMs: [number, number] = [random.between(1, 100), random.between(1, 100)];
    const offsetMs = random.between(2, 1 << random.between(2, 18));
    return { kind: 'clock', node: oneOrMore(random, nodes), offsetMs, flapMs };
  },
];

const bitFlips: Nemesis = (random, nodes) => ({
  kind: 'bit-rot',
  node: random.pick(nodes),
  ppm: random.pick([10, 100, 1000]),
});

/**
 * Generates faults in the style of Jepsen: one at a time, each lasting up to a few seconds, with
 * quiet periods in between.
 * @param damages if true, also flips bits in 0.001% to 0.1% of one node's files
 */
export function drawJepsen(
  random: Random,
  id: string,
  nodes: readonly string[],
  { fromMs, untilMs }: Window,
  damages: boolean,
): FaultAction[] {
  const actions: FaultAction[] = [];
  const choices = damages ? [...nemeses, bitFlips] : nemeses;
  let atMs = fromMs;
  while (atMs < untilMs) {
    const endMs = Math.min(untilMs, atMs + random.between(500, 5000));
    const body = random.pick(choices)(random, nodes);
    const times = { id: `${id}.${actions.length}`, atMs, untilMs: endMs };
    actions.push({ ...body, ...times });
    atMs = endMs + random.between(200, 2000);
  }
  return markDrawn(actions);
}
