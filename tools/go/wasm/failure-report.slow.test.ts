import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { parseExperiment } from '../../../framework/harness/experiment/settings.ts';
import {
  edited,
  explained,
  fixedLeader,
  hasGo,
  open,
  run,
  solutions,
  withFiles,
} from '../testing/node-solutions.ts';

test.skipIf(!hasGo)(
  'a report has the RPCs of a Go Raft, and the send on applyCh that a check has rejected',
  async () => {
    const module = [
      ['s.last++', 's.last += 2'],
      // The handler has run further statements when the simulator gets the message.
      ['CommandIndex: args.Index}', 'CommandIndex: args.Index}\n\ts.last = 0'],
    ].reduce((folder, [from, to]) => edited(folder, 'raft1/raft.go', from!, to!), fixedLeader);
    const report = await explained(await open(module, 'raft/basic-agree'));

    expect(report).toMatch(/s0 +receives Apply \{index:2 command:1000\} from s0/);
    expect(report).toMatch(/> +\d+ \| +s\.applyCh <- /);
  },
);

test.skipIf(!hasGo || solutions === undefined)(
  'a report marks the write to a log that has another name',
  async () => {
    const right = path.join(solutions!, 'right');
    const source = readFileSync(path.join(right, 'raft1/raft.go'), 'utf8')
      .replace(' && rf.at(args.Index).Term == args.IndexTerm', '')
      .replaceAll(/(?<=rf\.)log\b|\blog(?= +\[\]Entry|: make)/g, 'records');
    const module = withFiles(right, { 'raft1/raft.go': source });
    const target = await open(module, 'raft/snapshot-shapes');

    expect(await explained(target)).toMatch(
      /: changed \w+[^>]*(-> [^>]*)*> +\d+ \| +rf\.records = /,
    );
  },
);

test.skipIf(!hasGo || solutions === undefined)(
  'a stall is diagnosed from the decoded RPCs, with the code of both servers',
  async () => {
    const right = path.join(solutions!, 'right');
    const module = [
      ['if args.PrevIndex > rf.last() {', 'if args.PrevIndex > 0 {'],
      ['+1)\n\treturn true', '+1)\n\treturn false'],
    ].reduce((folder, [from, to]) => edited(folder, 'raft1/raft.go', from!, to!), right);
    const report = await explained(await open(module, 'raft/basic-agree'));

    expect(report).toMatch(/has rejected \d+ AppendEntries from leader/);
    expect(report).toMatch(
      /nextIndex after the rejection[^]*AppendEntries.*produced the rejection/,
    );
  },
);

test.skipIf(!hasGo)('lab 1 rejects what needs a disk for each worker', async () => {
  const module = path.join(import.meta.dirname, '../testing/one-worker');
  const experiment = parseExperiment({ diskError: 'w0=20%' }, '--');

  await expect(run(module, 'mapreduce/chaos', { experiment })).rejects.toThrow('use --crash w0');
  await expect(
    run(module, 'mapreduce/chaos', { params: { intermediate: 'local' } }),
  ).rejects.toThrow('need a shared disk');
});
