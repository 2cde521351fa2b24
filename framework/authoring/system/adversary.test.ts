import { expect, test } from 'vitest';
import { runScenario } from '../../../tools/testing/index.ts';
import { defineScenario } from '../../definitions/define/scenario.ts';
import { ADVERSARY, type Adversary, startLying } from './adversary.ts';

const RECEIVERS = ['a', 'b', 'c'];
const ROUNDS = 100;

interface Delivery {
  readonly from: string;
  readonly to: string;
  readonly round: number;
  readonly value: number;
}

/**
 * Lets the nodes `liar` and `honest` multicast the number of the round every 10 ms. Returns the
 * messages that arrived with another number, and the number of lies that the observer was given.
 */
async function falseDeliveries(period: object, options: Partial<Adversary<never, null>> = {}) {
  const lie = { op: 'alter', node: 'liar', fromMs: 0, untilMs: 5000, oneIn: 1, stream: 's' };
  const wrong: Delivery[] = [];
  let observed = 0;
  const scenario = defineScenario({
    name: 'test/lies',
    description: 'two nodes multicast numbers',
    plan: () => ({
      profile: 'steady',
      clients: [{ id: ADVERSARY, settings: {}, intents: [{ ...lie, ...period }] }],
    }),
    setup(t) {
      startLying(t, { coalitions: () => [], onLie: () => void observed++, ...options }, null);
      t.addNodes(RECEIVERS, (env) =>
        env.receive({
          number(value: number, from) {
            const round = Math.floor(env.now() / 10);
            if (value !== round) wrong.push({ from, to: env.id, round, value });
          },
        }),
      );
      t.addNodes(['liar', 'honest'], async (env) => {
        for (let round = 1; round <= ROUNDS; round++) {
          await env.sleep(10);
          for (const to of RECEIVERS) env.send(to, 'number', round);
        }
      });
    },
    run: (t) => t.sleep(10 * ROUNDS + 10),
  });
  await runScenario(scenario, 1);
  return { wrong, observed };
}

test('only the liar lies, only during its period, and only to its victims', async () => {
  const { wrong, observed } = await falseDeliveries({ fromMs: 200, untilMs: 400, to: ['b'] });

  expect(wrong.map(({ from, to, round }) => [from, to, round])).toEqual(
    Array.from({ length: 20 }, (_, i) => ['liar', 'b', 20 + i]),
  );
  expect(observed).toBe(20);
});

test('the receivers of a multicast get the same lie in many rounds, but not in all', async () => {
  const { wrong } = await falseDeliveries({});
  const valuesIn = (round: number): number[] =>
    wrong.filter((one) => one.round === round).map(({ value }) => value);
  const unanimous = Array.from({ length: ROUNDS }, (_, i) => new Set(valuesIn(i + 1))).filter(
    ({ size }) => size === 1,
  );

  expect(unanimous.length).toBeGreaterThan(ROUNDS / 5);
  expect(unanimous.length).toBeLessThan(ROUNDS);
});

test('messages of other types than the listed ones stay true', async () => {
  expect(await falseDeliveries({}, { types: ['other'] })).toEqual({ wrong: [], observed: 0 });
});
