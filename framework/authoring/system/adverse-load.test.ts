import { expect, test } from 'vitest';
import { type Env, Streams } from '../../../sim/index.ts';
import { runScenario } from '../../../tools/testing/index.ts';
import type { Intent } from '../../definitions/define/plan.ts';
import { defineScenario, type DrawStream } from '../../definitions/define/scenario.ts';
import { bankWorkload } from '../workload/bank-workload.ts';
import { causalWorkload } from '../workload/causal-workload.ts';
import { fileWorkload } from '../workload/file-workload.ts';
import { stringWorkload } from '../workload/string-workload.ts';
import type { ClientLoad, Workload } from '../workload/workload.ts';
import { withAdverseLoad } from './adverse-load.ts';

const targets = { roles: [], clients: ['c0', 'c1'], timeoutsMs: [50], recoveryMs: 0, fromMs: 0 };

function adverseIntentsOf(workload: Workload<ClientLoad, never>): Intent[] {
  const streams = new Streams('1');
  const stream: DrawStream = (name) => streams.stream(name);
  const load = { clients: 2, keys: 2, operations: 40, thinkMs: 0 };
  const drawn = { clients: workload.drawClients(stream, load) };
  return withAdverseLoad(stream, workload, targets, drawn).clients!.flatMap((one) => one.intents);
}

/** Returns the number of operations that write the same as an earlier one. */
function repeatsIn(intents: readonly Intent[], ...fields: string[]): number {
  const writes = intents.filter((intent) => fields.every((field) => field in intent));
  const texts = writes.map((intent) => JSON.stringify(fields.map((field) => intent[field])));
  return texts.length - new Set(texts).size;
}

test('strings, files and accounts get the same write repeatedly', () => {
  const transfers = adverseIntentsOf(bankWorkload()).filter(({ op }) => op === 'transfer');

  expect(repeatsIn(adverseIntentsOf(stringWorkload()), 'key', 'value')).toBeGreaterThan(10);
  expect(repeatsIn(adverseIntentsOf(fileWorkload()), 'path', 'value')).toBeGreaterThan(10);
  expect(repeatsIn(transfers, 'steps')).toBeGreaterThan(10);
});

test('a causal store gets a value again only under another key', () => {
  const intents = adverseIntentsOf(causalWorkload({ sites: () => [{ name: 'a', region: 'us' }] }));

  expect(repeatsIn(intents, 'value')).toBeGreaterThan(5);
  expect(repeatsIn(intents, 'key', 'value')).toBe(0);
});

test('a request arrives right after a restart', async () => {
  const crash = { id: 'crash', kind: 'crash', node: 's0', atMs: 100, untilMs: 200 } as const;
  const arrivalsMs: number[] = [];
  const serve = (env: Env): void =>
    env.receive({ ping: () => void (env.incarnation > 1 && arrivalsMs.push(env.monotonic())) });
  const scenario = defineScenario({
    name: 'test/restart',
    description: 'a client sends requests while its server restarts',
    plan: (stream) =>
      withAdverseLoad(stream, {}, { ...targets, clients: ['c0'] }, { faults: [crash] }),
    setup(t) {
      t.addNode('s0', serve);
      t.addClient('c0', async (env) => {
        for (let i = 0; i < 10; i++) {
          await env.sleep(30);
          env.send('s0', 'ping', {});
        }
      });
    },
    run: (t) => t.clientsDone(),
  });

  await runScenario(scenario, 1, { repeat: false });

  expect(arrivalsMs[0]).toBeCloseTo(200.001, 3);
});
