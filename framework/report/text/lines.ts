import pc from 'picocolors';
import type { TraceRecord } from '../../../sim/index.ts';
import { Gutter } from './gutter.ts';
import type { Messages } from '../../explain/trace/messages.ts';
import { clean, cut, fold, padded, widthOf } from '../fold.ts';
import { linesFor, rule, type TraceForm } from './trace-form.ts';
import { wordsOf } from '../../explain/trace/words.ts';
import { paintOf } from './record-colours.ts';

/** Maximum width of the column of node names. */
const MAX_NAME = 16;

/** Maximum number of lines per record. */
const MAX_LINES = 3;

/** The narrow trace layout, in which each line starts with its node's name. */
export class LineForm implements TraceForm {
  private readonly gutter: Gutter;
  private readonly width: number;
  private readonly messages: Messages | undefined;
  private readonly nameWidth: number;

  constructor(records: Iterable<TraceRecord>, width: number, messages?: Messages) {
    let nameWidth = 'node'.length;
    for (const record of records) nameWidth = Math.max(nameWidth, widthOf(formatNode(record)));
    this.nameWidth = Math.min(MAX_NAME, nameWidth);
    this.gutter = new Gutter(records);
    this.width = width;
    this.messages = messages;
  }

  header(): string {
    return pc.dim(`${this.gutter.header}${padded('node', this.nameWidth)}  what`);
  }

  see(): void {}

  rows(record: TraceRecord): string[] {
    const { gutter, width, nameWidth, messages } = this;
    const words = wordsOf(record, messages);
    if (record.node === undefined) {
      return rule(words, width - gutter.width).map((line, i) => this.left(record, i) + line);
    }
    const paint = paintOf(record, messages);
    const lines = fold(words, width - gutter.width - nameWidth - 2, linesFor(record, MAX_LINES));
    return lines.map((line, i) => {
      const name = i === 0 ? cut(formatNode(record), nameWidth) : '';
      return `${this.left(record, i)}${padded(name, nameWidth)}  ${paint(line)}`;
    });
  }

  /** Formats a dimmed comment line that belongs to no single event. */
  remark(text: string): string[] {
    return fold(text, this.width - this.gutter.width).map((line) =>
      pc.dim(`${this.gutter.blank}${line}`),
    );
  }

  /** Formats a horizontal rule with a caption, such as for an active fault. */
  rule(text: string): string[] {
    const { blank, width } = this.gutter;
    return rule(text, this.width - width).map((line) => blank + line);
  }

  private left(record: TraceRecord, line: number): string {
    return line === 0 ? this.gutter.of(record) : this.gutter.blank;
  }
}

/** Returns a node's name and incarnation, such as `server#3`. */
function formatNode({ node, incarnation }: TraceRecord): string {
  if (node === undefined) return '';
  return clean(incarnation === undefined ? node : `${node}#${incarnation}`);
}
