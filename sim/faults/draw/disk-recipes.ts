import type { Random } from '../../random/random.ts';
import type { FaultAction } from '../kinds.ts';
import type { Window } from './patterns.ts';

/** The kinds of disk fault that can be generated at random. */
export type DiskRecipe =
  | 'disk-slow'
  | 'disk-error'
  | 'disk-full'
  | 'bit-rot'
  | 'misdirected-write'
  | 'stale-read';

/** Generates a disk fault on one server, plus a crash of that server while the fault is active. */
export function drawDiskFault(
  kind: DiskRecipe,
  id: string,
  random: Random,
  servers: readonly string[],
  { fromMs, untilMs }: Window,
): FaultAction[] {
  const atMs = random.between(fromMs, Math.max(fromMs, untilMs - 1));
  const lasting = { id, atMs, untilMs: atMs + random.between(50, 3000) };
  const node = random.pick(servers);
  // From 0.1% to 30% of the files or operations.
  const ppm = random.pick([1000, 10_000, 100_000, 300_000]);
  const crashMs = random.between(atMs, lasting.untilMs);
  const times = { atMs: crashMs, untilMs: crashMs + random.between(1, 600) };
  // Crash the server too, because servers usually only read their disk when they restart.
  const crash: FaultAction = { id: `${id} crash`, kind: 'crash', ...times, node };
  switch (kind) {
    case 'disk-slow':
      return [{ ...lasting, kind, node, extraMs: [0, random.pick([5, 50, 300])] }, crash];
    case 'disk-error':
      return [{ ...lasting, kind, node, ppm }, crash];
    case 'disk-full':
      return [{ ...lasting, kind, node }, crash];
    default:
      return [{ ...lasting, untilMs: times.untilMs + 1, kind, node, ppm }, crash];
  }
}
