import type { ComponentChildren, VNode } from 'preact';
import { buttonProps, fitted, textWidth } from './drawing.ts';
import type { Arrangement, Box, Point } from './layout.ts';
import { overlapOf, pathOf, spotsAlong, type End, type Path } from './message-path.ts';
import type { DrawnMessage } from './messages.ts';

/** A message that is on screen. */
export interface VisibleMessage {
  readonly message: DrawnMessage;
  readonly label: string;
  /**
   * The fraction of its path that the message has travelled, from 0 to 1. Undefined if a lesson
   * highlights the message, because it is then drawn as a fixed arrow.
   */
  readonly progress: number | undefined;
  /** True if the message is still in flight, but its receiver is down or cut off by now. */
  readonly isDelayed?: boolean;
  /** True if a lesson highlights the message although it has not arrived yet. */
  readonly isInFlight?: boolean;
  /** The sequence number shown on a message that a lesson highlights. The earliest one is 1. */
  readonly order?: number | undefined;
}

interface MarksProps {
  readonly visible: readonly VisibleMessage[];
  readonly arrangement: Arrangement;
  /**
   * The boxes of nodes and captions, which message labels should avoid. `x` and `y` are centres.
   */
  readonly obstacles: readonly Box[];
  /** The boxes among `obstacles` that belong to each node, by node ID. */
  readonly nodeBoxes: ReadonlyMap<string, readonly Box[]>;
  /**
   * True while playback is paused. Only then are labels moved to avoid overlaps, because they would
   * jitter during playback.
   */
  readonly isStill: boolean;
  /**
   * The SVG elements of the nodes. They are drawn over the messages' lines but under their labels.
   */
  readonly children: ComponentChildren;
  readonly named: (text: string) => string;
  readonly onPick: (message: DrawnMessage, target: Element) => void;
}

/** A message with its place on screen. */
interface Mark extends VisibleMessage, Point {
  readonly path: Path;
  /** The text of the label, or `''` if the message is drawn as a dot. */
  readonly text: string;
  readonly width: number;
  readonly isLost: boolean;
}

/** If more messages than this are in flight, only one message of each broadcast has a label. */
const MAX_REPEATED_LABELS = 6;
/** The maximum number of labels on messages in flight. Further messages are drawn as dots. */
const MAX_LABELS = 9;
const FONT_PX = 12.5;
const MAX_LABEL_PX = 300;
const PILL_HEIGHT = 22;
/** The extra width, in px, of a message label that starts with a sequence number. */
const ORDER_PX = 17;
const LINE_SAMPLES = Array.from({ length: 19 }, (_, i) => (i + 1) / 20);
/** The fraction of the distance to the receiver at which a lost message stops. */
const LOST_AT = 0.35;

/** Draws each message as a line between two nodes, with a label or a dot that moves along it. */
export function MessageMarks(props: MarksProps): VNode {
  const marks = placeMarks(props);
  return (
    <>
      {marks
        .filter(({ text }) => text !== '')
        .map((mark) => (
          <g key={mark.message.flight} class={`route ${classOf(mark)}`}>
            <path d={mark.path.line} />
            <path class="head" d={mark.path.head} />
          </g>
        ))}
      {props.children}
      {/* The labels come last, so that no dot covers them. */}
      {marks
        .toSorted((a, b) => Number(a.text !== '') - Number(b.text !== ''))
        .map((mark) => (
          <Label key={`mark ${mark.message.flight}`} {...props} mark={mark} />
        ))}
    </>
  );
}

function classOf({ message: { isReply }, isLost, isDelayed, isInFlight, progress }: Mark): string {
  const classes = [isLost && 'lost', isReply && 'reply', (isDelayed ?? isInFlight) && 'delayed'];
  return [...classes, progress === undefined && 'pinned'].filter(Boolean).join(' ');
}

function Label({ mark, named, onPick }: MarksProps & { readonly mark: Mark }): VNode {
  const { message, label, order, text, width, x, y, isLost } = mark;
  const { from, to, type, n } = message;
  // The accessible name must contain the visible text, which starts with the arrow's number.
  const prefix = order === undefined ? '' : `${order}: `;
  const name = named(`${prefix}${label} from ${from} to ${to}${isLost ? ', lost' : ''}`);
  return (
    <g
      class={`message-mark ${classOf(mark)}`}
      transform={`translate(${x} ${y})`}
      data-message={`${from} ${to} ${type} ${n}`}
      {...buttonProps(name, (target) => onPick(message, target))}
    >
      <title>{name}</title>
      <circle class="target" r={13} />
      {text === '' ? (
        <circle class="spot" r={4.5} />
      ) : (
        <rect x={-width / 2} y={-PILL_HEIGHT / 2} width={width} height={PILL_HEIGHT} rx={11} />
      )}
      {order !== undefined && (
        <g class="order" transform={`translate(${11 - width / 2} 0)`}>
          <circle r={9} />
          <text y={4.3}>{`${order} `}</text>
        </g>
      )}
      <text x={order === undefined ? 0 : ORDER_PX / 2} y={4.5}>
        {text}
      </text>
    </g>
  );
}

