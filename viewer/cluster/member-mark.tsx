import type { VNode } from 'preact';
import type { NodeLook, NodeTimer } from '../../harness/define/cluster-view.ts';
import type { Status } from '../model/states.ts';
import { buttonProps, fitted, styleClass, textWidth } from './drawing.ts';
import type { Box, Place, Point } from './layout.ts';

/** A highlight that is drawn as a ring around a node, with an optional text next to it. */
export interface Ring {
  readonly note?: string | undefined;
  /** True if the node takes part in a violation. */
  readonly isBad?: boolean;
}

export interface NodeProps {
  readonly id: string;
  readonly name: string;
  readonly isClient: boolean;
  readonly place: Place;
  readonly look: NodeLook;
  readonly status: Status;
  /** True if a partition separates the node from all other servers. */
  readonly isIsolated: boolean;
  readonly nowMs: number;
  readonly ring: Ring | undefined;
  /** The width of the whole diagram, in px. Captions are kept inside this width. */
  readonly width: number;
  readonly onPick: ((target: Element) => void) | undefined;
}

/** The attributes of an SVG rectangle that follows a node's shape. */
type Outline = Box & { readonly rx: number };

const STATUS_TEXT = { up: undefined, down: 'crashed', paused: 'paused' } as const;

/** One node of the diagram: a circle for a server, and a rounded square for a client. */
export function NodeMark(props: NodeProps): VNode {
  const { id, name, isClient, place, look, status, nowMs, ring, onPick } = props;
  const { x, y, radius } = place;
  const { caption, note } = textsOf(props);
  const detail = isClient ? undefined : look.detail;
  const label = [name, caption.text, look.detail].filter(Boolean).join(', ');
  const fittingPx = (radius * 1.6) / textWidth(name, 1.1);
  const namePx = Math.max(12, Math.min(radius * (isClient ? 0.7 : 0.5), fittingPx));
  // A node with a long name is wider than it is high.
  const stretch = Math.max(0, textWidth(name, namePx * 1.1) / 2 + 7 - radius);
  const detailPx = Math.max(9, Math.min(12.5, (radius * 1.6) / textWidth(detail ?? ' ', 1)));
  const outline = (grow: number): Outline => {
    const r = radius + grow;
    return {
      x: -r - stretch,
      y: -r,
      width: 2 * (r + stretch),
      height: 2 * r,
      rx: isClient ? 10 : r,
    };
  };
  return (
    <g
      class={`member ${styleClass(look)} status-${status}`}
      style={{ transform: `translate(${x}px, ${y}px)` }}
    >
      {ring !== undefined && (
        <rect class={ring.isBad ? 'ring is-bad' : 'ring'} {...outline(isClient ? 5 : 10)} />
      )}
      <rect
        class="body"
        {...outline(0)}
        data-node={id}
        {...(onPick === undefined
          ? { role: 'img', 'aria-label': label }
          : buttonProps(label, onPick))}
      />
      {look.timer !== undefined && status !== 'down' && (
        <TimerArc timer={look.timer} nowMs={nowMs} outline={outline(5.5)} />
      )}
      <text class="name" y={detail === undefined ? namePx * 0.35 : -1} font-size={namePx}>
        {name}
      </text>
      {detail !== undefined && (
        <text class="detail" y={detailPx + 3} font-size={detailPx}>
          {fitted(detail, detailPx, radius * 1.85)}
        </text>
      )}
      <text class="caption" x={caption.x} y={caption.y}>
        {caption.text}
      </text>
      {note !== undefined && (
        <text class={ring?.isBad ? 'note is-bad' : 'note'} x={note.x} y={note.y}>
          {note.text}
        </text>
      )}
    </g>
  );
}

/** A line of text. `x` is its centre and `y` its baseline, relative to the centre of a node. */
interface PlacedText extends Point {
  readonly text: string;
}

/** Positions a node's caption, and the text of its highlight ring if it has such a text. */
function textsOf(props: NodeProps): { caption: PlacedText; note: PlacedText | undefined } {
  const { isClient, place, look, status, isIsolated, ring, width } = props;
  const { x, radius, isCaptionAbove = false, captionWidth = 190 } = place;
  const role = [look.role, isIsolated && 'cut off'].filter(Boolean).join(', ');
  const caption = fitted(STATUS_TEXT[status] ?? role, 13, captionWidth);
  const captionY = isCaptionAbove ? -radius - 18 : radius + (isClient ? 19 : 27);
  const placed = (text: string, y: number): PlacedText => {
    const half = textWidth(text, 14.5) / 2 + 4;
    return { text, x: Math.min(Math.max(x, half), width - half) - x, y };
  };
  const y = isClient ? -radius - 11 : noteY(place, captionY, caption);
  const note = ring?.note === undefined ? undefined : placed(ring.note, y);
  return { caption: placed(caption, captionY), note };
}

/** Returns the bounding boxes of a node and its captions. `x` and `y` are each box's centre. */
export function boxesOf(props: NodeProps): Box[] {
  const { x, y, radius } = props.place;
  const texts = Object.values(textsOf(props)).flatMap((one) => (one?.text ? [one] : []));
  return [
    { x, y, width: 2 * radius + 12, height: 2 * radius + 12 },
    ...texts.map((one) => {
      return { x: x + one.x, y: y + one.y - 4, width: textWidth(one.text, 14.5), height: 14 };
    }),
  ];
}

/**
 * Returns the y coordinate, relative to a node's centre, of the text that a lesson attaches to the
 * node. The text goes beyond the node's caption, or below the node if there is no room above it.
 */
function noteY({ y, radius }: Place, captionY: number, caption: string): number {
  if (caption === '') return captionY;
  if (captionY > 0) return captionY + 17;
  return y + captionY > 30 ? captionY - 17 : radius + 26;
}

interface TimerProps {
  readonly timer: NodeTimer;
  readonly nowMs: number;
  readonly outline: Outline;
}

/** Draws a countdown arc around a node. Its length is the fraction of the timeout that remains. */
function TimerArc({ timer, nowMs, outline }: TimerProps): VNode | null {
  const { label, fromMs, untilMs } = timer;
  const left = Math.min(1, (untilMs - nowMs) / (untilMs - fromMs));
  if (!(left > 0)) return null;
  return (
    <rect class="timer" {...outline} pathLength={1} stroke-dasharray={`${left} 1`}>
      <title>{`${label}: ${Math.round(untilMs - nowMs)} ms left`}</title>
    </rect>
  );
}
