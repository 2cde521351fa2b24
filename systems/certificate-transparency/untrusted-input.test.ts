/** Tests the auditors with a scripted log, and the honest log with malformed requests. */
import { expect, test } from 'vitest';
import type { Env } from '../../sim/index.ts';
import { Signatures } from '../parts/signatures.ts';
import { runFor } from '../testing/run-for.ts';
import { Monitor } from './auditor.ts';
import { type Certificate, leafOf } from './contract.ts';
import { Log } from './log.ts';
import { ctRules } from './rules.ts';

const certificate: Certificate = { name: 'example.org', key: 'key', serial: '1' };
const leaf = leafOf(certificate);
const sign = new Signatures().signer('log');

/** Runs a monitor next to a log, and returns its accusations and the serials that it reports. */
async function monitorLog(
  startLog: (env: Env) => void,
  act: (env: Env, monitor: Monitor) => unknown = () => {},
): Promise<string[]> {
  const reports: string[] = [];
  await runFor(300, (t) => {
    t.addNode('log', startLog);
    t.addNode('peer', (env) => env.receive({ gossip() {} }));
    t.addNode('monitor', async (env) => {
      const config = {
        log: 'log',
        peers: ['peer'],
        mergeMs: 20,
        gossipMs: 20,
        maxSkewMs: 50,
        verifySct: () => true,
        verifyHead: () => true,
        accuse: () => reports.push('accusation'),
        notifyOwner: ({ serial }: Certificate) => reports.push(serial),
      };
      await act(env, new Monitor(env, config, ctRules));
    });
  });
  return reports;
}

function startHonestLog(env: Env): void {
  void new Log(env, { sign, mergeMs: 20 }, ctRules);
}

/** Returns a log that signs the root `leaf` for `size` entries, and returns `pages` in turn. */
function scriptedLog(size: number, pages: Certificate[][]): (env: Env) => void {
  return (env) =>
    env.serve({
      getHead: () => sign('head', { size, root: leaf, timeMs: env.monotonic() }),
      getEntries: () => pages.shift(),
    });
}

// Adding the merge delay to the time "40" would give "4020", and so postpone the audit.
test.each([{ leaf, timeMs: '40' }, null])('a signed SCT of %j is rejected', async (content) => {
  let isAccepted: boolean | undefined;
  await monitorLog(startHonestLog, (_, monitor) => {
    isAccepted = monitor.accept(certificate, sign('sct', content as never));
  });

  expect(isAccepted).toBe(false);
});

test('a monitor fetches entries again if they did not match the root', async () => {
  const log = scriptedLog(1, [[{ ...certificate, serial: 'false' }], [certificate]]);

  expect(await monitorLog(log)).toEqual(['accusation', '1']);
});

test('a monitor checks the root of an empty tree', async () => {
  expect(await monitorLog(scriptedLog(0, []))).toEqual(['accusation']);
});

test.each([
  ['add', { ...certificate, serial: 5 }],
  ['getConsistency', { oldSize: 0.5, size: 1 }],
  ['getInclusion', { leaf, size: 0.5 }],
  ['getEntries', null],
])('a malformed %s does not keep a monitor from reading the log', async (method, request) => {
  const reports = await monitorLog(startHonestLog, async (env) => {
    await env.call('log', 'add', certificate);
    await env.call('log', method, request);
    await env.call('log', 'add', { ...certificate, serial: '2' });
  });

  expect(reports).toEqual(['1', '2']);
});
