import type { VNode } from 'preact';
import type { Graph, Tree } from '../../../../framework/pack/panels.ts';
import { fitted, styleClass, textWidth } from '../drawing.ts';
import type { Box } from '../layout.ts';
import { placeGraph, placeTree, type PlacedGraph, type PlacedVertex } from './graph-layout.ts';
import { Empty, OutlinePanel } from './lists.tsx';
import { markClass, type PanelProps } from './panel-props.ts';

/** The minimum width of one level of a tree that is drawn from left to right, in px. */
const MIN_COLUMN = 80;
/** The maximum number of levels that are shown if a tree is drawn from top to bottom. */
const MAX_LEVELS = 11;
/** The space around the vertices, for edges that curve around them. */
const PADDING = 12;
/** The minimum gap between two levels of a graph, in px. Edges blur together in a smaller gap. */
const MIN_GAP = 30;
/** A graph can be drawn from top to bottom if no level has more vertices than this. */
const MAX_ACROSS = 4;

export function GraphPanel(props: PanelProps<Graph>): VNode {
  if (props.content.vertices.length === 0) return <Empty />;
  return <Boxes {...props} content={placeGraph(props.content)} />;
}

export function TreePanel(props: PanelProps<Tree>): VNode {
  const { content, width, highlights } = props;
  if (content.shape !== 'branches' || content.items.length === 0)
    return <OutlinePanel {...props} />;
  const marked = highlights.flatMap(({ ids = [] }) => ids);
  const deep = placeTree(content, MAX_LEVELS, marked);
  const columns = Math.max(2, Math.floor(width / MIN_COLUMN));
  const isNarrow = deep.vertices.every(({ row }) => row < MAX_ACROSS);
  return <Boxes {...props} content={isNarrow ? deep : placeTree(content, columns, marked)} />;
}

/**
 * The layout of a graph. In the box of a vertex, `x` is the direction from one level to the next,
 * and `y` is the position within a level.
 */
interface Geometry {
  /** True if the levels run from top to bottom, so that `x` and `y` are swapped on screen. */
  readonly isVertical: boolean;
  /** True if each vertex shows its label and its detail text on one line instead of two. */
  readonly isOneLine: boolean;
  boxOf(vertex: PlacedVertex): Box;
}

/** Lays a graph out from left to right, or from top to bottom if that would be too wide. */
function geometryOf(
  vertices: readonly PlacedVertex[],
  width: number,
  named: (text: string) => string,
): Geometry {
  const columns = Math.max(...vertices.map(({ column }) => column)) + 1;
  const rows = Math.max(...vertices.map(({ row }) => row)) + 1;
  const widthOf = (texts: readonly string[]): number =>
    Math.max(44, ...texts.map((text) => textWidth(named(text), 12.5) + 16));
  const natural = widthOf(vertices.flatMap(({ id, label = id, detail = '' }) => [label, detail]));
  const hasDetail = vertices.some(({ detail }) => detail !== undefined);
  if (rows <= MAX_ACROSS && columns * (natural + MIN_GAP) - MIN_GAP > width) {
    const isOneLine = !hasDetail || columns > 6;
    const joined = widthOf(
      vertices.map(({ id, label = id, detail = '' }) => `${label}: ${detail}`),
    );
    const across = Math.min((isOneLine ? joined : natural) + 12, width / rows - 14);
    const step = Math.min(across + 50, (width - across - PADDING) / Math.max(1, rows - 1));
    const [along, gap] = isOneLine ? [26, 19] : [38, 29];
    const left = (width - across - step * (rows - 1)) / 2;
    const boxOf = ({ column, row }: PlacedVertex): Box => {
      return { x: 2 + column * (along + gap), y: left + row * step, width: along, height: across };
    };
    return { isVertical: true, isOneLine, boxOf };
  }
  const boxWidth = Math.min(natural, (width - 20 * (columns - 1)) / columns);
  const height = hasDetail ? 42 : 30;
  const step = Math.min(boxWidth + 130, (width - boxWidth - 2) / Math.max(1, columns - 1));
  const rowStep = height + (rows > 5 ? 12 : 24);
  const boxOf = ({ column, row }: PlacedVertex): Box => {
    return { x: 1 + column * step, y: PADDING + row * rowStep, width: boxWidth, height };
  };
  return { isVertical: false, isOneLine: !hasDetail, boxOf };
}

