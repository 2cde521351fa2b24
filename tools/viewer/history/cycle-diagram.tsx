import type { VNode } from 'preact';
import type { PageAnomaly } from '../../../framework/report/page/history-parts.ts';

/** The size of the diagram and of its parts, in SVG units. */
const WIDTH = 300;
const NODE_RADIUS = 24;
const ARROW_LENGTH = 9;
/**
 * The operations of a cycle are drawn on a circle. This is the circumference per operation, in SVG
 * units, including room for the arrow to the next operation.
 */
const ARC_PER_NODE = 105;
const MIN_RADIUS = 58;
/**
 * The longest cycle that is drawn. A longer one is listed as text, because it would be illegible.
 */
const MAX_NODES = 12;

/**
 * Draws a dependency cycle as operations on a circle, with a labelled arrow for each dependency.
 */
export function CycleDiagram({ anomaly }: { readonly anomaly: PageAnomaly }): VNode | null {
  const { cycle, operations, kind } = anomaly;
  if (cycle.length > MAX_NODES) return null;
  const radius = Math.max(MIN_RADIUS, (cycle.length * ARC_PER_NODE) / (2 * Math.PI));
  const height = 2 * (radius + NODE_RADIUS + 4);
  const width = Math.max(WIDTH, 2 * radius + 150);
  const step = (2 * Math.PI) / cycle.length;
  /** Returns the point at an angle, measured clockwise from the left. */
  const pointAt = (angle: number, distance = radius): [x: number, y: number] => [
    width / 2 - distance * Math.cos(angle),
    height / 2 - distance * Math.sin(angle),
  ];
  const gap = (NODE_RADIUS + 3) / radius;
  const lines = cycle.map(({ from }) => operations[from]?.line).join(', ');
  return (
    <svg
      class="cycle"
      viewBox={`0 0 ${width} ${height}`}
      role="img"
      aria-label={`${kind}: a cycle of the lines ${lines}`}
    >
      {cycle.map((edge, place) => {
        const [start, tip] = [place * step + gap, (place + 1) * step - gap];
        const base = tip - ARROW_LENGTH / radius;
        const head = [pointAt(tip), pointAt(base, radius - 5), pointAt(base, radius + 5)];
        const arc = ['M', pointAt(start), 'A', radius, radius, 0, 0, 1, pointAt(base)];
        const middle = (place + 0.5) * step;
        const [labelX, labelY] = pointAt(middle, radius + 13);
        const side = Math.round(Math.cos(middle) * 1.2);
        const [x, y] = pointAt(place * step);
        return (
          <g key={place}>
            <g class={`dependency-${edge.kind}`}>
              <title>{edge.reason}</title>
              <path d={arc.flat().join(' ')} />
              <polygon points={head.join(' ')} />
              <text
                x={labelX}
                y={labelY}
                text-anchor={side === 0 ? 'middle' : side > 0 ? 'end' : 'start'}
              >
                {edge.kind}
              </text>
            </g>
            <g class="cycle-operation">
              <title>{operations[edge.from]?.text}</title>
              <circle cx={x} cy={y} r={NODE_RADIUS} />
              <text x={x} y={y - 7} class="cycle-caption">
                line
              </text>
              <text x={x} y={y + 6}>
                {operations[edge.from]?.line}
              </text>
            </g>
          </g>
        );
      })}
    </svg>
  );
}
