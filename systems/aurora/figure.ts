import { z } from 'zod';
import {
  defineScenario,
  type Figure,
  type Scenario,
  type Tester,
} from '../../framework/authoring/index.ts';
import type { AuroraEvent } from './contract.ts';
import { answerPings } from './contact.ts';
import { CONTROL, serveControlPlane, serveInstance } from './instance.ts';
import { type AuroraLayers, auroraLayers, peersOf, volumeOf, zoneOf } from './reference.ts';

const LEASE_MS = 100;
/**
 * The time that the scenario allows for a recovery, in ms. Recovery needs less if a quorum is up.
 */
const WAIT_MS = 300;

const params = z.object({
  copies: z
    .union([z.literal(6), z.literal(3)])
    .default(6)
    .describe('number of storage nodes that hold a copy of the log: 6 or 3'),
  failures: z
    .int()
    .min(0)
    .max(6)
    .default(6)
    .describe('maximum number of storage nodes that fail at the same time'),
  access: z
    .enum(['write', 'read'])
    .default('write')
    .describe(
      'count the sets of failed nodes that still allow a commit (write) or a recovery (read)',
    ),
});

/** The progress of the writer under test. */
interface Progress {
  /** The volume durable LSN (VDL) in the writer's last `durable` event. */
  durable: number;
  /** The volume durable LSN (VDL) in the writer's last `recovered` event. */
  recovered: number;
  /** The number of commits attempted so far. */
  commits: number;
}

/**
 * Takes the storage nodes in `failed` down, tries a commit, and then restarts the writer. In the
 * result, `write` is true if the commit succeeded, and `read` is true if the restarted writer
 * recovered all durable records.
 */
async function tryWithout(
  t: Tester<z.output<typeof params>, AuroraLayers>,
  progress: Progress,
  failed: readonly string[],
): Promise<{ write: boolean; read: boolean }> {
  const commit = async (): Promise<boolean> => {
    const request = {
      client: 'tester',
      number: ++progress.commits,
      steps: [{ key: 'k0', add: 1 }],
    };
    return (await t.call('w0', 'transact', request)) !== undefined;
  };
  await t.sleep(WAIT_MS);
  t.expectInTime(
    'commits succeed when all storage nodes are up',
    await commit(),
    () => 'a commit failed although all nodes were up',
  );
  t.crash(failed);
  const write = await commit();
  const { durable } = progress;
  progress.recovered = 0;
  t.restart('w0');
  await t.sleep(WAIT_MS);
  const read = progress.recovered >= durable;
  t.restart(failed);
  return { write, read };
}

/** Tests Aurora's quorums exhaustively, with one trial per subset of failed storage nodes. */
export const quorums: Scenario = defineScenario({
  name: 'aurora/quorums',
  description: 'tries a commit and a recovery with every set of failed storage nodes',
  once: true,
  layers: auroraLayers,
  params,
  plan: () => ({ profile: 'steady' }),
  setup(t): Progress {
    const volume = volumeOf(1, t.params.copies);
    const progress = { durable: 0, recovered: 0, commits: 0 };
    const report = (event: AuroraEvent): void => {
      if (event.type === 'durable' || event.type === 'recovered') progress[event.type] = event.vdl;
    };
    const options = { isSynchronous: true };
    t.addNode(CONTROL, (env) => serveControlPlane(env, LEASE_MS), options);
    t.addNodes(
      volume.groups[0]!,
      (env) => {
        const peers = peersOf(env.id, volume);
        answerPings(env);
        t.layers(env).makeStorageNode(env, { ...volume, peers, isNew: true, report });
      },
      options,
    );
    t.addNode('w0', (env) =>
      serveInstance(env, LEASE_MS, volume, (config) =>
        t.layers(env).makeAuroraWriter(env, { ...volume, ...config, report }),
      ),
    );
    return progress;
  },
  async run(t, progress) {
    const { copies, failures, access } = t.params;
    const nodes = volumeOf(1, copies).groups[0]!;
    for (let set = 0; set < 2 ** copies; set++) {
      const failed = nodes.filter((_, i) => (set >> i) % 2 === 1);
      if (failed.length > failures) continue;
      const can = await tryWithout(t, progress, failed);
      t.count('sets', Number(can[access]));
      const hasZone = ['A', 'B', 'C'].some((zone) =>
        nodes.every((id) => zoneOf(id, copies) !== zone || failed.includes(id)),
      );
      const kind = ['zone', 'zone and one node'][failed.length - copies / 3];
      if (!hasZone || kind === undefined) continue;
      t.count(`${kind}: cases`);
      t.count(`${kind}: can write`, Number(can.write));
      t.count(`${kind}: can read`, Number(can.read));
    }
  },
});

export const quorumFigure: Figure = {
  name: 'quorums',
  title: 'Sets of failed nodes with which the volume can be written and read',
  takeaway:
    'With six copies, the volume can be written after any two failures, and read after any ' +
    'three.',
  source:
    'Verbitski et al., SIGMOD 2017, §2.1: the number of subsets of six nodes whose failure ' +
    'leaves a write quorum of 4 or a read quorum of 3',
  kind: 'formula',
  brokenBy: 'AU1',
  scenario: quorums.name,
  measure: 'sets',
  axes: { x: 'largest number of failed nodes', y: 'sets of failed nodes' },
  vary: 'failures',
  runs: 1,
  curves: [
    {
      name: 'can write',
      set: { access: 'write' },
      tolerance: 0,
      points: [1, 7, 22, 22, 22, 22, 22].map((y, x) => [x, y] as const),
    },
    {
      name: 'can read',
      set: { access: 'read' },
      tolerance: 0,
      points: [1, 7, 22, 42, 42, 42, 42].map((y, x) => [x, y] as const),
    },
  ],
};
