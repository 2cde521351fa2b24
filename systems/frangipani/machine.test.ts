import { expect, test } from 'vitest';
import { Traffic } from '../../framework/authoring/system/traffic.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { frangipani } from './system.ts';

test("a server does not retransmit a write during its lease's margin", async () => {
  const chaos = frangipani.scenarios.find(({ name }) => name === 'frangipani/chaos')!;
  const intents = [{ server: 0, op: 'create', path: '/f0', thinkMs: 100 }];
  let writes!: Traffic;
  const scenario: typeof chaos = {
    ...chaos,
    plan: (...args) => ({
      ...chaos.plan(...args),
      profile: 'steady',
      clients: [{ id: 'c0', settings: {}, intents }],
      faults: [
        { id: 'petal', kind: 'cut', from: 's0', types: ['log'], atMs: 10, untilMs: 550 },
        { id: 'locks', kind: 'cut', from: 's0', to: 'locks', atMs: 120, untilMs: 1500 },
      ],
    }),
    setup(t) {
      writes = new Traffic(t, { from: 's0', type: 'log' });
      return chaos.setup(t);
    },
  };

  await runScenario(scenario, 1, { params: { leaseMs: 500 } });

  // The last renewal is sent before 120 ms, so the margin has begun 333 ms later.
  const times = writes.messages().map(({ timeUs }) => timeUs / 1000);
  expect(times.filter((ms) => ms < 400).length).toBeGreaterThan(1);
  expect(times.filter((ms) => ms > 453 && ms < 1500)).toEqual([]);
});
