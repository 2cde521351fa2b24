/** Generates the faults of a `withCluster` property. */
import { createRequire } from 'node:module';
import type { Arbitrary } from 'fast-check';
import { withoutAlias } from '../../../framework/definitions/define/lab-alias.ts';
import { unknownNameProblem } from '../../../framework/definitions/define/needed.ts';
import { MAX_COVERED_DRIFT_PPM } from '../../../framework/harness/experiment/fault-effects.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import type { PacedFault } from '../../../scenarios/driven/paced-faults.ts';
import { generatedFaults } from './cluster-plan.ts';
import type { LabClusters } from './with-cluster.ts';

type FastCheck = typeof import('fast-check');

/** The kinds of fault, with their weights. Shrinking prefers the first ones. */
const WEIGHTS = {
  crash: 6,
  partition: 5,
  loss: 4,
  cut: 2,
  pause: 2,
  reorder: 2,
  duplicate: 1,
  clock: 1,
  'disk-error': 1,
  'disk-slow': 1,
} as const;

type Kind = keyof typeof WEIGHTS;

/** The names that a lab's faults use. They are valid for any number of servers and groups. */
interface Targets {
  readonly servers: readonly string[];
  /** The two sides of each partition. */
  readonly sides: readonly (readonly [readonly string[], readonly string[]])[];
  /** The nodes that may be cut off or lose messages, but must not crash. */
  readonly clients: readonly string[];
  /** True if a crash may also wipe the disk. Default: false. */
  readonly losesDisks?: boolean;
}

const RAFT: Targets = {
  servers: ['leader', 'follower', 'followers', 'all'],
  sides: [
    [['leader'], ['followers']],
    [['leader'], ['follower']],
  ],
  clients: [],
};

/** A client that stays with a replaced leader is the one that can get a stale value. */
const SERVICE: Targets = {
  ...RAFT,
  sides: [...RAFT.sides, [['leader', 'c0'], ['followers']], [['leader'], ['followers', 'c0']]],
  clients: ['c0', 'c1'],
};

const TARGETS: Readonly<Record<Exclude<keyof LabClusters, 'kvsrv'>, Targets>> = {
  mapreduce: {
    servers: ['w0', 'majority', 'all'],
    sides: [
      [['w0'], ['coordinator']],
      [['all'], ['coordinator']],
    ],
    clients: [],
    losesDisks: true,
  },
  kv: { servers: ['server'], sides: [[['server'], ['c0']]], clients: SERVICE.clients },
  raft: RAFT,
  kvraft: SERVICE,
  shardkv: { ...SERVICE, servers: [...SERVICE.servers, 'g1'] },
};

const MAX_FAULTS = 12;

/**
 * Generates the option `faults` of `withCluster`: up to twelve faults that a correct solution of
 * the lab survives. Each starts after some of the body's calls, and lasts at most 2.5 s. A
 * counterexample can be pasted into a test as its `faults`. Requires fast-check.
 * @param options `kinds` lists the kinds of fault to generate. Default: all.
 * @throws UsageError if the lab or a kind is unknown
 * @example
 * fc.property(fc.nat(), faultsFor('kvraft'), (seed, faults) =>
 *   withCluster('kvraft', { seed, faults }, body),
 * );
 */
