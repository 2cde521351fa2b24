/** The faults of `paxos/new-leaders`, which make one stable leader replace another. */
import { type DrawStream, fleet } from '../../framework/authoring/index.ts';
import { DEAF_OUTAGE } from '../../framework/authoring/system/outages.ts';
import { ELECTION_TIMEOUT_MS } from '../../raft/ports.ts';
import type { FaultAction } from '../../sim/index.ts';

/** The time by which the crashes have ended, in ms. */
const CRASHES_END_MS = 3000;

/** A storm cuts off the leader at this interval in ms, which suffices for one election. */
const ROUND_MS = ELECTION_TIMEOUT_MS[1] + 200;

/**
 * Draws the faults of one seed. Every second seed is a storm. In the others, leaders crash while
 * some of their accept requests are lost, and in half of those the first leader also becomes deaf.
 */
export function drawLeaderFaults(
  stream: DrawStream,
  { servers, chaosMs }: { readonly servers: number; readonly chaosMs: number },
  turn: number,
): FaultAction[] {
  const all = fleet('s', servers);
  if (turn % 2 === 1) return drawStorm(stream, all, chaosMs);
  if (turn % 4 === 0 || servers < 3) return drawCrashes(stream, all);
  // The deaf leader does not crash, because the others must replace it while it keeps sending.
  const [leader, ...others] = all;
  const atMs = stream('deaf').between(50, 300);
  return [...drawCrashes(stream, others), { id: DEAF_OUTAGE, kind: 'cut', to: leader, atMs }];
}

function drawCrashes(stream: DrawStream, node: readonly string[]): FaultAction[] {
  const untilMs = CRASHES_END_MS;
  const crash = {
    kind: 'crash-point',
    node,
    point: 'proposer:before-decided',
    downMs: 900,
  } as const;
  return [
    { id: 'loss', kind: 'loss', types: ['acceptOne'], ppm: 400_000, atMs: 0, untilMs },
    ...[0, 1000, 2000].map((atMs) => {
      const nth = stream(`crash ${atMs}`).between(2, 20);
      return { id: `leader ${atMs}`, ...crash, nth, atMs, untilMs };
    }),
  ];
}

/**
 * Cuts off one leader after the other, and restarts servers in between. Messages between servers
 * are often lost, and they or their duplicates often arrive several elections later.
 */
function drawStorm(stream: DrawStream, servers: readonly string[], forMs: number): FaultAction[] {
  const random = stream('storm');
  const links = { from: servers, to: servers, atMs: 0 };
  const rounds = Array.from({ length: Math.ceil(forMs / ROUND_MS) }, (_, i): FaultAction[] => {
    const [cutMs, crashMs] = [i * ROUND_MS + 100, i * ROUND_MS + random.below(ROUND_MS)];
    const between = [{ select: 'leader' }] as const;
    const node = random.pick(servers);
    return [
      { id: `cut ${i}`, kind: 'cut', between, atMs: cutMs, untilMs: cutMs + ROUND_MS - 100 },
      { id: `restart ${i}`, kind: 'crash', node, atMs: crashMs, untilMs: crashMs + 10 },
    ];
  });
  return [
    { id: 'loss', kind: 'loss', ...links, ppm: 200_000 },
    // An acceptor that has missed phase 1 first learns of the new number from an accept request.
    { id: 'lost prepares', kind: 'loss', types: ['prepareAll'], ppm: 400_000, atMs: 0 },
    { id: 'long delays', kind: 'delay', ...links, ppm: 500_000, extraMs: [0, 2 * ROUND_MS] },
    { id: 'late copies', kind: 'duplicate', ...links, ppm: 600_000, laterMs: [1, 3 * ROUND_MS] },
    ...rounds.flat(),
  ];
}
