import { z } from 'zod';
import {
  accounts,
  defineScenario,
  type Figure,
  type FigureCurve,
  recordedTransact,
  type Scenario,
} from '../../framework/authoring/index.ts';
import { connect, layoutOf, startMachine, startManager } from './cluster.ts';
import { FarmObserver } from './observer.ts';
import { farmLayers } from './reference.ts';

/**
 * The record types that count as one-sided writes of a commit. TRUNCATE is left out, because the
 * paper piggybacks truncation on other records.
 */
const WRITES = ['LOCK', 'LOCK-REPLY', 'COMMIT-BACKUP', 'COMMIT-PRIMARY'];

/**
 * A scenario that counts the messages of one commit. The coordinator stores no region, so all of
 * its reads and writes go over the network.
 */
export const commit: Scenario = defineScenario({
  name: 'farm/commit',
  allow: ['unchecked-history'],
  description: 'counts the one-sided writes and reads of one commit',
  once: true,
  layers: farmLayers,
  params: z.object({
    written: z
      .int()
      .min(1)
      .max(5)
      .default(1)
      .describe('number of regions that the transaction writes (Pw in the paper)'),
    read: z
      .int()
      .min(0)
      .max(5)
      .default(0)
      .describe('number of regions that the transaction only reads (Pr in the paper)'),
    backups: z.int().min(1).max(5).default(1).describe('backups per region (f in the paper)'),
    counted: z
      .enum(['writes', 'reads'])
      .default('writes')
      .describe('whether to count one-sided writes or one-sided reads'),
  }),
  plan: () => ({ profile: 'steady' }),
  setup(t) {
    const { written, read, backups } = t.params;
    const regions = written + read;
    const machines = regions * (backups + 1) + 1;
    const layout = layoutOf({
      machines,
      regions,
      backups,
      leaseMs: 1000,
      rejoins: true,
      memory: 'volatile',
    });
    const observer = new FarmObserver(t.world, layout);
    t.addNodes(layout.managers, (env) => startManager(env, { observer }));
    t.addNodes(layout.machines, (env) => {
      startMachine(env, { layers: t.layers(env), observer, report: () => {}, t });
    });
    return layout;
  },
  async run(t, layout) {
    const { written, read, counted } = t.params;
    const sent = (type: string): number => t.world.network.counters.byType.get(type) ?? 0;
    const steps = accounts(written + read).map((key, i) =>
      i < written ? { key, add: 1 } : { key },
    );
    // Wait until the first configuration is committed.
    await t.sleep(500);
    t.addClient('c', async (env) => {
      const transact = connect(env, layout, layout.machines.length - 1);
      await recordedTransact(t, env, transact)({ op: 'deposit', steps });
    });
    // Wait for the first LOCK record, which starts the commit. All reads before it belong to the
    // execution phase, and all later reads to validation.
    while (sent('LOCK') === 0) await t.sleep(0.1);
    const executionReads = sent('read');
    await t.clientsDone();
    const writes = WRITES.reduce((sum, type) => sum + sent(type), 0);
    t.count('messages', counted === 'writes' ? writes : sent('read') - executionReads);
  },
});

function writesCurve(f: number, maxRegions: number): FigureCurve {
  return {
    name: `writes with f = ${f}: Pw(f + 3)`,
    set: { backups: f },
    tolerance: 0,
    points: Array.from({ length: maxRegions }, (_, i) => [i + 1, (i + 1) * (f + 3)] as const),
  };
}

export const messages: Figure = {
  name: 'messages',
  title: 'One-sided writes of a commit, by the number of regions that it writes',
  takeaway:
    'Each region that a transaction writes costs three one-sided writes, plus one per backup.',
  source: 'Dragojević and others, SOSP 2015, §4: the formulas in the text',
  kind: 'formula',
  brokenBy: 'FA10',
  scenario: commit.name,
  measure: 'messages',
  axes: { x: 'regions written', y: 'messages' },
  vary: 'written',
  runs: 1,
  curves: [writesCurve(1, 2), writesCurve(2, 3)],
};

export const reads: Figure = {
  ...messages,
  name: 'reads',
  title: 'One-sided reads of a commit, by the number of regions that it only reads',
  takeaway:
    'A region that a transaction only reads costs a single one-sided read at commit, and no ' +
    'lock.',
  brokenBy: 'FA9',
  axes: { x: 'regions only read', y: 'messages' },
  vary: 'read',
  curves: [
    {
      name: 'reads: Pr',
      set: { counted: 'reads' },
      tolerance: 0,
      points: [1, 2, 3].map((regions) => [regions, regions] as const),
    },
  ],
};
