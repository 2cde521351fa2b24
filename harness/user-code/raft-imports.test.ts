import { transformSync } from 'esbuild';
import { expect, test } from 'vitest';
import { raftImportsIn } from './raft-imports.ts';

test.each([
  [`import { serveMachine as run } from 'faultlab/systems'; run();`, ['serveMachine']],
  [`import * as raft from 'faultlab/raft'; raft.makeRaft();`, ['makeRaft']],
  [`import { retryUntilReply } from 'faultlab/systems'; retryUntilReply(own.serveMachine);`, []],
])('%s uses %j', (source, names) => {
  expect(raftImportsIn(transformSync(source, { format: 'cjs' }).code)).toEqual(names);
});
