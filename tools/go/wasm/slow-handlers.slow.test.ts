import { expect, test } from 'vitest';
import {
  edited,
  explained,
  hasGo,
  open,
  unlockedServer,
  withFiles,
} from '../testing/node-solutions.ts';
import { Trace } from '../../../sim/index.ts';

const WAITS = `package kvsrv

import "time"

func (kv *KVServer) await() {
	go func() { for { time.Sleep(time.Second) } }()
	<-make(chan bool)
}`;

test.skipIf(!hasGo)('a run that does not finish names the line where a handler waits', async () => {
  const put = 'if kv.at(args.Key).Version';
  const waiting = edited(unlockedServer, 'kvsrv1/server.go', put, `kv.await(); ${put}`);
  const target = await open(withFiles(waiting, { 'kvsrv1/await.go': WAITS }), 'kv/reliable-put');
  const report = await target.run({ from: { seed: '1' }, isTraced: true });
  const line = Trace.from(report.trace).records.find(({ text }) =>
    text?.includes('the handler of'),
  )?.text;
  expect(line).toMatch(/at kvsrv1\/await\.go:7: the handler of KVServer\.Put has been waiting/);
  expect(line).toMatch(/ for \d+ s in KVServer\.await \(chan receive\)$/);
  expect(await explained(target)).toMatch(/not returned:\n +at \S*await\.go:7 in KVServer\.await/);
  const untraced = await target.run({ from: { seed: '1' }, isTraced: false });
  expect(untraced.result.digest).toBe(report.result.digest);
});

test.skipIf(!hasGo)('tracing does not move the crash points of a run', async () => {
  const target = await open(unlockedServer, 'kv/reliable-put');
  const job = { from: { seed: '1' }, recordCalls: true };
  const { calls } = await target.run({ ...job, isTraced: false });
  expect(calls).not.toHaveLength(0);
  expect((await target.run({ ...job, isTraced: true })).calls).toEqual(calls);
});
