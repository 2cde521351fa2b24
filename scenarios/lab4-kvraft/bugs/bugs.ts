import { bugsOfFiles } from '../../../framework/pack/bug-file.ts';
import type { Bug } from '../../../framework/pack/define-pack.ts';
import { clerks } from './clerks.ts';
import { edits } from './edits.ts';
import { leases } from './leases.ts';
import { machines } from './machines.ts';
import { replies } from './replies.ts';

/** The known bugs of lab 4. Each was seen in a real solution or is missed by the course's tests. */
export const bugs: readonly Bug[] = bugsOfFiles('scenarios/lab4-kvraft/bugs', {
  replies,
  machines,
  clerks,
  edits,
  leases,
});
