/** Gives a fault new times, as when the user drags it in the timeline. */
import type { FaultAction } from '../../../sim/index.ts';
import { MOVE_ID } from '../../../framework/definitions/define/move-id.ts';
import { faultsWithMoves, moveId, type Move } from '../../../framework/pack/moves.ts';
import type { RunSpec } from '../../../framework/pack/run-spec.ts';
import { userMovesOf, type Activity } from './activity.ts';
import { withMove, withoutMoves } from './spec-changes.ts';

export type Times = Pick<FaultAction, 'atMs' | 'untilMs'>;

interface ShownRun {
  readonly spec: RunSpec;
  /** The faults of the run, with its moves applied. */
  readonly faults: readonly FaultAction[];
  readonly activity: Activity;
}

/**
 * Returns a spec in which the fault `id` has new times, and all other faults keep theirs. If
 * possible, it changes the user's moves that start and end the fault, so that the list of moves
 * stays true and each move can still be taken back. Otherwise it adds a `reschedule` move.
 */
export function withFaultTimes(run: ShownRun, id: string, times: Times): RunSpec {
  const { spec, faults, activity } = run;
  const { moves = [] } = spec;
  // A challenge's moves are fixed, because its rules do not allow moves at arbitrary times.
  const editable = activity.kind === 'challenge' ? [] : userMovesOf(spec, activity);
  const planned = faults.filter((fault) => !fault.id.startsWith(MOVE_ID));
  const wanted = scheduleOf(faults.map((one) => (one.id === id ? { ...one, ...times } : one)));
  const edited = editedSpecs(run, editable, id, times).find(
    (one) => scheduleOf(faultsWithMoves(planned, one.moves!)) === wanted,
  );
  if (edited !== undefined) return edited;
  const last = editable.at(-1);
  const earlier = last?.do === 'reschedule' && last.fault === id ? moves.slice(0, -1) : moves;
  return { ...spec, moves: [...earlier, { do: 'reschedule', fault: id, ...times }] };
}

/** Returns the edits of the user's moves that may give a fault its new times, simplest first. */
function editedSpecs(
  { spec, faults }: ShownRun,
  editable: readonly Move[],
  id: string,
  { atMs, untilMs }: Times,
): RunSpec[] {
  const start = spec.moves?.find((move, i) => moveId(i) === id && editable.includes(move));
  if (start === undefined) return [];
  const started = withTime(spec, start, atMs);
  const oldEndMs = faults.find((fault) => fault.id === id)!.untilMs;
  const ending = endingOf(start, untilMs ?? 0);
  const end = editable.find(
    (move) => move.do === ending.do && 'atMs' in move && move.atMs === oldEndMs,
  );
  if (end === undefined) return [started, withMove(started, ending)];
  // A move that also ends another fault must keep its time.
  if (faults.some((fault) => fault.id !== id && fault.untilMs === oldEndMs)) return [started];
  if (untilMs === undefined) return [withoutMoves(started, (move) => move === end)];
  return [withTime(started, end, untilMs)];
}

function withTime(spec: RunSpec, move: Move, atMs: number): RunSpec {
  return { ...spec, moves: spec.moves!.map((one) => (one === move ? { ...one, atMs } : one)) };
}

/** Returns the move that ends a crash, a pause or a partition. */
function endingOf(start: Move, atMs: number): Move {
  if (start.do === 'crash') return { ...start, do: 'restart', atMs };
  return start.do === 'pause' ? { ...start, do: 'resume', atMs } : { do: 'heal', atMs };
}

/** Returns a string that is equal for lists of faults with the same kinds and times. */
function scheduleOf(faults: readonly FaultAction[]): string {
  return faults
    .map(({ kind, atMs, untilMs }) => `${kind} ${atMs.toFixed(3)} ${untilMs?.toFixed(3)}`)
    .toSorted()
    .join();
}
