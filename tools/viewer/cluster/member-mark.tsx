import type { VNode } from 'preact';
import type { NodeLook, NodeTimer } from '../../../framework/pack/cluster-view.ts';
import type { Status } from '../model/states.ts';
import { buttonProps, fitted, styleClass, textWidth, wrapped } from './drawing.ts';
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
  readonly onPick: (target: Element) => void;
}

/** The attributes of an SVG rectangle that follows a node's shape. */
type Outline = Box & { readonly rx: number };

const STATUS_TEXT = { up: undefined, down: 'crashed', paused: 'paused' } as const;

const DETAIL_PX = 12.5;
const MAX_DETAIL_WIDTH = 110;
const CAPTION_PX = 13;
const LINE_HEIGHT = 16;

/**
 * Returns the font size of a node's name, and the extra width on each side that a long name or
 * detail needs.
 */
function shapeOf({ name, isClient, place: { radius }, look }: NodeProps): {
  namePx: number;
  stretch: number;
} {
  const fittingPx = (radius * 1.6) / textWidth(name, 1.1);
  const namePx = Math.max(12.5, Math.min(radius * (isClient ? 0.7 : 0.5), fittingPx));
  const detailWidth = Math.min(
    MAX_DETAIL_WIDTH,
    textWidth((!isClient && look.detail) || '', DETAIL_PX),
  );
  const halfWidth = Math.max(textWidth(name, namePx * 1.1), detailWidth) / 2 + 7;
  return { namePx, stretch: Math.max(0, halfWidth - radius) };
}

/** One node of the diagram: a circle for a server, and a rounded square for a client. */
export function NodeMark(props: NodeProps): VNode {
  const { id, name, isClient, place, look, status, nowMs, ring, onPick } = props;
  const { x, y, radius } = place;
  const { caption, lines } = textsOf(props);
  const detail = isClient ? undefined : look.detail;
  const label = [name, caption, look.detail].filter(Boolean).join(', ');
  const { namePx, stretch } = shapeOf(props);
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
      <rect class="body" {...outline(0)} data-node={id} {...buttonProps(label, onPick)} />
      {look.timer !== undefined && status !== 'down' && (
        <TimerArc timer={look.timer} nowMs={nowMs} outline={outline(5.5)} />
      )}
      <text class="name" y={detail === undefined ? namePx * 0.35 : -1} font-size={namePx}>
        {name}
      </text>
      {detail !== undefined && (
        <text class="detail" y={DETAIL_PX + 3} font-size={DETAIL_PX}>
          {fitted(detail, DETAIL_PX, MAX_DETAIL_WIDTH)}
        </text>
      )}
      {lines.map((line, i) => (
        <text
          key={i}
          class={line.isNote ? `note${ring?.isBad ? ' is-bad' : ''}` : 'caption'}
          x={line.x}
          y={line.y}
        >
          {line.text}
        </text>
      ))}
    </g>
  );
}

/** A line of text. `x` is its centre and `y` its baseline, relative to the centre of a node. */
interface Line extends Point {
  readonly text: string;
  readonly width: number;
  /** True for the text that a lesson attaches to the node, and false for the node's caption. */
  readonly isNote: boolean;
}

/** Breaks a node's caption and the note of its highlight into lines, and positions them. */
function textsOf(props: NodeProps): { caption: string; lines: Line[] } {
  const { isClient, place, look, status, isIsolated, ring, width } = props;
  const { x, y, radius, isCaptionAbove = false, captionWidth = 170 } = place;
  const role = [look.role, isIsolated && 'cut off'].filter(Boolean).join(', ');
  const caption = STATUS_TEXT[status] ?? role;
  const linesOf = (text: string, isNote: boolean): Omit<Line, 'y'>[] => {
    // Notes and the captions of leaders are bold, and therefore wider.
    const fontPx = CAPTION_PX * (isNote || look.tone === 'strong' ? 1.14 : 1);
    return wrapped(text, fontPx, captionWidth, isNote ? 3 : 2).map((line) => {
      const half = textWidth(line, fontPx) / 2;
      const centre = Math.min(Math.max(x, half + 2), width - half - 2);
      return { text: line, isNote, width: 2 * half, x: centre - x };
    });
  };
  const stack = (lines: readonly Omit<Line, 'y'>[], top: number): Line[] =>
    lines.map((line, i) => ({ ...line, y: top + i * LINE_HEIGHT }));
  const [captions, notes] = [linesOf(caption, false), linesOf(ring?.note ?? '', true)];
  const gap = isClient ? 7 : 13;
  const above = (lines: readonly Omit<Line, 'y'>[]): Line[] =>
    stack(lines, -radius - gap - 3 - (lines.length - 1) * LINE_HEIGHT);
  const below = (lines: readonly Omit<Line, 'y'>[]): Line[] => stack(lines, radius + gap + 12);
  if (isClient) return { caption, lines: [...above(notes), ...below(captions)] };
  if (!isCaptionAbove) return { caption, lines: below([...captions, ...notes]) };
  const together = above([...notes, ...captions]);
  const fits = y + (together[0]?.y ?? 0) > 8;
  return { caption, lines: fits ? together : [...above(captions), ...below(notes)] };
}

/**
 * Returns the bounding boxes of a node and of each line of its captions, starting with the node's.
 * `x` and `y` are each box's centre.
 */
export function boxesOf(props: NodeProps): Box[] {
  const { x, y, radius } = props.place;
  const { stretch } = shapeOf(props);
  return [
    { x, y, width: 2 * (radius + stretch) + 12, height: 2 * radius + 12 },
    ...textsOf(props).lines.map((line) => {
      return { x: x + line.x, y: y + line.y - 4, width: line.width + 4, height: LINE_HEIGHT };
    }),
  ];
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
