/** Tests that the labs' generators combine their situations, so that they find rare bugs. */
import { expect, test } from 'vitest';
import { runScenario } from '../testing/run-scenario.ts';
import { packs, Registry } from './index.ts';
import { loadChanged } from './testing/node-changed-example.ts';

const registry = new Registry(packs);

test.each([
  {
    bug: "tickets start again after a restart, and the RSM also compares the entry's index",
    file: 'examples/kvraft-async.ts',
    changes: [
      ['${this.env.incarnation}/', ''],
      ['if (own === ticket) return', 'if (own === ticket && operation.index === index) return'],
    ],
    scenario: 'rsm/any-raft',
    reason: /returned OK/,
  },
  {
    bug: 'a snapshot is built in a plain object',
    file: 'examples/kvraft-async.ts',
    changes: [
      [
        'JSON.stringify([...this.rows])',
        'JSON.stringify(Object.entries(Object.assign({}, Object.fromEntries(this.rows))))',
      ],
    ],
    scenario: 'kvraft/any-snapshot',
    reason: /__proto__/,
  },
  {
    bug: 'the server remembers every version in memory',
    file: 'examples/kv-async.ts',
    changes: [
      [
        'put: (args) => this.put(args)',
        'put: (args) => (this[`v${args.version}`] = 1) && this.put(args)',
      ],
    ],
    scenario: 'kv/growth',
    reason: /data in memory grew/,
  },
] as const)('$scenario fails if $bug', async ({ file, changes, scenario, reason }) => {
  const implementation = await loadChanged(file, changes);

  const { result } = await runScenario(registry.scenario(scenario), 1, { implementation });

  expect(result).toMatchObject({ verdict: 'violation', reason: expect.stringMatching(reason) });
});
