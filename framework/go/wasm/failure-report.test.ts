import { expect, test } from 'vitest';
import { edited, explained, fixedLeader, hasGo, open } from '../testing/node-solutions.ts';

test.skipIf(!hasGo)(
  'a report has the RPCs of a Go Raft, and the send on applyCh that a check has rejected',
  async () => {
    const module = [
      ['s.last++', 's.last += 2'],
      // The handler has run further statements when the simulator gets the message.
      ['CommandIndex: args.Index}', 'CommandIndex: args.Index}\n\ts.last = 0'],
    ].reduce((folder, [from, to]) => edited(folder, 'raft1/raft.go', from!, to!), fixedLeader);
    const report = await explained(await open(module, 'raft/basic-agree'));

    expect(report).toMatch(/s0 +Apply \{index:2 command:1000\} +<- s0/);
    expect(report).toMatch(/> +\d+ \| +s\.applyCh <- /);
  },
);
