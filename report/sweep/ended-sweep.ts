import type { SweepHeader } from '../../harness/files/sweep-file.ts';
import type { Distribution } from './distribution.ts';
import type { SweepSummary } from './summary.ts';

/** A finished sweep, as reporters receive it. */
export interface EndedSweep {
  readonly header: SweepHeader;
  readonly summary: SweepSummary;
  /** The distribution of each activity counter over the seeds. */
  readonly distributions: ReadonlyMap<string, Distribution>;
  /** The folder in which the smallest failure of each kind was saved, by seed. */
  readonly folders: ReadonlyMap<string, string>;
}
