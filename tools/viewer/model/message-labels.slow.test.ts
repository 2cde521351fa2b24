import { expect, test } from 'vitest';
import { Registry } from '../../../framework/pack/registry.ts';
import { Fixture } from '../../../framework/loader/load/node-fixture.ts';
import { PageFile } from '../../../framework/report/page/page-file.ts';
import { runPage } from '../../../framework/report/page/run-page.ts';
import { packs } from '../../../scenarios/catalogue.ts';
import { RunData } from './run-data.ts';

const registry = new Registry(packs);

test.each([
  ['mapreduce/chaos-shared', /^map \d+ done$/],
  ['kv/chaos', /^put k\d, version \d+$/],
  ['raft/chaos-3', /^vote, term \d+\?$/],
  ['kvraft/basic', /^index \d+$/],
  ['shardkv/join-basic', /^freeze shard \d+$/],
  ['chain/chaos', /^update \d+: \S/],
  ['paxos/chaos', /^promise$/],
  ['2pc/chaos', /^can you commit\?$/],
  ['2pc/blocked', /^refused$/],
  ['spanner/chaos', /^prepared at [\d.]+ ms$/],
  ['zookeeper/chaos', /^reply, zxid \d+$/],
])('every message of %s can be labelled', async (scenario, expected) => {
  const fixture = await Fixture.open(registry, { scenario, overrides: {} }, {});
  const report = await fixture.run({ from: { seed: '1' }, isTraced: true, recordsViews: true });
  const page = runPage(report, registry.viewsOf(scenario));
  const data = new RunData(new PageFile(page));
  expect(data.about.remarks).toEqual([]);
  const labels = new Set<string>();
  for (let i = 0; i < data.length; i++) if (data.kindAt(i) === 'send') labels.add(data.labelOf(i));
  expect([...labels].some((text) => expected.test(text))).toBe(true);
});
