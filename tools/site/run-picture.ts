/** Draws the first messages of a real run as a small space-time diagram, for the gallery. */
import { html, type Markup } from '../../framework/report/page/document.ts';

/** A message between two nodes. Times are counted in message delays, so that all arrows slant. */
export interface Hop {
  readonly from: string;
  readonly to: string;
  /** The type of the message. A reply has the type of its request. */
  readonly type: string;
  readonly isReply: boolean;
  readonly sent: number;
  readonly arrived: number;
}

/** The content of a picture. */
export interface RunSketch {
  /** The nodes from top to bottom. */
  readonly nodes: readonly { readonly id: string; readonly name: string }[];
  readonly hops: readonly Hop[];
}

const SIZE = { width: 340, height: 160 };
const MARGIN = { x: 14, y: 18 };
/** The maximum distance between two nodes' lines, in px. */
const MAX_LANE_PX = 50;
/** The estimated width of a character of a node's name, in px. */
const CHAR_PX = 6.4;
const HUES = ['blue', 'vermilion', 'green', 'purple', 'yellow', 'sky'];

/** Renders one horizontal line per node and one arrow per message. Time runs from left to right. */
export function runPicture({ nodes, hops }: RunSketch): Markup {
  const { width, height } = SIZE;
  const left = MARGIN.x + 6 + CHAR_PX * Math.max(...nodes.map(({ name }) => name.length));
  const gap = Math.min(MAX_LANE_PX, (height - 2 * MARGIN.y) / (nodes.length - 1));
  const end = Math.max(...hops.map(({ arrived }) => arrived));
  const xOf = (time: number): number =>
    Math.round(left + 6 + (time / end) * (width - MARGIN.x - left - 12));
  const yOf = (node: string): number =>
    Math.round(
      height / 2 + (nodes.findIndex(({ id }) => id === node) - (nodes.length - 1) / 2) * gap,
    );
  const types = [...new Set(hops.map(({ type }) => type))];
  const lanes = nodes.map(
    ({ id, name }) =>
      html`<path class="lane" d="M${Math.round(left)} ${yOf(id)}H${width - MARGIN.x}" />
        <text x="${Math.round(left - 6)}" y="${yOf(id) + 4}">${name}</text>`,
  );
  const arrows = hops.map(({ from, to, type, isReply, sent, arrived }) => {
    const hue = HUES[types.indexOf(type) % HUES.length];
    const [x, y] = [xOf(arrived), yOf(to)];
    return html`<g class="${isReply ? 'hop reply' : 'hop'}" style="color:var(--hue-${hue})">
      <path d="M${xOf(sent)} ${yOf(from)}L${x} ${y}" />
      <circle cx="${x}" cy="${y}" r="2.2" />
    </g>`;
  });
  return html`<svg class="run-picture" viewBox="0 0 ${width} ${height}" aria-hidden="true">
    ${lanes} ${arrows}
  </svg>`;
}
