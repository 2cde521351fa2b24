import { bugsOfFiles } from '../../../framework/pack/bug-file.ts';
import type { KnownBug } from '../../../framework/definitions/define/known-bug.ts';
import { disks } from './disks.ts';
import { elections } from './elections.ts';
import { messages } from './messages.ts';
import { persistence } from './persistence.ts';
import { replication } from './replication.ts';
import { snapshots } from './snapshots.ts';

/** The known bugs of lab 3. Each was seen in a real solution or is missed by the course's tests. */
export const lab3Bugs: readonly KnownBug[] = bugsOfFiles('scenarios/lab3-raft/bugs', {
  elections,
  replication,
  messages,
  persistence,
  snapshots,
  disks,
}).map((entry) => ({ lab: 3, ...entry }));
