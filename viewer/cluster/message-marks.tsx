import type { ComponentChildren, VNode } from 'preact';
import { buttonProps, fitted, textWidth } from './drawing.ts';
import type { Arrangement, Box, Place, Point } from './layout.ts';
import type { DrawnMessage } from './messages.ts';

/** A message that is on screen. */
export interface VisibleMessage {
  readonly message: DrawnMessage;
  readonly label: string;
  /** The share of its time on screen that has passed. Undefined for a highlighted arrow. */
  readonly progress: number | undefined;
}

interface MarksProps {
  readonly visible: readonly VisibleMessage[];
  readonly arrangement: Arrangement;
  /** If true, labels move aside so that they do not overlap. During playback they would jitter. */
  readonly isStill: boolean;
  /** The nodes, which are drawn above the lines and below the labels. */
  readonly children: ComponentChildren;
  readonly named: (text: string) => string;
  readonly onPick: ((message: DrawnMessage, target: Element) => void) | undefined;
}

/** With more messages on screen, they are drawn as dots without labels. */
const MAX_LABELS = 16;
const FONT_PX = 12;
const PILL_HEIGHT = 22;
/** A lost message stops at this share of its way. */
const LOST_AT = 0.5;

/** The messages of the diagram: a line along the link, and a label or a dot that moves on it. */
export function MessageMarks(props: MarksProps): VNode {
  const { visible, arrangement, isStill, named, onPick, children } = props;
  const { places } = arrangement;
  const hasRoom = visible.filter(({ message }) => !message.isBackground).length <= MAX_LABELS;
  const taken: Box[] = [...places.values()].map(({ x, y, radius }) => {
    return { x, y, width: 2 * radius, height: 2 * radius };
  });
  const marks = visible.map(({ message, label, progress }) => {
    const path = pathOf(places.get(message.from)!, places.get(message.to)!, places);
    const isLost = message.fate === 'lost' && (progress ?? 1) >= LOST_AT * 0.7;
    const isDot = progress !== undefined && (message.isBackground || !hasRoom);
    const text = isDot ? '' : fitted(`${isLost ? '✕ ' : ''}${named(label)}`, FONT_PX, 190);
    const width = isDot ? 10 : textWidth(text, FONT_PX) + 18;
    const travelled = isLost ? LOST_AT * 0.7 : (progress ?? 0.5);
    // The labels of a broadcast start at different distances, so that they overlap less.
    const start = 0.16 + 0.14 * (message.flight % 2);
    const share = isDot ? travelled : start + (0.84 - start) * travelled;
    const size = { width, height: PILL_HEIGHT };
    const at = isStill && !isDot ? freeSpot(path, share, size, taken) : path.at(share);
    const x = Math.min(Math.max(at.x, width / 2), arrangement.width - width / 2);
    const kind = `${isLost ? ' lost' : ''}${message.isReply ? ' reply' : ''}`;
    const className = `color-${message.hue}${kind}${progress === undefined ? ' pinned' : ''}`;
    return { message, label, path, text, width, x, y: at.y, isLost, className };
  });
  return (
    <>
      {marks.map(({ message, path, text, className }) =>
        text === '' ? null : (
          <g key={message.flight} class={`route ${className}`}>
            <path d={path.line} />
            <path class="head" d={path.head} />
          </g>
        ),
      )}
      {children}
      {marks.map(({ message, label, text, width, x, y, isLost, className }) => {
        const { from, to, type, n } = message;
        const name = named(`${label} from ${from} to ${to}${isLost ? ', lost' : ''}`);
        return (
          <g
            key={`mark ${message.flight}`}
            class={`message-mark ${className}`}
            transform={`translate(${x} ${y})`}
            data-message={`${from} ${to} ${type} ${n}`}
            {...(onPick && buttonProps(name, (target) => onPick(message, target)))}
          >
            <title>{name}</title>
            <circle class="target" r={13} />
            {text === '' ? (
              <circle class="spot" r={4.5} />
            ) : (
              <rect
                x={-width / 2}
                y={-PILL_HEIGHT / 2}
                width={width}
                height={PILL_HEIGHT}
                rx={11}
              />
            )}
            <text y={4}>{text}</text>
          </g>
        );
      })}
    </>
  );
}

interface Path {
  /** SVG path data for the line and for its arrowhead. */
  readonly line: string;
  readonly head: string;
  at(share: number): Point;
}

/**
 * Returns a curve between the edges of two nodes. It bends to its right, so that the two directions
 * of a link are separate, and it bends further if another node is in the way.
 */
function pathOf(from: Place, to: Place, places: Arrangement['places']): Path {
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
  const [dx, dy] = [(to.x - from.x) / length, (to.y - from.y) / length];
  const isBlocked = [...places.values()].some(({ x, y, radius }) => {
    const along = (x - from.x) * dx + (y - from.y) * dy;
    const across = Math.abs((x - from.x) * dy - (y - from.y) * dx);
    return along > from.radius && along < length - to.radius && across < radius * 0.8;
  });
  const bend = isBlocked ? 130 : 26;
  const control = { x: (from.x + to.x) / 2 - dy * bend, y: (from.y + to.y) / 2 + dx * bend };
  const [start, end] = [toward(from, control, from.radius + 3), toward(to, control, to.radius + 8)];
  const back = toward(end, control, 9);
  const [wingX, wingY] = [(end.y - back.y) * 0.45, (back.x - end.x) * 0.45];
  const wings = `${back.x + wingX} ${back.y + wingY} ${back.x - wingX} ${back.y - wingY}`;
  return {
    line: `M${start.x} ${start.y}Q${control.x} ${control.y} ${back.x} ${back.y}`,
    head: `M${end.x} ${end.y} ${wings}Z`,
    at(t) {
      const blend = (axis: 'x' | 'y'): number =>
        (1 - t) * (1 - t) * start[axis] + 2 * t * (1 - t) * control[axis] + t * t * end[axis];
      return { x: blend('x'), y: blend('y') };
    },
  };
}

/** Returns the point at a distance from `from`, in the direction of `to`. */
export function toward(from: Point, to: Point, distance: number): Point {
  const share = distance / (Math.hypot(to.x - from.x, to.y - from.y) || 1);
  return { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share };
}

/** Finds the point near `share` at which a label overlaps the least, and adds it to `taken`. */
function freeSpot(path: Path, share: number, size: Omit<Box, 'x' | 'y'>, taken: Box[]): Point {
  const overlap = ({ x, y }: Point): number =>
    taken.reduce((sum, other) => {
      const across = (size.width + other.width) / 2 + 2 - Math.abs(x - other.x);
      const down = (size.height + other.height) / 2 + 2 - Math.abs(y - other.y);
      return sum + Math.max(0, across) * Math.max(0, down);
    }, 0);
  const shares = [0, 1, -1, 2, -2, 3, -3, 4, -4, 5, -5, 6, -6].map((i) => share + i * 0.08);
  const onPath = shares.filter((t) => t > 0.08 && t < 0.92).map((t) => path.at(t));
  const { x, y } = path.at(0.5);
  const aside = [1, -1, 2, -2].map((i) => ({ x, y: y + i * (size.height + 3) }));
  const best = [...onPath, ...aside].reduce((a, b) => (overlap(b) < overlap(a) ? b : a));
  taken.push({ ...best, ...size });
  return best;
}
