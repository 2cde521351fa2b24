import type { TraceRecord } from '../../../sim/index.ts';
import { fold, padded } from '../fold.ts';
import pc from 'picocolors';

/** A layout that turns trace records into lines of text. */
export interface TraceForm {
  header(): string;
  /** Called for every record in order, including hidden ones, before {@link rows}. */
  see(record: TraceRecord): void;
  rows(record: TraceRecord): string[];
}

/** A printed line gets more room than other records, because nothing else shows its text. */
const PRINTED_LINES = 20;

/** Returns the maximum number of lines for a record. */
export function linesFor({ kind }: TraceRecord, usual: number): number {
  return kind === 'log' ? PRINTED_LINES : usual;
}

/** Formats a captioned horizontal rule, for events that belong to no node. */
export function rule(text: string, width: number): string[] {
  const lines = fold(text, width - 4, 3);
  return lines.map((line, i) => {
    const isLast = i === lines.length - 1;
    return pc.yellow(`-- ${isLast ? padded(`${line} `, width - 3, '-') : line}`);
  });
}
