/** Properties of a first-come, first-served queue, for any arrivals and number of servers. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { ServiceQueue } from './service-queue.ts';

/** Number of cases that fast-check generates. Assertions on test coverage scale with it. */
const cases = fc.readConfigureGlobal().numRuns ?? 100;

interface Piece {
  readonly from: number;
  readonly us: number;
}

interface Served extends Piece {
  readonly start: number;
  readonly end: number;
}

/** Jobs in arrival order, dense enough that most of them have to wait. */
const anyPieces: fc.Arbitrary<Piece[]> = fc
  .array(fc.record({ from: fc.nat(200), us: fc.nat(60) }), {
    minLength: 1,
    maxLength: 40,
    size: 'max',
  })
  .map((pieces) => pieces.toSorted((a, b) => a.from - b.from));
const anyServers = fc.integer({ min: 1, max: 5 });

function serveAll(servers: number, pieces: readonly Piece[]): Served[] {
  const queue = new ServiceQueue(servers);
  return pieces.map(({ from, us }) => {
    const end = queue.serve(from, us);
    return { from, us, start: end - us, end };
  });
}

/** Counts the jobs that are being served at a given time. */
const servedAt = (all: readonly Served[], at: number): number =>
  all.filter(({ start, end }) => start <= at && at < end).length;

describe('a queue of one server or several', () => {
  test('starts jobs in arrival order, and never before they arrive', async () => {
    await fc.assert(
      fc.property(anyServers, anyPieces, (servers, pieces) => {
        const served = serveAll(servers, pieces);
        for (const [i, { from, start }] of served.entries()) {
          expect(start).toBeGreaterThanOrEqual(from);
          if (i > 0) expect(start).toBeGreaterThanOrEqual(served[i - 1]!.start);
        }
      }),
    );
  });

  test('never runs more jobs than it has servers, and never idles while a job waits', async () => {
    let waited = 0;
    await fc.assert(
      fc.property(anyServers, anyPieces, (servers, pieces) => {
        const served = serveAll(servers, pieces);
        for (const { from, start } of served) {
          expect(servedAt(served, start)).toBeLessThanOrEqual(servers);
          const waiting = Array.from({ length: start - from }, (_, i) =>
            servedAt(served, from + i),
          );
          expect(waiting.every((count) => count === servers)).toBe(true);
          if (start > from) waited++;
        }
      }),
    );
    expect(waited).toBeGreaterThan(5 * cases);
  });

  test('divides a batch of simultaneous jobs evenly among its servers', async () => {
    await fc.assert(
      fc.property(
        anyServers,
        fc.integer({ min: 1, max: 50 }),
        fc.nat(30),
        (servers, us, rounds) => {
          const pieces = Array.from({ length: servers * rounds }, () => ({ from: 7, us }));
          const ends = serveAll(servers, pieces).map(({ end }) => end);
          expect(Math.max(7, ...ends)).toBe(7 + rounds * us);
        },
      ),
    );
  });

  test('leaves other servers free for jobs that arrive before one queued in advance', () => {
    const queue = new ServiceQueue(2);
    expect(queue.serve(0, 10)).toBe(10);
    // This job is queued in advance and only becomes ready at time 10. It must go to the server of
    // the first job, which leaves the other server free for the job that arrives at time 1.
    expect(queue.serve(10, 100)).toBe(110);
    expect(queue.serve(1, 5)).toBe(6);
    expect(queue.serve(6, 5)).toBe(11);
  });
});
