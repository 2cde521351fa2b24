import { bugsOfFiles } from '../../../framework/pack/bug-file.ts';
import type { Bug } from '../../../framework/pack/define-pack.ts';
import { ctrlerBugs } from './ctrlers.ts';
import { groupBugs } from './groups.ts';

/** The known bugs of lab 5. Each was seen in a real solution or is missed by the course's tests. */
export const bugs: readonly Bug[] = bugsOfFiles('scenarios/lab5-shardkv/bugs', {
  groups: groupBugs,
  ctrlers: ctrlerBugs,
});
