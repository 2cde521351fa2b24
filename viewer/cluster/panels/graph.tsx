import type { VNode } from 'preact';
import type { Graph, Tree } from '../../../harness/define/panels.ts';
import { fitted, styleClass, textWidth } from '../drawing.ts';
import type { Box } from '../layout.ts';
import { placeGraph, placeTree, type PlacedGraph, type PlacedVertex } from './graph-layout.ts';
import { Empty, OutlinePanel } from './lists.tsx';
import { markClass, type PanelProps } from './panel-props.ts';

/** The narrowest column of a tree, in px. */
const MIN_COLUMN = 66;
/** The space above and below the vertices, for edges that curve around them. */
const PADDING = 10;

export function GraphPanel(props: PanelProps<Graph>): VNode {
  if (props.content.vertices.length === 0) return <Empty />;
  return <Boxes {...props} content={placeGraph(props.content)} />;
}

export function TreePanel(props: PanelProps<Tree>): VNode {
  const { content, width } = props;
  if (content.shape !== 'branches' || content.items.length === 0)
    return <OutlinePanel {...props} />;
  return (
    <Boxes {...props} content={placeTree(content, Math.max(2, Math.floor(width / MIN_COLUMN)))} />
  );
}

function Boxes({ content, highlights, width, named }: PanelProps<PlacedGraph>): VNode {
  const { vertices, edges } = content;
  const columns = Math.max(...vertices.map(({ column }) => column)) + 1;
  const textsOf = ({ id, label = id, detail = '' }: PlacedVertex): string[] =>
    [label, detail].map(named);
  const widest = Math.max(...vertices.flatMap(textsOf).map((text) => textWidth(text, 12.5)));
  const boxWidth = Math.min(Math.max(44, widest + 16), (width - 20 * (columns - 1)) / columns);
  const height = vertices.some(({ detail }) => detail !== undefined) ? 42 : 30;
  const step = Math.min(boxWidth + 130, (width - boxWidth - 2) / Math.max(1, columns - 1));
  const boxOf = ({ column, row }: PlacedVertex): Box => {
    return { x: 1 + column * step, y: PADDING + row * (height + 14), width: boxWidth, height };
  };
  const boxes = new Map(vertices.map((vertex) => [vertex.id, boxOf(vertex)]));
  const bottom = Math.max(...[...boxes.values()].map(({ y }) => y)) + height;
  const curves = edges.map((edge) => ({
    ...edge,
    ...curve(boxes.get(edge.from)!, boxes.get(edge.to)!),
  }));
  const summary = vertices.map((vertex) => textsOf(vertex).join(' ')).join('; ');
  return (
    <svg width={width} height={bottom + 2 * PADDING} role="img" aria-label={summary}>
      {curves.map(({ line, head, tone }, i) => (
        <g key={i} class={`edge ${styleClass({ tone })}`}>
          <path d={line} />
          <path class="head" d={head} />
        </g>
      ))}
      {vertices.map((vertex) => {
        const box = boxOf(vertex);
        const [label = '', detail = ''] = textsOf(vertex);
        const x = box.x + boxWidth / 2;
        return (
          <g
            key={vertex.id}
            class={`vertex ${styleClass(vertex)}${markClass(highlights, vertex.id)}`}
          >
            <title>{`${label} ${detail}`}</title>
            <rect {...box} rx={7} />
            <text class="middle" x={x} y={box.y + (detail === '' ? height / 2 + 4 : 18)}>
              {fitted(label, 12.5, boxWidth - 4)}
            </text>
            <text class="middle small" x={x} y={box.y + 33}>
              {fitted(detail, 11, boxWidth - 4)}
            </text>
          </g>
        );
      })}
      {curves.map(({ label = '', x, y }, i) => (
        <text key={`label ${i}`} class="middle small halo" x={x} y={y}>
          {named(label)}
        </text>
      ))}
    </svg>
  );
}

/** Returns the path data of an edge and its arrowhead, and the position of its label. */
function curve(from: Box, to: Box): { line: string; head: string; x: number; y: number } {
  const arrow = (x: number, y: number, dx: number): string => `M${x} ${y}l${dx} -4v8Z`;
  const [y1, y2] = [from.y + from.height / 2, to.y + to.height / 2];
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
