import type { TraceRecord } from '../../sim/index.ts';

/** A layout that turns trace records into lines of text. */
export interface TraceForm {
  header(): string;
  /** Called for every record in order, including hidden ones, before {@link rows}. */
  see(record: TraceRecord): void;
  rows(record: TraceRecord): string[];
}
