import { z } from 'zod';
import { settableMs } from '../../../framework/definitions/define/phases.ts';
import { defineScenario, type Scenario } from '../../../framework/definitions/define/scenario.ts';
import { viewField } from '../../../framework/definitions/define/params.ts';
import { drawAppends } from './chaos-plan.ts';
import { lighterParams, logIsLinearizable, throughChaos } from './chaos.ts';
import { everythingProbes, REFUSED } from './probes.ts';
import { pollsField } from './waiter.ts';
import { Cluster, raftLayers } from '../cluster.ts';
import {
  budgetOf,
  drawEverything,
  type EverythingParams,
  everythingFields,
  healNetwork,
  storageOf,
  zoneOf,
} from './all-faults-plan.ts';
import { Supervisor } from '../supervisor.ts';
import { raftFields } from '../settings.ts';
import { brokenFixedTiming } from '../timing.ts';
import { pumpField, snapshotEveryField } from '../load-fields.ts';

/** The settings that differ between the scenarios in this file. */
type Variant = Pick<Scenario, 'name' | 'description' | 'atLeast' | 'probes'> & {
  readonly faults: EverythingParams['faults'];
  /** Number of log entries between snapshots. */
  readonly snapshotEvery?: number;
};

/** Defines a scenario with any combination of faults that a correct Raft can tolerate. */
function underFaults({ faults, snapshotEvery = 20, ...variant }: Variant): Scenario {
  return defineScenario({
    ...variant,
    lab: 3,
    params: z.object({
      servers: z.int().min(1).max(9).default(5).describe('number of servers'),
      clients: z.int().min(1).max(50).default(4).describe('number of clients'),
      operations: z.int().min(1).default(30).describe('commands per client'),
      thinkMs: settableMs(0, 150, "maximum pause between a client's commands"),
      snapshotEvery: snapshotEveryField(snapshotEvery),
      applyMs: settableMs(0, 3, 'maximum time for the state machine to apply an entry'),
      pumpMs: pumpField(40),
      polls: pollsField,
      view: viewField,
      ...everythingFields,
      faults: everythingFields.faults
        .unwrap()
        .default(faults)
        .describe(everythingFields.faults.description ?? ''),
      ...raftFields,
    }),
    brokenAssumptions: brokenFixedTiming,
    layers: raftLayers,
    checks: [logIsLinearizable],
    sizes: ['servers'],
    lighterParams,
    budget: budgetOf,
    plan: (stream, params, turn) => ({
      ...drawEverything(stream, params, turn),
      clients: drawAppends(stream, params),
    }),
    setup(t) {
      const supervisor = new Supervisor(t);
      const labelsOf = (server: number): { zone: string } => ({ zone: zoneOf(server) });
      const storage = storageOf(t);
      return {
        cluster: new Cluster(t, { ...t.params, storage, supervisor, labelsOf }),
        supervisor,
      };
    },
    selectors: { leader: (_t, { cluster }) => cluster.leader() },
    async run(t, { cluster, supervisor }) {
      void supervisor.watch();
      void healNetwork(t);
      await throughChaos(t, cluster, { remaining: () => supervisor.notRefused(cluster.ids) });
    },
  });
}

export const everything: Scenario = underFaults({
  name: 'raft/everything-5',
  description:
    '5 servers under all network, disk and clock faults; the surviving servers must agree',
  faults: 'drawn',
  atLeast: {
    operations: 80,
    'under faults': 40,
    crashes: 4,
    leaders: 2,
    'snapshots installed': 2,
  },
  probes: everythingProbes,
});

/**
 * Tests with wrong clocks. Raft's safety never depends on clocks, and the reference implementation
 * does not need wall-clock time to make progress.
 */
export const wrongClocks: Scenario = underFaults({
  name: 'raft/wrong-clocks',
  description: 'clocks are off by minutes, run 20% fast or slow, and are reset repeatedly',
  faults: 'clocks',
  atLeast: { operations: 80, 'under faults': 40, leaders: 1 },
  probes: [],
});

export const staleDisk: Scenario = underFaults({
  name: 'raft/stale-disk',
  description: 'a disk returns an old version of the saved state, whose checksum is still valid',
  faults: 'stale',
  // Take frequent snapshots, to reach the case in which the disk loses a snapshot that no log entry
  // follows.
  snapshotEvery: 3,
  atLeast: { operations: 80, crashes: 1, leaders: 1 },
  probes: [REFUSED],
});
