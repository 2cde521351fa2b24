import fc from 'fast-check';
import { damagesDisks, type FaultAction, type Messages } from '../sim/index.ts';

export type FaultKindName = FaultAction['kind'];

/** Options of {@link faultActions}. */
export interface FaultActionOptions {
  /** The nodes that faults may target. Network faults need at least two. */
  readonly nodes: readonly string[];
  /** The virtual time by which every fault has ended, in ms. Must be at least 1. */
  readonly untilMs: number;
  /** The kinds of fault to generate. Default: {@link bearableKinds}. */
  readonly kinds?: readonly FaultKindName[] | undefined;
  /** Restricts some kinds to a subset of the nodes, as in `{ crash: ['server'] }`. */
  readonly only?: Readonly<Partial<Record<FaultKindName, readonly string[]>>> | undefined;
  /** Maximum number of faults per plan. Default: 5. */
  readonly most?: number | undefined;
}

/** The fields of a fault that are specific to its kind. */
type Body<K extends FaultKindName> = Omit<
  Extract<FaultAction, { readonly kind: K }>,
  'id' | 'kind' | 'atMs' | 'untilMs'
>;

/**
 * A generator of the specific fields of each kind of fault. Each shrinks towards a milder fault.
 * Disks are never wiped, because few protocols tolerate that.
 */
const bodies: { readonly [K in FaultKindName]: (nodes: Nodes) => fc.Arbitrary<Body<K>> } = {
  loss: (nodes) => on(nodes, { ppm: ppm(), burstPpm: ppm() }),
  duplicate: (nodes) => on(nodes, { ppm: ppm(), laterMs: range(0, 100) }),
  delay: (nodes) => on(nodes, { extraMs: range(0, 500) }),
  reorder: (nodes) => on(nodes, { windowMs: int(1, 200), ppm: ppm() }),
  priorities: (nodes) => on(nodes, { windowMs: int(1, 200) }),
  corrupt: (nodes) => on(nodes, { ppm: ppm() }),
  partition: (nodes) =>
    some(nodes).map((part) => ({
      groups: [part, nodes.filter((node) => !part.includes(node))],
    })),
  cut: (nodes) => on(nodes, {}),
  clog: (nodes) => on(nodes, {}),
  capacity: (nodes) => on(nodes, { messages: int(1, 5) }),
  bandwidth: (nodes) => on(nodes, { bytesPerMs: int(1, 100) }),
  crash: (nodes) => fc.record({ node: one(nodes) }),
  'crash-point': (nodes) =>
    fc.record({
      node: one(nodes),
      call: int(1, 100),
      when: fc.constantFrom('before', 'after'),
      downMs: int(1, 500),
    }),
  pause: (nodes) => fc.record({ node: one(nodes) }),
  slow: (nodes) => fc.record({ node: one(nodes), stepMs: range(0, 20) }),
  'late-wakes': () => fc.record({ lateMs: range(0, 20) }),
  limp: (nodes) => fc.record({ node: one(nodes), factor: int(2, 100) }),
  clock: (nodes) =>
    fc.record({ node: one(nodes), offsetMs: int(-5000, 5000), driftPpm: int(-1000, 1000) }),
  buggify: () => fc.constant({}),
  'disk-slow': (nodes) => fc.record({ node: one(nodes), extraMs: range(0, 200) }),
  'disk-error': (nodes) => fc.record({ node: one(nodes), ppm: ppm() }),
  'disk-full': (nodes) => fc.record({ node: one(nodes) }),
  'bit-rot': (nodes) => fc.record({ node: one(nodes), ppm: ppm() }),
  'misdirected-write': (nodes) => fc.record({ node: one(nodes), ppm: ppm() }),
  'stale-read': (nodes) => fc.record({ node: one(nodes), ppm: ppm() }),
};

/** Returns true for disk faults, which only a server designed for failing disks can tolerate. */
function failsDisks(kind: string): boolean {
  return kind === 'disk-error' || kind === 'disk-full' || damagesDisks(kind);
}

/**
 * Kinds that are generated only on request. `limp` has no effect on ideal hardware, and including
 * `late-wakes` would change the plans of existing seeds.
 */
const ONLY_IF_NAMED: readonly string[] = ['limp', 'late-wakes'];

