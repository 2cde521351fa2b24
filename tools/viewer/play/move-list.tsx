import type { VNode } from 'preact';
import {
  DEFAULT_DELAY_MS,
  describeMove,
  isFaultMove,
  isMessageMove,
  moveId,
  type Move,
} from '../../../framework/pack/moves.ts';
import { callText } from '../../../framework/common/value-text.ts';
import { clockText } from '../time/clock-text.ts';
import type { Session } from './session.ts';
import { withoutMoves } from './spec-changes.ts';

/** Describes an action that the user took in a run, such as `Crash s0 at 0.510 s`. */
function moveText({ player }: Session, move: Move): string {
  const { cluster } = player.scene;
  if (isMessageMove(move)) {
    const { type, delayMs = DEFAULT_DELAY_MS } = move;
    const drawn = player.scene.messageOf(move);
    const text = describeMove({ ...move, type: `“${drawn?.label ?? type}”` });
    return player.named(move.do === 'delay' ? `${text} by ${delayMs} ms` : text);
  }
  if (move.do === 'reschedule') {
    const fault = player.app.model.faults.find(({ id }) => id === move.fault);
    const name = fault === undefined ? 'a fault' : `“${player.named(fault.text)}”`;
    const end = move.untilMs === undefined ? '' : `, until ${clockText(move.untilMs * 1000)}`;
    return `Move ${name} to ${clockText(move.atMs * 1000)}${end}`;
  }
  const time = ` at ${clockText(move.atMs * 1000)}`;
  if (move.do !== 'request' || move.intent === undefined) {
    return player.named(describeMove(move)) + time;
  }
  const intent = JSON.stringify(move.intent);
  const offered = cluster.requests.find((request) => JSON.stringify(request.intent) === intent);
  return player.named(`Request “${offered?.label ?? callText(move.intent)}”${time}`);
}

/**
 * Says that a later move changed the fault of a move, or when the scenario itself ended that fault.
 * Returns `''` if neither happened.
 * @param index the move's index among all moves of the run
 */
function outcomeText({ player, state, config }: Session, index: number): string {
  const id = moveId(index);
  const change = state.spec.moves!.findLast((move) => isFaultMove(move) && move.fault === id);
  if (change !== undefined) return change.do === 'remove' ? ' (removed below)' : ' (moved below)';
  const { faults, data } = player.app.model;
  const { untilUs = Infinity } = faults.find((fault) => fault.id === id) ?? {};
  const isEndedByMove = state.faults.find((fault) => fault.id === id)?.untilMs !== undefined;
  if (isEndedByMove || untilUs >= data.endUs) return '';
  if (config.local !== undefined && !('chaosMs' in data.about.params))
    return ` until ${clockText(untilUs)}`;
  return ` until ${clockText(untilUs)}, when the test heals all faults`;
}

interface ListProps {
  readonly session: Session;
  readonly title?: string;
}

/** Lists the user's moves, which are actions such as crashing a node or dropping a message. */
export function MoveList({ session, title = 'Your moves' }: ListProps): VNode | null {
  const moves = session.userMoves;
  if (moves.length === 0) return null;
  const prepared = session.state.spec.moves!.length - moves.length;
  const takeBack = (index: number): void =>
    void session.change(withoutMoves(session.state.spec, (_move, i) => i === index));
  return (
    <>
      <h3 class="eyebrow">{title}</h3>
      <ol class="moves">
        {moves.map((move, i) => (
          <li key={i}>
            {moveText(session, move)}
            <span class="dim">{outcomeText(session, prepared + i)}</span>
            {session.state.activity.kind !== 'challenge' && (
              <button
                type="button"
                class="link"
                aria-label={`Take back move ${i + 1}`}
                title="Take back this move"
                onClick={() => takeBack(prepared + i)}
              >
                ✕
              </button>
            )}
          </li>
        ))}
      </ol>
    </>
  );
}
