import { expect, test } from 'vitest';
import type { RawRecord } from './raw-trace.ts';
import { withGroupNames } from './server-names.ts';
import { TraceBuilder } from './trace-builder.ts';

function group(firstOwner: number, servers: readonly string[]): RawRecord[] {
  return servers.flatMap((server, i): RawRecord[] => {
    const common = { ns: 0, owner: firstOwner + i };
    const peers = servers.flatMap((peer): RawRecord[] => [
      { ...common, kind: 'end', name: server + peer, value: peer },
      { ...common, kind: 'peer', end: server + peer },
    ]);
    return [...peers, { ...common, kind: 'start', server }];
  });
}

test('servers with random names are named after their Raft group', () => {
  const records = withGroupNames([
    ...group(1, ['ctlr-zzz', 'ctlr-aaa']),
    ...group(3, ['server-100-0']),
    ...group(4, ['ctlr-bbb']),
  ]);
  const nodes = new TraceBuilder(records).servers.map(({ node }) => node);
  expect(nodes).toEqual(['ctlr.s0', 'ctlr.s1', 'g100.s0', 'ctlr2.s0']);
});
