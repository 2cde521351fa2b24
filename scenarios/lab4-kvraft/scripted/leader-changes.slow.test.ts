/**
 * Tests servers that reply to reads without adding them to the log (Raft §8). One of them is
 * correct, and the others occasionally return a stale value.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { makePlan } from '../../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../../framework/harness/run/node-host.ts';
import { shrink } from '../../../framework/harness/testing/shrink.ts';
import { loadUserCode } from '../../../framework/loader/user-code/node-user-code.ts';
import { userModules } from '../../node-catalogue.ts';
import { type Change, withChanges } from '../../source-changes.ts';
import { failedCheck } from '../../testing/node-changed-example.ts';
import { lab4 } from '../pack.ts';
import { leasedKvServer, leaseRules } from '../bugs/leases.ts';
import { kvLeaderChanges } from './leader-changes.ts';
import type { MakeReplicatedKvServer } from '../../../kvsrv/index.ts';
import type { Peer } from '../../../sim/index.ts';
import { runScenario } from '../../../tools/testing/run/run-scenario.ts';
import { scratchFolder } from '../../../tools/test-support/scratch-folder.ts';

/**
 * A server that skips the log for reads. The leader waits until a follower has replied to a request
 * that was sent after the read arrived. In a cluster of three, that proves that it still leads.
 */
const READ_INDEX = `
import { makeReplicatedKvServer as makeServer } from 'faultlab/kvsrv';
export function makeReplicatedKvServer(env, host) {
  let rsm, confirmedMs = -Infinity, committed = { term: 0, index: 0 };
  const peers = host.peers.map((peer) => ({
    id: peer.id,
    request(method, args, done) {
      const sentMs = env.monotonic();
      peer.request(method, args, (reply) => {
        if (reply?.term === args.term) confirmedMs = Math.max(confirmedMs, sentMs);
        done(reply);
      });
    },
  }));
  const makeRsm = (...args) => (rsm = host.makeRsm(...args));
  const server = makeServer(env, { ...host, peers, makeRsm });
  async function get({ key }) {
    const arrivedMs = env.monotonic();
    const { term, isLeader } = rsm.getState();
    if (!isLeader || committed.term !== term) {
      const submitted = await rsm.submit({ op: 'get', key });
      if (submitted.err !== 'OK') return submitted;
      committed = { term, index: submitted.index };
      return submitted.result;
    }
    while (confirmedMs <= arrivedMs && rsm.getState().term === term) await env.sleep(5);
    if (rsm.getState().term !== term) return { err: 'ErrWrongLeader' };
    return new Promise((done) => rsm.readAt(committed.index, key, done));
  }
  return { getState: () => server.getState(), handlers: { ...server.handlers, get } };
}`;

const folder = scratchFolder('leader-changes-');
let files = 0;

async function failedCheckWith(...changes: Change[]): Promise<string | undefined> {
  const file = join(folder, `server-${files++}.js`);
  writeFileSync(file, withChanges(READ_INDEX, changes));
  return await failedCheck(lab4, 'kvraft/leader-changes', await loadUserCode(file, userModules));
}

test('accepts reads that a majority confirms without a log entry', async () => {
  expect(await failedCheckWith()).toBeUndefined();
});

test.each<[string, Change]>([
  [
    'a lease that is shorter than the election timeout, but does not stop followers from voting',
    ['confirmedMs <= arrivedMs', 'confirmedMs <= arrivedMs - 150'],
  ],
  [
    'a confirmation by a reply to a request that is older than the read',
    ['Math.max(confirmedMs, sentMs)', 'env.monotonic()'],
  ],
  [
    'a new leader that reads before it has committed an entry of its term',
    ['!isLeader || committed.term !== term', '!isLeader'],
  ],
])('finds the stale read of %s', async (_bug, change) => {
  expect(await failedCheckWith(change)).toBe('the history is linearizable');
});

/** Wraps a peer, and sends it at most one vote request per term. */
function askedOnce(peer: Peer): Peer {
  let askedTerm = -1;
  return {
    id: peer.id,
    call: (...args) => peer.call(...args),
    request(method, args, done, options) {
      const { term } = args as { readonly term: number };
      if (method === 'RequestVote' && term === askedTerm) return;
      if (method === 'RequestVote') askedTerm = term;
      peer.request(method, args, done, options);
    },
  };
}

test.each([
  ['forgets', 0, 'violation'],
  ['renews', leaseRules.startPromiseMs, 'pass'],
])(
  'if no candidate repeats a request, judges a voter that %s its promise when it restarts',
  async (_, startPromiseMs, verdict) => {
    const leased = leasedKvServer({ ...leaseRules, startPromiseMs });
    const makeReplicatedKvServer: MakeReplicatedKvServer = (env, host) =>
      leased(env, { ...host, peers: host.peers.map(askedOnce) });
    const verdicts = new Set<string>();
    for (const seed of [1, 2, 3, 4, 5]) {
      const run = await runScenario(kvLeaderChanges, seed, { layers: { makeReplicatedKvServer } });
      verdicts.add(run.result.verdict);
    }

    expect([...verdicts]).toEqual([verdict]);
  },
);

test('a shrunk run loses the rounds before and after the one that a long lease fails', async () => {
  const makeReplicatedKvServer = leasedKvServer({ ...leaseRules, leaseMs: 360 });
  const implementation = { name: 'long lease', evaluate: () => ({ makeReplicatedKvServer }) };
  const options = { host: nodeHost(), implementation, eventBudget: 30_000 };
  const { before, after } = (await shrink(
    kvLeaderChanges,
    makePlan(kvLeaderChanges, '4'),
    options,
  ))!;

  expect(before.scriptedSteps).toBe(14);
  expect(after.scriptedSteps).toBeLessThanOrEqual(2);
  expect(after.scriptedFaults).toBeLessThanOrEqual(14);
});
