import type { TraceRecord } from '../../sim/index.ts';
import { fold, padded } from './fold.ts';
import pc from 'picocolors';

/** A layout that turns trace records into lines of text. */
export interface TraceForm {
  header(): string;
  /** Called for every record in order, including hidden ones, before {@link rows}. */
  see(record: TraceRecord): void;
  rows(record: TraceRecord): string[];
}

/** Formats a captioned horizontal rule, for events that belong to no node. */
export function rule(text: string, width: number): string[] {
  const lines = fold(text, width - 4, 3);
  return lines.map((line, i) => {
    const isLast = i === lines.length - 1;
    return pc.yellow(`-- ${isLast ? padded(`${line} `, width - 3, '-') : line}`);
  });
}
