import pc from 'picocolors';
import type { TraceRecord } from '../../../sim/index.ts';

/** The event number of a line that is from a log, and belongs to no trace. */
export const NO_EVENT = -2;

/** The left margin of a trace line, with the event number and the time in ms. */
export class Gutter {
  private readonly numberWidth: number;
  private readonly timeWidth: number;

  /** Sizes the margin to fit all of these records. */
  constructor(records: Iterable<TraceRecord>) {
    let [event, timeUs] = [0, 0];
    let hasEvents = true;
    for (const record of records) {
      hasEvents &&= record.event !== NO_EVENT;
      event = Math.max(event, record.event);
      timeUs = Math.max(timeUs, record.timeUs);
    }
    this.numberWidth = hasEvents ? Math.max('event'.length, String(event).length) : 0;
    this.timeWidth = Math.max(8, milliseconds(timeUs).length);
  }

  get width(): number {
    return this.numberWidth + this.timeWidth + 3;
  }

  get header(): string {
    return `${this.numberCell('event')} ${'ms'.padStart(this.timeWidth)}  `;
  }

  get blank(): string {
    return ' '.repeat(this.width);
  }

  of({ event, timeUs }: Pick<TraceRecord, 'event' | 'timeUs'>): string {
    const number = pc.dim(this.numberCell(String(event)));
    return `${number} ${milliseconds(timeUs).padStart(this.timeWidth)}  `;
  }

  private numberCell(text: string): string {
    return this.numberWidth === 0 ? '' : text.padStart(this.numberWidth);
  }
}

/** Formats µs as ms with three decimals, such as `1234.567`. */
export function milliseconds(us: number): string {
  return (us / 1000).toFixed(3);
}
