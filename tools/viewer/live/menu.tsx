import type { VNode } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { Move } from '../../../framework/pack/moves.ts';
import { useStore, useValues } from '../app/hooks.ts';
import { AXIS_PX } from '../canvas/time-axis.ts';
import type { Session } from '../play/session.ts';
import { MessageActions, NodeMenu } from '../play/move-menus.tsx';
import { MoveButtons, useMenu } from '../play/use-menu.tsx';
import { toX } from '../time/time-window.ts';
import type { Aim } from './aim.ts';
import { em } from '../canvas/scale.ts';

/** The approximate height of the menu, in px. */
const MENU_PX = 108;

/** The menu of moves for the node, message or fault that the user clicked in the timeline. */
export function Menu({ session }: { readonly session: Session }): VNode | null {
  const { aim, isMenuFocused } = useStore(session.store, 'aim', 'isMenuFocused');
  const { app } = session.player;
  useValues(app.store, () => [
    app.state.window,
    app.state.scroll,
    app.rows,
    aim?.us === app.cursorUs,
  ]);
  const menu = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (isMenuFocused) menu.current?.querySelector('button')?.focus();
  }, [aim, isMenuFocused]);
  useEffect(() => {
    const onKey = ({ key }: KeyboardEvent): void => {
      if (key === 'Escape') session.store.set({ aim: undefined });
    };
    document.addEventListener('keydown', onKey);
    return () => document.removeEventListener('keydown', onKey);
  }, []);
  const place = aim && placeOf(session, aim);
  // A move is made at the cursor, so the menu applies only while the cursor is on its target.
  if (aim?.us !== app.cursorUs || place === undefined) return null;
  return (
    <div ref={menu} class="menu" role="group" aria-label="Inject a fault" style={place}>
      {aim.fault === undefined ? (
        <Moves session={session} aim={aim} />
      ) : (
        <FaultActions session={session} aim={aim} />
      )}
    </div>
  );
}

interface AimProps {
  readonly session: Session;
  readonly aim: Aim;
}

function Moves({ session, aim: { node, flight } }: AimProps): VNode {
  const { player } = session;
  const { data, flights } = player.app.model;
  const [open, popover] = useMenu({ player, session });
  const apply = (move: Move): void => void session.move(move);
  const hasUnknownTimers = session.config.local !== undefined;
  const sent = flight === undefined ? undefined : data.record(flights.sent[flight]!);
  return (
    <>
      {sent !== undefined && (
        <div>
          <p>
            <b>{sent.label}</b> <span class="dim">{player.named(`${sent.from} → ${sent.to}`)}</span>
          </p>
          <MessageActions key={flight} flight={flight!} {...{ player, apply }} />
        </div>
      )}
      {node !== undefined && (
        <div>
          <NodeMenu {...{ player, apply, node, hasUnknownTimers }} />
        </div>
      )}
      <div>
        <p class="dim">Cluster</p>
        <MoveButtons session={session} open={open} />
      </div>
      {popover}
    </>
  );
}

function FaultActions({ session, aim }: AimProps): VNode {
  const fault = session.state.faults.find(({ id }) => id === aim.fault);
  if (fault === undefined)
    return <p class="dim">The scenario's script injects this fault, so it cannot be changed.</p>;
  const { id, atMs } = fault;
  return (
    <div>
      <p class="dim">Drag the fault or its ends to move it.</p>
      <button type="button" onClick={() => void session.move({ do: 'remove', fault: id, atMs })}>
        Remove
      </button>
    </div>
  );
}

/**
 * Returns the menu's position: below the timeline row that it refers to, or above that row if there
 * is no room. Returns undefined if the menu's target is off screen.
 */
function placeOf(
  { player: { app } }: Session,
  { us, node }: Aim,
): Record<string, string> | undefined {
  const { window, scroll, viewHeight } = app.state;
  const x = toX(us, window, 1);
  if (x < 0 || x > 1) return undefined;
  // Shifting the menu by the same share of its own width keeps it inside the diagram.
  const side = { left: `${x * 100}%`, translate: `${-x * 100}%` };
  const row = app.rows.find(({ kind, title }) =>
    node === undefined ? kind === 'faults' : kind === 'lane' && title === node,
  );
  if (row === undefined) return undefined;
  const end = row.y + row.height - scroll;
  const isBelow = end + MENU_PX < viewHeight;
  const edge = isBelow
    ? { top: em(Math.max(0, end) + AXIS_PX) }
    : { bottom: em(viewHeight - Math.max(MENU_PX, row.y - scroll)) };
  return { ...side, ...edge };
}
