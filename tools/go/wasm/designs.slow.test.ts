/** Runs variants of the solution in FAULTLAB_GO_SOLUTIONS that have other designs. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import { edited, hasGo, open, run, solutions, withFiles } from '../testing/node-solutions.ts';

describe.skipIf(solutions === undefined || !hasGo)('other designs', () => {
  const right = path.join(solutions ?? '', 'right');

  test('a Raft that commits only with its heartbeat passes on the lan profile', async () => {
    const end = '\n\treturn rf.last(), rf.term, true';
    const slow = edited(right, 'raft1/raft.go', `rf.replicate()${end}`, end);
    for (const scenario of ['shardkv/lost-reply', 'shardkv/late-requests']) {
      expect(await run(slow, scenario)).toMatchObject({ verdict: 'pass' });
    }
  });

  test("lab 5 stores its configurations on the student's own server", async () => {
    const start = 'func MakeKVServer() *KVServer {';
    const module = edited(right, 'kvsrv1/server.go', start, `${start} panic("my own store");`);
    expect((await run(module, 'shardkv/join-basic')).reason).toContain('my own store');
  });

  test('that server, which has no disk, is not crashed', async () => {
    const overrides = { params: { store: 'single', clients: 2, chaosMs: 1000 } };
    expect(await run(right, 'shardkv/chaos-3', overrides)).toMatchObject({ verdict: 'pass' });
  });

  test("lab 5 uses the student's number of shards", async () => {
    const module = edited(right, 'shardkv1/shardcfg/shardcfg.go', 'NShards  = 12', 'NShards = 7');
    expect(await run(module, 'shardkv/join-basic')).toMatchObject({ verdict: 'pass' });
  });

  test('a bug that a trial run finds is reported, and leaves the checks on', async () => {
    const module = edited(right, 'raft1/raft.go', '\trf.restore()\n', '\n');
    const remarks = (await open(module, 'raft/persist-1')).info.remarks!.join();
    expect(remarks).toMatch(/has found a bug: the check "State Machine Safety" failed/);
    expect(remarks).not.toContain('are not checked');
  });

  test('a Raft without persistence and snapshots gets no alarm, and keeps its checks', async () => {
    const source = readFileSync(path.join(right, 'raft1/raft.go'), 'utf8')
      .replaceAll(/(\) (?:Snapshot|persist|restore)\(.*\{\n)[^]*?\n\}/g, '$1}')
      .replaceAll(/\t"(bytes|.*labgob)"\n/g, '');
    const module = withFiles(right, { 'raft1/raft.go': source });
    const { remarks } = (await open(module, 'raft/basic-agree')).info;
    expect(remarks!.join()).not.toMatch(/bug|not checked/);
    const params = { snapshotEvery: 5, chaosMs: 500 };
    const { verdict, unchecked } = await run(module, 'raft/network-chaos', { params });
    expect([verdict, String(unchecked)]).toEqual(['pass', expect.not.stringMatching(/log/i)]);
  });

  test('a renamed labrpc is unsupported', async () => {
    const files = readdirSync(right, { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.go'))
      .map((file) => [file, readFileSync(path.join(right, file), 'utf8')] as const)
      .map((texts) => texts.map((text) => text.replaceAll('labrpc', 'simrpc')));
    const module = withFiles(right, Object.fromEntries(files) as Record<string, string>);
    await expect(run(module, 'raft/failovers')).rejects.toThrow("renamed the course's labrpc");
  });
});
