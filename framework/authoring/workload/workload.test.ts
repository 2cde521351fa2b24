import { expect, test } from 'vitest';
import { z } from 'zod';
import { registerModel } from '../../../porcupine-ts/index.ts';
import { Streams } from '../../../sim/index.ts';
import { runScenario } from '../../../tools/testing/index.ts';
import { drawChaos, drawWorld } from '../../definitions/define/chaos.ts';
import { finishAfterHealing, phaseFields } from '../../definitions/define/phases.ts';
import { defineScenario, type Scenario } from '../../definitions/define/scenario.ts';
import { linearizable } from '../../definitions/judge/linearizable.ts';
import { drawClients } from '../../definitions/define/clients.ts';
import { drawKeyed, keyedIntent, runKeyed } from './keyed.ts';

const OPS = ['read', 'write'] as const;

interface Write {
  readonly key: string;
  readonly value: string;
}

/** Registers on one server, which persists each write either before or after it replies. */
function registers(isSavedFirst: boolean): Scenario {
  return defineScenario({
    name: 'registers',
    description: 'reads and writes of registers on a server that crashes',
    params: z.object(phaseFields),
    checks: [linearizable(registerModel)],
    plan: (stream, phases) => ({
      ...drawWorld(stream, { profiles: ['lan', 'lab-unreliable'] }),
      faults: drawChaos(stream, phases, {
        servers: ['server'],
        kinds: { pause: 2, isolate: 2, delay: 2 },
        aimed: [
          {
            name: 'crash',
            node: 'server',
            counts: [3, 8],
            kinds: ['crash', 'crash-point'],
            lastingMs: [10, 100],
          },
        ],
      }),
      clients: drawClients(stream, 3, (random) =>
        drawKeyed(random, OPS, { operations: 40, keys: 2, thinkMs: 40 }),
      ),
    }),
    setup(t) {
      t.addNode('server', (env) => {
        const saved = env.disk.read('writes');
        const writes = saved === undefined ? [] : (JSON.parse(String(saved)) as Write[]);
        const save = (): void => env.disk.save('writes', JSON.stringify(writes));
        env.serve({
          read: ({ key }: Write) => ({
            value: writes.findLast((write) => write.key === key)?.value ?? null,
          }),
          write({ key, value }: Write) {
            // Values are unique, so this write is a retry whose reply was lost.
            if (writes.some((write) => write.value === value)) return {};
            writes.push({ key, value });
            if (isSavedFirst) save();
            else void env.sleep(20).then(save);
            return {};
          },
        });
      });
      for (const client of t.clients) {
        const intents = t.intentsOf(client, keyedIntent(OPS));
        t.addClient(client.id, async (env) => {
          const ask = (input: { op: string; key: string; value?: string }): Promise<unknown> =>
            t.record(env, input, async () => {
              for (;;) {
                const answer = await env.call('server', input.op, input);
                if (answer !== undefined) return answer;
                await env.sleep(10);
              }
            });
          const operations = {
            read: (key: string) => ask({ op: 'read', key }),
            write: (key: string, value: string) => ask({ op: 'write', key, value }),
          };
          await runKeyed(env, operations, intents);
        });
      }
    },
    run: (t) => finishAfterHealing(t),
  });
}

test('drawClients takes a number, and rejects a params object', () => {
  const draw = (count: unknown) => (): unknown =>
    drawClients(
      (name) => new Streams('1').stream(name),
      count as number,
      () => [],
    );

  expect(draw(2)()).toHaveLength(2);
  expect(draw({ clients: 2 })).toThrow('drawClients: expected the number of clients, got [object');
});

test.each([
  ['a server that saves first passes', true],
  ['a server that replies before it saves is caught', false],
])('registers under drawn faults: %s', async (_, isSavedFirst) => {
  const results = await Promise.all(
    Array.from({ length: 20 }, (__, seed) => runScenario(registers(isSavedFirst), seed)),
  );
  const found = results.map(({ result }) => result.verdict).filter((verdict) => verdict !== 'pass');
  if (isSavedFirst) expect(found).toEqual([]);
  else expect(found.length).toBeGreaterThan(2);
});
