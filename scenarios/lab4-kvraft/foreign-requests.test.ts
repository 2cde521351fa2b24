import { expect, test } from 'vitest';
import { z } from 'zod';
import type { MakeReplicatedKvServer, ReplicatedKvLayers } from '../../kvsrv/index.ts';
import { Trace } from '../../sim/index.ts';
import { defineScenario } from '../../framework/definitions/define/scenario.ts';
import { wordsOf } from '../../framework/explain/trace/words.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';
import { addClerk, addKvServers, replicatedKvLayers } from './cluster.ts';

/**
 * A vote request with a high term and a long log. If it came from another Raft server, the receiver
 * would adopt the term and grant the vote.
 */
const tempting = { term: 99, candidateId: 1, lastLogIndex: 99, lastLogTerm: 99 };

interface Outcome {
  readonly verdict: string;
  /** The replies that the client received, both to its Raft RPC and to its key/value requests. */
  readonly said: readonly unknown[];
  /** The trace records of messages that had no handler. */
  readonly noted: readonly string[];
}

/** Runs a client that writes a key, sends a vote request to a server, and reads the key back. */
async function outcomeOf(layers: ReplicatedKvLayers): Promise<Outcome> {
  const said: unknown[] = [];
  const scenario = defineScenario({
    name: 'test/strangers',
    description: 'a client talks to the Raft of a server',
    params: z.object({}),
    layers: replicatedKvLayers,
    setup(t) {
      const { ids } = addKvServers(t, { servers: 3, maxRaftState: -1 });
      t.addClient('x', async (env) => {
        const clerk = addClerk(t, env, ids);
        await clerk.put('k', 'v', 0);
        said.push(await env.call('s0', 'RequestVote', tempting));
        said.push(await clerk.get('k'));
      });
    },
    run: (t) => t.clientsDone(),
  });
  const trace = new Trace();
  const { result } = await runScenario(scenario, 1, { layers, trace });
  const noted = trace.records.filter(({ kind }) => kind === 'unknown');
  const { verdict } = result;
  return { verdict, said, noted: noted.map((record) => `${record.node}: ${wordsOf(record)}`) };
}

const READ = expect.objectContaining({ value: 'v' }) as unknown;

test('a client can call the service, but not the Raft handlers of a server', async () => {
  const outcome = await outcomeOf(replicatedKvLayers);

  expect(outcome).toEqual({
    verdict: 'pass',
    said: [undefined, READ],
    noted: ['s0: <? x RequestVote #0 UNKNOWN'],
  });
});

test('a service may forward Raft requests without passing on their sender', async () => {
  const { makeReplicatedKvServer: make } = replicatedKvLayers;
  const forgetful: MakeReplicatedKvServer = (...args) => {
    const { handlers, getState } = make(...args);
    const { get, put, ...ofRaft } = handlers;
    const handedOn = Object.entries(ofRaft).map(
      ([method, handler]) => [method, (request: never) => handler(request)] as const,
    );
    return { handlers: { get, put, ...Object.fromEntries(handedOn) }, getState };
  };
  const makeReplicatedKvServer = Object.assign(forgetful, { isSynchronous: true });
  const { verdict, said } = await outcomeOf({ ...replicatedKvLayers, makeReplicatedKvServer });

  expect(verdict).toBe('pass');
  expect(said[1]).toEqual(READ);
});
