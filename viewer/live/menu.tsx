import type { VNode } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { MessageOverride } from '../../sim/index.ts';
import { useStore, useValues } from '../app/hooks.ts';
import { AXIS_PX } from '../canvas/time-axis.ts';
import type { Session } from '../play/session.ts';
import { clockText } from '../time/clock-text.ts';
import { lengthText } from '../time/ticks.ts';
import { toX } from '../time/time-window.ts';
import type { Aim, AimedMessage } from './aim.ts';
import {
  editable,
  NODE_FAULTS,
  withMessage,
  withNodeFault,
  withoutFault,
  type NodeFaultKind,
} from './edits.ts';
import { em } from '../canvas/scale.ts';

/** The delays that the menu offers for a message, in µs. */
const DELAYS_US = [10_000, 100_000, 1_000_000];

/** How long an injected node fault lasts, in ms. It is capped at a quarter of the run's length. */
const FAULT_MS = 1000;

/** The approximate height of the menu, in px. */
const MENU_PX = 74;

/** The menu of faults for the node, message or fault that the user clicked in the timeline. */
export function Menu({ session }: { readonly session: Session }): VNode | null {
  const { aim, isMenuFocused } = useStore(session.store, 'aim', 'isMenuFocused');
  const { app } = session.player;
  useValues(app.store, () => [app.state.window, app.state.scroll, app.rows]);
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
  if (aim === undefined || place === undefined) return null;
  return (
    <div ref={menu} class="menu" role="group" aria-label="Inject a fault" style={place}>
      {aim.fault !== undefined && <FaultActions session={session} fault={aim.fault} />}
      {aim.message !== undefined && <MessageActions session={session} message={aim.message} />}
      {aim.node !== undefined && (
        <p>
          <b>{app.named(aim.node)}</b> <span class="dim">{clockText(aim.us)}</span>
          {NODE_FAULTS.map((kind) => (
            <button key={kind} type="button" onClick={() => addNodeFault(session, kind, aim)}>
              {kind[0]!.toUpperCase() + kind.slice(1)}
            </button>
          ))}
        </p>
      )}
    </div>
  );
}

function addNodeFault(session: Session, kind: NodeFaultKind, { node = '', us }: Aim): void {
  const { app } = session.player;
  const atMs = Math.round(us) / 1000;
  const untilMs = atMs + Math.min(FAULT_MS, Math.ceil(app.model.data.endUs / 4000));
  const spec = withNodeFault(session.state.spec, { kind, node, atMs, untilMs });
  void session.change(spec).then(() => {
    // If the fault ends outside the visible time range, adjust the range to show its effects.
    if (app.state.window.untilUs < untilMs * 1000)
      app.setWindow({ ...app.state.window, untilUs: untilMs * 1000 });
  });
}

function FaultActions({
  session,
  fault,
}: {
  readonly session: Session;
  readonly fault: string;
}): VNode {
  const { spec, id } = editable(session.state.spec, session.state.faults, fault);
  return (
    <p>
      <span class="dim">Drag the fault or its ends to move it.</span>
      <button type="button" onClick={() => void session.change(withoutFault(spec, id))}>
        Remove
      </button>
    </p>
  );
}

interface MessageProps {
  readonly session: Session;
  readonly message: AimedMessage;
}

function MessageActions({ session, message: { tookUs, ...message } }: MessageProps): VNode {
  const setFate = (fate: MessageOverride['fate']): void => {
    void session.change(withMessage(session.state.spec, { ...message, fate }));
  };
  return (
    <p>
      <b>{message.type}</b>{' '}
      <span class="dim">{session.player.named(message.link.replace('>', ' → '))}</span>
      <button type="button" onClick={() => setFate('drop')}>
        Drop
      </button>
      <button type="button" onClick={() => setFate('duplicate')}>
        Duplicate
      </button>
      {DELAYS_US.map((us) => (
        <button
          key={us}
          type="button"
          title={`Delay the message by ${lengthText(us)}`}
          onClick={() => setFate({ delayUs: Math.round(tookUs) + us })}
        >
          +{us >= 1_000_000 ? `${us / 1_000_000} s` : `${us / 1000} ms`}
        </button>
      ))}
    </p>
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
  const side = x > 0.5 ? { right: `${(1 - x) * 100}%` } : { left: `${x * 100}%` };
  const row = app.rows.find(({ kind, title }) =>
    node === undefined ? kind === 'faults' : kind === 'lane' && title === node,
  );
  if (row === undefined) return undefined;
  const end = row.y + row.height - scroll;
  const isBelow = end + MENU_PX < viewHeight;
  const edge = isBelow
    ? { top: em(Math.max(0, end) + AXIS_PX) }
    : { bottom: em(viewHeight - (row.y - scroll)) };
  return { ...side, ...edge };
}
