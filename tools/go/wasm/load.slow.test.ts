import path from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { watchRaft } from '../../../scenarios/lab3-raft/node-go-watch.ts';
import { fixedLeader, hasGo } from '../testing/node-solutions.ts';
import { loadGo } from './node-load.ts';

test.skipIf(!hasGo).each([
  ['.', 'raft1/raft.go'],
  ['..', 'fixed-leader/raft1/raft.go'],
  ['raftapi', '../raft1/raft.go'],
])('from the folder "%s" of a module, a stack names the file %s', async (folder, file) => {
  const code = await loadGo(fixedLeader, watchRaft);
  const cwd = vi.spyOn(process, 'cwd').mockReturnValue(path.join(fixedLeader, folder));
  onTestFinished(() => cwd.mockRestore());
  expect(code.mapStack('at 6.5840/raft1.Make (6.5840/raft1/raft.go:3)')).toBe(
    `at 6.5840/raft1.Make (${file}:3)`,
  );
});
