import { expect, test } from 'vitest';
import type { Tester } from '../../framework/authoring/index.ts';
import { Trace } from '../../sim/index.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { testFake } from '../testing/fakes.ts';
import { testSystem } from '../testing/system-tests.ts';
import { EMPTY_ROOT, hashChildren, type Sct, type TreeHead } from './contract.ts';
import { type CtLayers, ctLayers } from './reference.ts';
import { PROOFS_CHECK } from './scenarios.ts';
import { certificateTransparency } from './system.ts';
import * as lazy from './testing/lazy.ts';
import * as noGossip from './testing/no-gossip.ts';
import { makeCaller } from './workload.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';

testSystem(certificateTransparency);
testFake(certificateTransparency, 'ct/split', noGossip);
testFake(certificateTransparency, 'ct/growth', lazy);

const quiet = certificateTransparency.scenarios.find(({ name }) => name === 'ct/quiet')!;

test('auditors that check no proofs fail an essential check', async () => {
  const audits = certificateTransparency.scenarios.find(({ name }) => name === 'ct/audits')!;
  const { result } = await runScenario(audits, 1, {
    layers: { makeCtBrowser: lazy.makeCtBrowser, makeCtMonitor: lazy.makeCtMonitor },
  });

  expect(result.check).toBe(PROOFS_CHECK);
});

test('a hash that has moved its boundary or is not hexadecimal gives another parent', () => {
  const parent = hashChildren(EMPTY_ROOT, EMPTY_ROOT);

  expect(hashChildren(EMPTY_ROOT + EMPTY_ROOT, '')).not.toBe(parent);
  expect(hashChildren(`${EMPTY_ROOT}x`, EMPTY_ROOT)).not.toBe(parent);
});

test('an auditor rejects badly signed gossip, and the trace gives the reason', async () => {
  const makeCtBrowser: CtLayers['makeCtBrowser'] = (env, config, rules) => {
    const unsigned = { by: 'log', content: {}, signature: -1 };
    env.send('monitor', 'gossip', { heads: [unsigned], scts: [unsigned] });
    return ctLayers.makeCtBrowser(env, config, rules);
  };
  const trace = new Trace();
  const { result } = await runScenario(quiet, 1, { layers: { makeCtBrowser }, trace });
  const records = JSON.stringify(trace.records);

  expect(result.verdict).toBe('pass');
  expect(records).toContain('rejected a tree head from b0: the log did not sign it');
  expect(records).toContain('rejected an SCT from b0: the log did not sign it');
});

test('a resubmitted certificate gets the same SCT, even after a restart', async () => {
  const scts: Sct[] = [];
  const run = async (t: Tester<unknown, object>): Promise<void> => {
    for (const id of ['first', 'again', 'restarted']) {
      if (id === 'restarted') {
        t.world.crash('log');
        t.world.restart('log');
      }
      t.addClient(id, async (env) => {
        const certificate = { name: 'example.org', key: 'owner', serial: 'repeated' };
        scts.push(await makeCaller(env)<Sct>('log', 'add', certificate));
      });
      await t.clientsDone();
    }
  };
  await runScenario({ ...quiet, run }, 1);

  expect(scts).toEqual([scts[0], scts[0], scts[0]]);
});

test('a browser that does not wait for the merge delay fails the scenario', async () => {
  const makeCtBrowser: CtLayers['makeCtBrowser'] = (env, config, rules) =>
    ctLayers.makeCtBrowser(env, { ...config, mergeMs: config.mergeMs / 2 }, rules);
  const { result } = await runScenario(quiet, 1, { layers: { makeCtBrowser } });

  expect(result.reason).toContain('accused the log, which has not lied');
});

/** Asks for a head 100 ms after adding a third certificate to a log whose disk takes 200 ms. */
async function headDuringSlowWrite(mergeMs: number) {
  let sct: Sct | undefined;
  let head: TreeHead | undefined;
  const run = async (t: Tester<unknown, object>): Promise<void> => {
    await t.clientsDone();
    t.world.begin({ id: 'slow', kind: 'disk-slow', node: 'log', extraMs: [200, 200] });
    t.addClient('issuer', async (env) => {
      sct = await makeCaller(env)<Sct>('log', 'add', {
        name: 'a.org',
        key: 'owner',
        serial: 'slow',
      });
    });
    t.addClient('reader', async (env) => {
      await env.sleep(100);
      head = await makeCaller(env)<TreeHead>('log', 'getHead', {});
    });
    await t.clientsDone();
  };
  const { result } = await runScenario({ ...quiet, run }, 1, { params: { mergeMs } });
  return { verdict: result.verdict, head: head!.content, promisedMs: sct!.content.timeMs };
}

test('a slow disk does not make the log sign a head that lacks an overdue entry', async () => {
  const { head, promisedMs } = await headDuringSlowWrite(60);

  expect(head).toMatchObject({ size: 2, timeMs: promisedMs + 60 });
});

test('a very slow disk makes the log withhold its head instead of backdating it', async () => {
  expect(await headDuringSlowWrite(10)).toMatchObject({ verdict: 'pass', head: { size: 3 } });
});

test('a small drift does not turn off the check on postdated certificates', async () => {
  const postdate = certificateTransparency.scenarios.find(({ name }) => name === 'ct/postdate')!;
  const faults = [{ id: 'drift', kind: 'clock', node: 'b0', driftPpm: 10, atMs: 0 } as const];

  const { result } = await runScenario(postdate, makePlan(postdate, '1', { faults }));

  expect(result.verdict).toBe('pass');
});