/** Chooses which messages get a text label. The others are drawn as dots, to limit clutter. */
function chooseLabelled(visible: readonly VisibleMessage[]): Set<VisibleMessage> {
  const pinned = visible.filter(({ progress }) => progress === undefined);
  if (pinned.length > 0) return new Set(pinned);
  const important = visible.filter(({ message }) => !message.isBackground);
  if (important.length <= MAX_REPEATED_LABELS) return new Set(important);
  const broadcasts = new Map(important.map((one) => [`${one.message.from} ${one.label}`, one]));
  return new Set([...broadcasts.values()].slice(0, MAX_LABELS));
}

/** The area in the middle of a node that holds its name and the line below it, in px. */
const NAME_SIZE = { width: 48, height: 32 };

/**
 * Places the messages. A message in flight becomes a dot while its label would cover another label,
 * or during playback the name of a node.
 */
function placeMarks(props: MarksProps): Mark[] {
  const { visible, arrangement, obstacles, nodeBoxes, isStill, named } = props;
  const endOf = (id: string): End => ({
    ...arrangement.places.get(id)!,
    boxes: nodeBoxes.get(id)!,
  });
  const labelled = chooseLabelled(visible);
  const labels: Box[] = [];
  const names = Array.from(arrangement.places.values(), ({ x, y }) => ({ x, y, ...NAME_SIZE }));
  const paths = visible.map(({ message: { from, to } }, i) =>
    pathOf([endOf(from), endOf(to)], obstacles, arrangement, laneOf(visible, i)),
  );
  // Collect the lines that labels should avoid. A label that covers another message's arrow could
  // be mistaken for the label of that message.
  const lines = paths.map((path, i) =>
    isStill && labelled.has(visible[i]!)
      ? LINE_SAMPLES.map((share) => ({ ...path.at(share), width: 4, height: 4 }))
      : [],
  );
  return visible.map((one, i): Mark => {
    const { message, label, progress, order } = one;
    const path = paths[i]!;
    const isLost = message.fate === 'lost' && (progress ?? 1) >= LOST_AT;
    const travelled = isLost && progress !== undefined ? LOST_AT : (progress ?? 0.5);
    const dot = { ...one, ...path.at(travelled), path, isLost, text: '', width: 10 };
    if (!labelled.has(one)) return dot;
    const prefix = isLost ? '✕ ' : one.isDelayed ? 'delayed: ' : '';
    const text = fitted(prefix + named(label), FONT_PX, MAX_LABEL_PX);
    const width = textWidth(text, FONT_PX) + 18 + (order === undefined ? 0 : ORDER_PX);
    const size = { width, height: PILL_HEIGHT };
    // Stagger the labels along their arrows, so that the labels of a broadcast overlap less.
    const start = progress === undefined ? 0.16 : 0.16 + 0.14 * (message.flight % 2);
    const share = start + (0.84 - start) * travelled;
    const boxes = (isStill ? spotsAlong(path, share, size) : [path.at(share)]).map(({ x, y }) => {
      return { x: Math.min(Math.max(x, width / 2), arrangement.width - width / 2), y, ...size };
    });
    const otherLines = lines.filter((_, k) => k !== i).flat();
    const box = minBy(
      boxes,
      (each, rank) =>
        8 * overlapOf(each, labels) +
        6 * overlapOf(each, obstacles) +
        overlapOf(each, otherLines) +
        4 * rank,
    );
    if (progress !== undefined && overlapOf(box, labels) > width * 4) return dot;
    if (progress !== undefined && !isStill && overlapOf(box, names) > 0) return dot;
    labels.push(box);
    return { ...dot, x: box.x, y: box.y, text, width };
  });
}

/**
 * Returns how far to offset the highlighted arrow `i`, in multiples of the distance between
 * parallel arrows, so that it does not overlap other arrows between the same two nodes.
 */
function laneOf(visible: readonly VisibleMessage[], i: number): number {
  const { message, progress } = visible[i]!;
  if (progress !== undefined) return 0;
  const count = (messages: readonly VisibleMessage[], from: string, to: string): number =>
    messages.filter((other) => other.message.from === from && other.message.to === to).length;
  const hasReverse = count(visible, message.to, message.from) > 0;
  return count(visible.slice(0, i), message.from, message.to) + (hasReverse ? 0.35 : 0);
}

function minBy<T>(items: readonly T[], costOf: (item: T, index: number) => number): T {
  const costs = items.map(costOf);
  return items[costs.indexOf(Math.min(...costs))]!;
}