export function faultsFor(
  lab: keyof LabClusters,
  options: {
    readonly kinds?: readonly (
      | 'crash'
      | 'partition'
      | 'loss'
      | 'cut'
      | 'pause'
      | 'reorder'
      | 'duplicate'
      | 'clock'
      | 'disk-error'
      | 'disk-slow'
    )[];
  } = {},
): Arbitrary<PacedFault[]> {
  const all = Object.keys(WEIGHTS) as Kind[];
  const name = withoutAlias(lab) as keyof typeof TARGETS;
  const { kinds = all } = options;
  const problem =
    choiceProblem('lab', [name], Object.keys(TARGETS)) ??
    unknownNameProblem(Object.keys(options), ['kinds'], 'faultsFor') ??
    choiceProblem('kind', kinds, all);
  if (problem !== undefined) throw new UsageError(`faultsFor: ${problem}`);
  // A test of a lab need not install fast-check, and starts sooner without it.
  const fc = createRequire(import.meta.url)('fast-check') as FastCheck;
  const fields = fieldsByKind(fc, TARGETS[name]);
  const what = all
    .filter((kind) => kinds.includes(kind))
    .map((kind) => ({
      weight: WEIGHTS[kind],
      arbitrary: fields[kind].map((own) => ({ kind, ...own })),
    }));
  // A job is a single call. Otherwise, most faults hit a call that has just started, and the others
  // hit the recovery from an earlier fault.
  const isJob = name === 'mapreduce';
  const fault = fc
    .tuple(
      fc.oneof(...what),
      isJob ? fc.constant(0) : upTo(fc, 0, 1, 1, 1, 8, 30),
      isJob ? upTo(fc, 100, 300, 3000) : upTo(fc, 0, 0, 1, 3, 1000),
      upTo(fc, 50, 2500, 2500),
    )
    .map(([own, afterCalls, atMs, lastsMs]) => {
      const one = { ...own, afterCalls, atMs, untilMs: atMs + Math.max(1, lastsMs) } as PacedFault;
      generatedFaults.add(one);
      return one;
    });
  return fc.array(fc.noBias(fault), { maxLength: MAX_FAULTS, size: 'max' }).map(withinDrift);
}

function choiceProblem(noun: string, given: unknown, valid: readonly string[]): string | undefined {
  const list = valid.join(', ');
  if (!Array.isArray(given) || given.length === 0) return `expected a list with any of: ${list}`;
  const unknown = given.findIndex((name: string) => !valid.includes(name));
  return unknown < 0 ? undefined : `unknown ${noun} "${given[unknown]}"; use one of: ${list}`;
}

/** Returns the generators of each kind's own fields. */
function fieldsByKind(
  fc: FastCheck,
  { servers, sides, clients, losesDisks }: Targets,
): Record<Kind, Arbitrary<object>> {
  const node = fc.constantFrom(...servers);
  const anyNode = fc.constantFrom(...servers, ...clients);
  const steps = (count: number, size: number): Arbitrary<number> =>
    fc.integer({ min: 1, max: count }).map((n) => n * size);
  const ppm = steps(10, 100_000);
  const sign = fc.constantFrom(1, -1);
  const signed = (size: Arbitrary<number>): Arbitrary<number> =>
    fc.tuple(sign, size).map(([a, b]) => a * b);
  return {
    crash: fc.record({ node, ...(losesDisks && { wipe: fc.boolean() }) }),
    partition: fc.record({ groups: fc.constantFrom(...sides) }),
    loss: fc.oneof(fc.record({ from: anyNode, ppm }), fc.record({ to: anyNode, ppm })),
    cut: fc.oneof(fc.record({ between: fc.tuple(anyNode) }), fc.record({ to: node })),
    pause: fc.record({ node }),
    reorder: fc.record({ from: anyNode, windowMs: upTo(fc, 20, 800).map((ms) => ms + 1) }),
    // The labs assume that the network does not duplicate a clerk's requests.
    duplicate: fc.record({ from: node, ppm, laterMs: fc.tuple(fc.constant(0), upTo(fc, 10, 800)) }),
    clock: fc.oneof(
      fc.record({ node, driftPpm: signed(steps(2, MAX_COVERED_DRIFT_PPM / 2)) }),
      fc.record({ node, offsetMs: signed(steps(10, 500)) }),
    ),
    'disk-error': fc.record({ node, ppm, restartMs: steps(10, 50) }),
    'disk-slow': fc.record({ node, extraMs: fc.tuple(fc.constant(0), steps(10, 20)) }),
  };
}

/** Generates a number up to one of the limits, so that each scale is equally likely. */
function upTo(fc: FastCheck, ...limits: number[]): Arbitrary<number> {
  return fc.oneof({ withCrossShrink: true }, ...limits.map((max) => fc.nat(max)));
}

/** Keeps only the first fast and the first slow clock, because the drifts of a node add up. */
function withinDrift(faults: PacedFault[]): PacedFault[] {
  const signs = faults.map((one) => (one.kind === 'clock' ? Math.sign(one.driftPpm ?? 0) : 0));
  return faults.filter((_, i) => signs[i] === 0 || signs.indexOf(signs[i]!) === i);
}
