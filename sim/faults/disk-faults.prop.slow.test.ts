/** Checks that removing one disk fault from a plan changes only the effects of that fault. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import {
  diskProfiles,
  nodesOf,
  World,
  type DiskError,
  type Env,
  type FaultAction,
} from '../index.ts';

/** Number of cases that fast-check generates. Assertions on test coverage scale with it. */
const cases = fc.readConfigureGlobal().numRuns ?? 100;

const ids = ['a', 'b'];
const UNTIL_MS = 30;

const anyKind = fc.oneof(
  fc.record({
    kind: fc.constant('disk-slow' as const),
    extraMs: fc.constantFrom([0, 3] as const, [2, 9] as const),
  }),
  fc.record({
    kind: fc.constant('disk-error' as const),
    ppm: fc.constantFrom(100_000, 500_000),
    ops: fc.option(
      fc.subarray(['read', 'write', 'fsync'] as ('read' | 'write' | 'fsync')[], { minLength: 1 }),
      { nil: undefined },
    ),
  }),
  fc.record({ kind: fc.constant('disk-full' as const) }),
  fc.record({
    kind: fc.constantFrom('bit-rot' as const, 'misdirected-write' as const, 'stale-read' as const),
    ppm: fc.constantFrom(200_000, 700_000),
  }),
);

const anyFaults: fc.Arbitrary<FaultAction[]> = fc
  .array(
    fc.record({
      of: anyKind,
      node: fc.constantFrom<(string | string[])[]>('a', 'b', ['a', 'b']),
      atMs: fc.nat(UNTIL_MS),
      lasts: fc.integer({ min: 5, max: UNTIL_MS }),
    }),
    { minLength: 1, maxLength: 5 },
  )
  .map((faults) =>
    faults.map(({ of, node, atMs, lasts }, i) => ({
      ...of,
      id: `f${i}`,
      node,
      atMs: atMs + 0.25,
      untilMs: atMs + 0.25 + lasts,
    })),
  );

interface Seen {
  readonly node: string;
  readonly ms: number;
  readonly what: string;
  readonly result: string;
}

type Note = (what: string, result: unknown) => void;

/** Two nodes repeat the same operations every ms, regardless of errors, and crash once. */
async function observe(seed: string, disk: string, faults: FaultAction[]): Promise<Seen[]> {
  const world = new World(seed, { host: nodeHost(), plan: { disk, faults } });
  const seen: Seen[] = [];
  for (const node of ids) {
    world.addNode(node, (env) => {
      const tick = (): void => {
        const ms = env.now();
        work(env, (what, result) => void seen.push({ node, ms, what, result: String(result) }));
        if (ms < UNTIL_MS) env.setTimer(1, tick);
      };
      tick();
    });
  }
  world.addNode('doctor', async (env) => {
    await env.sleep(15.5);
    for (const node of ids) {
      world.crash(node);
      world.restart(node);
    }
  });
  await world.run();
  expect(world.failure).toBeUndefined();
  return seen.toSorted((a, b) => (a.node < b.node ? -1 : Number(a.node > b.node)));
}

function work(env: Env, note: Note): void {
  const { disk } = env;
  const ms = env.now();
  const attempt = (what: string, act: () => unknown): void => {
    try {
      note(what, act() ?? 'ok');
    } catch (error) {
      note(what, (error as DiskError).code ?? 'ok');
    }
  };
  for (const file of ['f', 'g', 'u']) attempt(`read ${file}`, () => disk.read(file));
  attempt('append', () => disk.append('f', String(ms % 10)));
  // The content grows with every call, so that a full disk rejects it regardless of which earlier
  // writes were rejected.
  attempt('save', () => disk.save('g', 'x'.repeat(2 * ms)));
  attempt('write', () => disk.write('t', `${ms}`.padEnd(2 * ms, '-')));
  attempt('rename', () => disk.rename('t', 'u'));
  disk.fsync('f').then(
    () => note('fsync', `${Math.round((env.now() - ms) * 1000)} µs`),
    () => note('fsync', 'EIO'),
  );
}

/**
 * Returns true for the fault kinds that make writes fail. Such a fault can change what reads return
 * even after the fault has ended.
 */
const keepsFromWriting = (kind: FaultAction['kind']): boolean =>
  kind === 'disk-error' || kind === 'disk-full';

test('removing one fault from a plan does not change the effects of the others', async () => {
  let [changed, compared] = [0, 0];
  await fc.assert(
    fc.property(
      fc.string(),
      fc.constantFrom(...diskProfiles.keys()),
      anyFaults,
      fc.nat(),
      async (seed, profile, faults, choice) => {
        const out = faults[choice % faults.length]!;
        const more = await observe(seed, profile, faults);
        const less = await observe(
          seed,
          profile,
          faults.filter((fault) => fault !== out),
        );
        const isAlike = ({ node, ms, what }: Seen): boolean => {
          if (!nodesOf((out as { node: string }).node).includes(node)) return true;
          if (ms >= out.atMs && ms < out.untilMs!) return false;
          if (!what.startsWith('read') || ms < out.atMs) return true;
          // This read comes after the removed fault has ended, but it can still differ between the
          // two runs in two cases. A slow disk delays fsyncs, which changes what survives a crash
          // (except with the `perfect` profile). A fault that makes writes fail changes the file's
          // content.
          return out.kind === 'disk-slow' ? profile === 'perfect' : !keepsFromWriting(out.kind);
        };
        const rest = less.filter(isAlike).map(line);
        expect(more.filter(isAlike).map(line).toSorted()).toEqual(rest.toSorted());
        compared += rest.length;
        if (more.map(line).join() !== less.map(line).join()) changed++;
      },
    ),
  );
  // Make sure that the generated faults had an effect.
  expect(changed).toBeGreaterThan(0.5 * cases);
  expect(compared).toBeGreaterThan(200 * cases);
});

function line({ node, ms, what, result }: Seen): string {
  return `${node} ${ms} ${what} ${result}`;
}
