import type { VNode } from 'preact';
import { describeMove, isMessageMove, type Move } from '../../harness/live/moves.ts';
import { clockText } from '../cluster/drawing.ts';
import type { Session } from './session.ts';

/** Describes a move with its time, such as `Crash s0 at 510.0 ms`. */
export function moveText({ player }: Session, move: Move): string {
  const time = isMessageMove(move) ? '' : ` at ${clockText(move.atMs * 1000)}`;
  return player.named(describeMove(move)) + time;
}

/** The moves that the user has made. */
export function MoveList({ session }: { readonly session: Session }): VNode | null {
  const moves = session.userMoves;
  if (moves.length === 0) return null;
  return (
    <>
      <h3 class="eyebrow">Your moves</h3>
      <ol class="moves">
        {moves.map((move, i) => (
          <li key={i}>{moveText(session, move)}</li>
        ))}
      </ol>
    </>
  );
}