/** The default kinds of fault: all except disk failures, `limp` and `late-wakes`. */
export const bearableKinds: readonly FaultKindName[] = (
  Object.keys(bodies) as FaultKindName[]
).filter((kind) => !ONLY_IF_NAMED.includes(kind) && !failsDisks(kind));

/**
 * Generates lists of faults. They shrink to fewer, earlier, shorter and milder faults. A fault
 * keeps its ID while it shrinks, because the ID names its random stream.
 * @throws RangeError if there are too few nodes for a kind, or `untilMs` is below 1
 */
export function faultActions(options: FaultActionOptions): fc.Arbitrary<FaultAction[]> {
  const { nodes, untilMs, only = {}, most = 5 } = options;
  const { kinds = bearableKinds } = options;
  if (!(untilMs >= 1)) throw new RangeError(`untilMs must be at least 1, got ${untilMs}`);
  const actions = kinds.map((kind) => actionOf(kind, only[kind] ?? nodes, Math.floor(untilMs)));
  return fc.uniqueArray(fc.oneof(...actions), {
    selector: (action) => action.id,
    maxLength: most,
    size: 'max',
  });
}

function actionOf(kind: FaultKindName, nodes: Nodes, endMs: number): fc.Arbitrary<FaultAction> {
  return fc
    .record({
      id: fc.noShrink(fc.noBias(fc.nat(9999))),
      atMs: fc.integer({ min: 0, max: endMs - 1 }),
      // Limit each fault to half of the time. Otherwise most plans would have no fault-free period.
      lastsMs: fc.integer({ min: 1, max: Math.ceil(endMs / 2) }),
      body: bodies[kind](nodes) as fc.Arbitrary<Body<FaultKindName>>,
    })
    .map(({ id, atMs, lastsMs, body }) => {
      const untilMs = Math.min(atMs + lastsMs, endMs);
      return { id: `${kind}-${id}`, kind, atMs, untilMs, ...body } as FaultAction;
    });
}

// The rest of this file has the generators for the fields of faults, which `bodies` uses.

type Nodes = readonly string[];

/** Generates one of the nodes, and shrinks towards the first. */
function one(nodes: Nodes): fc.Arbitrary<string> {
  return fc.constantFrom(...atLeast(1, nodes));
}

/** Generates two different nodes, and shrinks towards the first two. */
function pair(nodes: Nodes): fc.Arbitrary<[string, string]> {
  const last = atLeast(2, nodes).length - 1;
  const indices = fc.tuple(fc.nat(last), fc.nat(last - 1));
  return indices.map(([i, j]) => [nodes[i]!, nodes[j < i ? j : j + 1]!]);
}

/** Generates a non-empty proper subset of the nodes, and shrinks towards fewer nodes. */
function some(nodes: Nodes): fc.Arbitrary<string[]> {
  const maxLength = atLeast(2, nodes).length - 1;
  return fc.subarray([...nodes], { minLength: 1, maxLength });
}

function atLeast(count: number, nodes: Nodes): Nodes {
  if (nodes.length >= count) return nodes;
  throw new RangeError(
    `nodes: this kind of fault needs at least ${count}, but got [${nodes.join()}]`,
  );
}

/**
 * Generates a link between two nodes, one-way or two-way, and adds the fields that `what`
 * generates.
 */
function on<T extends object>(
  nodes: Nodes,
  what: { [K in keyof T]: fc.Arbitrary<T[K]> },
): fc.Arbitrary<Messages & T> {
  const messages = fc.tuple(pair(nodes), fc.boolean()).map(([[a, b], isOneWay]) => {
    return isOneWay ? { from: a, to: b } : { between: [a, b] as const };
  });
  return fc.tuple(messages, fc.record(what)).map(([which, how]) => ({ ...which, ...how }));
}

function int(min: number, max: number): fc.Arbitrary<number> {
  return fc.integer({ min, max });
}

/** Generates a probability in parts per million, in steps of 10% to keep shrunk values readable. */
function ppm(): fc.Arbitrary<number> {
  return int(0, 10).map((tenths) => tenths * 100_000);
}

/** Generates an integer range as `[low, high]`. */
function range(min: number, max: number): fc.Arbitrary<[number, number]> {
  const bound = fc.integer({ min, max });
  return fc.tuple(bound, bound).map(([a, b]) => [Math.min(a, b), Math.max(a, b)]);
}
