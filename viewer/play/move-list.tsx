import type { VNode } from 'preact';
import {
  DEFAULT_DELAY_MS,
  describeMove,
  isMessageMove,
  type Move,
} from '../../harness/live/moves.ts';
import { clockText } from '../cluster/drawing.ts';
import { operationText } from '../model/operations.ts';
import type { Session } from './session.ts';

/** Describes an action that the user took in a run, such as `Crash s0 at 510.0 ms`. */
export function moveText({ player }: Session, move: Move): string {
  const { cluster, messages } = player.scene;
  if (isMessageMove(move)) {
    const { from, to, type, n, delayMs = DEFAULT_DELAY_MS } = move;
    const drawn = messages.find(
      (one) => one.from === from && one.to === to && one.type === type && one.n === n,
    );
    const text = describeMove({ ...move, type: `“${drawn?.label ?? type}”` });
    return player.named(move.do === 'delay' ? `${text} by ${delayMs} ms` : text);
  }
  const time = ` at ${clockText(move.atMs * 1000)}`;
  if (move.do !== 'request' || move.intent === undefined) {
    return player.named(describeMove(move)) + time;
  }
  const intent = JSON.stringify(move.intent);
  const offered = cluster.requests.find((request) => JSON.stringify(request.intent) === intent);
  return `Request “${offered?.label ?? operationText(move.intent)}”${time}`;
}

/** Lists the user's moves, which are actions such as crashing a node or dropping a message. */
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
