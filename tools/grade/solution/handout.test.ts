import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageFile } from '../../../framework/common/node-package-file.ts';
import { hintOn } from '../grading.ts';
import { labPacks } from '../../../scenarios/labs.ts';
import { handoutFor } from './handout.ts';

/** Like a student's project, this folder has the handouts in `handouts/`. */
const project = packageFile('docs');

test.each([
  ['4B', 'at most one leader is elected per term', 'lab3-raft.md#3a-leader-election'],
  ['4B', 'uncaught error', 'lab4-kvraft.md#4b-keyvalue-service'],
  ['5A', 'no change is lost', 'lab5-shardkv.md#5a-moving-shards'],
])('a failure in %s of "%s" points to %s', (part, check, section) => {
  const hint = hintOn(labPacks, Number(part[0]), check);
  expect(handoutFor(project, part, hint)).toBe(join(project, 'handouts', section));
});

test('a solution without handouts gets no pointer', () => {
  expect(handoutFor(packageFile('examples/raft-async.ts'), '3A')).toBeUndefined();
});
