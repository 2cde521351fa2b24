import pc from 'picocolors';
import type { TraceRecord } from '../../../sim/index.ts';
import { Gutter } from './gutter.ts';
import type { Messages } from '../../explain/trace/messages.ts';
import { clean, cut, fold, padded } from '../fold.ts';
import { linesFor, rule, type TraceForm } from './trace-form.ts';
import { wordsOf } from '../../explain/trace/words.ts';
import { paintOf } from './record-colours.ts';
import { NodeStatuses } from '../trace/statuses.ts';

/** The minimum width of a node's column in characters, including its vertical line and gaps. */
const MIN_COLUMN = 18;
/** Maximum width of a column. */
const MAX_COLUMN = 60;

/** The characters of a column that hold no text: the node's vertical line, a space, and the gap. */
const FRAME = 3;

/** Maximum number of lines per record. */
const MAX_LINES = 4;

/** The character that draws a node's vertical line (its lifeline), by the node's status. */
const LIFELINES = { up: '|', down: 'x', paused: '=' };

/** The wide trace layout, with one column and one lifeline per node. */
export class ColumnForm implements TraceForm {
  private readonly gutter: Gutter;
  private readonly messages: Messages | undefined;
  private readonly columnWidth: number;
  private readonly lifelines: Map<string, string>;
  private readonly statuses = new NodeStatuses();
  /** The event of the previous row. Its number and time are not repeated. */
  private event = -1;
  private timeUs = 0;

  /** @param nodes the nodes that get a column */
  constructor(
    records: Iterable<TraceRecord>,
    nodes: readonly string[],
    width: number,
    messages?: Messages,
  ) {
    this.gutter = new Gutter(records);
    this.messages = messages;
    this.lifelines = new Map(nodes.map((id) => [id, '|']));
    const room = Math.floor((width - this.gutter.width) / Math.max(1, nodes.length));
    this.columnWidth = Math.min(MAX_COLUMN, room);
  }

  /** True if there is room for one column per node. */
  get fits(): boolean {
    return this.lifelines.size > 0 && this.columnWidth >= MIN_COLUMN;
  }

  header(): string {
    this.event = -1;
    const names = [...this.lifelines.keys()].map((id) =>
      padded(`  ${cut(clean(id), this.columnWidth - FRAME)}`, this.columnWidth),
    );
    return pc.dim(this.gutter.header) + pc.bold(names.join('').trimEnd());
  }

  /** Updates the lifelines. It must also be called for records that are not shown. */
  see({ node, kind }: TraceRecord): void {
    if (node === undefined || !this.lifelines.has(node)) return;
    const status = this.statuses.apply(node, kind);
    if (status !== undefined) this.lifelines.set(node, LIFELINES[status]);
  }

  rows(record: TraceRecord): string[] {
    const { columnWidth, messages } = this;
    const words = wordsOf(record, messages);
    if (record.node === undefined || !this.lifelines.has(record.node)) {
      const width = columnWidth * this.lifelines.size;
      return rule(words, width).map((line) => this.left(record) + line);
    }
    const paint = paintOf(record, messages);
    return fold(words, columnWidth - FRAME, linesFor(record, MAX_LINES)).map(
      (line) => this.left(record) + this.row(record.node, line, paint),
    );
  }

  private row(node: string | undefined, text: string, paint: (text: string) => string): string {
    const cells = [...this.lifelines].map(([id, lifeline]) => {
      const cell = id === node ? paint(padded(text, this.columnWidth - FRAME)) : '';
      const filler = id === node ? '' : ' '.repeat(this.columnWidth - FRAME);
      return `${pc.dim(lifeline)} ${cell}${filler} `;
    });
    return cells.join('').trimEnd();
  }

  private left(record: TraceRecord): string {
    if (record.event === this.event && record.timeUs === this.timeUs) return this.gutter.blank;
    [this.event, this.timeUs] = [record.event, record.timeUs];
    return this.gutter.of(record);
  }
}