function Boxes({ content, highlights, width, named }: PanelProps<PlacedGraph>): VNode {
  const { vertices, edges } = content;
  const geometry = geometryOf(vertices, width, named);
  const { isVertical, isOneLine } = geometry;
  const onScreen = (box: Box): Box =>
    isVertical ? { x: box.y, y: box.x, width: box.height, height: box.width } : box;
  const textsOf = ({ id, label = id, detail = '' }: PlacedVertex): string[] =>
    (isOneLine && detail !== '' ? [`${label}: ${detail}`] : [label, detail]).map(named);
  const boxes = new Map(vertices.map((vertex) => [vertex.id, geometry.boxOf(vertex)]));
  const all = [...boxes.values()];
  const bottom = Math.max(...all.map(onScreen).map(({ y, height }) => y + height));
  const curves = edges.map((edge) => ({
    ...edge,
    ...curve(boxes.get(edge.from)!, boxes.get(edge.to)!, all),
  }));
  const isAbridged = vertices.some((vertex) =>
    textsOf(vertex).some(
      (text) => textWidth(text, 12.5) > onScreen(boxes.get(vertex.id)!).width - 4,
    ),
  );
  const summary = vertices.map((vertex) => textsOf(vertex).join(' ')).join('; ');
  return (
    <svg
      width={width}
      height={bottom + PADDING}
      role="img"
      aria-label={summary}
      data-abridged={isAbridged}
    >
      <g transform={isVertical ? 'matrix(0 1 1 0 0 0)' : undefined}>
        {curves.map(({ line, head, tone }, i) => (
          <g key={i} class={`edge ${styleClass({ tone })}`}>
            <path d={line} />
            <path class="head" d={head} />
          </g>
        ))}
      </g>
      {vertices.map((vertex) => {
        const box = onScreen(boxes.get(vertex.id)!);
        const [label = '', detail = ''] = textsOf(vertex);
        const x = box.x + box.width / 2;
        return (
          <g
            key={vertex.id}
            class={`vertex ${styleClass(vertex)}${markClass(highlights, vertex.id)}`}
          >
            <title>{`${label} ${detail}`}</title>
            <rect {...box} rx={7} />
            <text class="middle" x={x} y={box.y + (detail === '' ? box.height / 2 + 4 : 17)}>
              {fitted(label, 12.5, box.width - 4)}
            </text>
            <text class="middle small" x={x} y={box.y + 32}>
              {fitted(detail, 12, box.width - 4)}
            </text>
          </g>
        );
      })}
      {curves.map(({ label = '', x, y }, i) => (
        <text
          key={`label ${i}`}
          class={isVertical ? 'small halo' : 'middle small halo'}
          {...(isVertical ? { x: y + 14, y: x + 7 } : { x, y })}
        >
          {named(label)}
        </text>
      ))}
    </svg>
  );
}

/** Returns the path data of an edge and its arrowhead, and the position of its label. */
function curve(
  from: Box,
  to: Box,
  all: readonly Box[],
): { line: string; head: string; x: number; y: number } {
  const arrow = (x: number, y: number, dx: number): string => `M${x} ${y}l${dx} -4v8Z`;
  const [y1, y2] = [from.y + from.height / 2, to.y + to.height / 2];
  if (y1 === y2 && all.some(({ x, y }) => y === from.y && x > from.x && x < to.x)) {
    // Another vertex lies between the edge's two ends, so route the edge around that vertex.
    const [x1, x2, y] = [from.x + from.width / 2, to.x + to.width / 2, from.y - 12];
    const line = `M${x1} ${from.y}Q${x1} ${y} ${x1 + 12} ${y}H${x2 - 8}Q${x2} ${y} ${x2} ${y + 6}`;
    return { line, head: `M${x2} ${to.y}l-4 -7h8Z`, x: (x1 + x2) / 2, y };
  }
  if (to.x > from.x) {
    const [x1, x2] = [from.x + from.width, to.x - 7];
    const x = (x1 + x2) / 2;
    const line = `M${x1} ${y1}C${x} ${y1} ${x} ${y2} ${x2} ${y2}`;
    return { line, head: arrow(to.x, y2, -7), x, y: (y1 + y2) / 2 - 5 };
  }
  if (to.x === from.x) {
    const x = from.x + from.width;
    const line = `M${x} ${y1}C${x + 30} ${y1} ${x + 30} ${y2 + 6} ${x + 7} ${y2 + 6}`;
    return { line, head: arrow(x, y2 + 6, 7), x: x + 26, y: (y1 + y2) / 2 };
  }
  // An edge that points backwards passes below the vertices.
  const [x1, x2] = [from.x + from.width / 2, to.x + to.width / 2];
  const [start, end] = [from.y + from.height, to.y + to.height];
  const y = Math.max(start, end) + 24;
  const line = `M${x1} ${start}C${x1} ${y} ${x2} ${y} ${x2} ${end + 6}`;
  return { line, head: `M${x2} ${end}l-4 7h8Z`, x: (x1 + x2) / 2, y: y - 6 };
}
