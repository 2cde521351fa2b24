import { z } from 'zod';
import { phaseFields, settableMs } from '../../harness/define/phases.ts';
import { defineScenario, type Scenario } from '../../harness/define/scenario.ts';
import { viewField } from '../../harness/define/view-field.ts';
import { drawAppends } from './chaos/chaos-plan.ts';
import { logIsLinearizable, throughChaos } from './chaos/chaos.ts';
import { Cluster, leader, raftLayers } from './cluster.ts';
import { promisesField } from './scripted.ts';

/**
 * A scenario without built-in faults, for lessons and for users who add their own. It checks Raft's
 * guarantees and nothing else.
 */
export const quiet: Scenario = defineScenario({
  name: 'raft/quiet',
  lab: 3,
  description: 'a few commands on a good network, without any fault: to try things out',
  params: z.object({
    servers: z.int().min(1).max(9).default(3).describe('number of servers'),
    clients: z.int().min(1).max(50).default(1).describe('number of clients'),
    operations: z.int().min(1).max(10_000).default(6).describe('commands of each client'),
    thinkMs: settableMs(0, 600, 'longest pause between two commands'),
    snapshotEvery: z.int().min(0).default(0).describe('entries between snapshots; 0 = none'),
    applyMs: settableMs(0, 0, 'longest time of the service for one entry'),
    pumpMs: settableMs(0, 0, 'longest pause between commands to all who believe to lead; 0 = none'),
    view: viewField,
    // Check only Figure 3 by default, because a bug's consequence teaches more than its first
    // symptom.
    promises: promisesField.default('figure 3'),
    ...phaseFields,
    warmUpMs: settableMs(0, 0, 'time before the first fault'),
    chaosMs: settableMs(1, 3000, 'time in which faults may last'),
    convergeMs: settableMs(1, 5000, 'time to agree after that'),
  }),
  layers: raftLayers,
  checks: [logIsLinearizable],
  atLeast: { leaders: 1, operations: 6 },
  sizes: ['servers'],
  selectors: { leader },
  plan: (stream, params) => ({ profile: 'lab-reliable', clients: drawAppends(stream, params) }),
  setup: (t) => new Cluster(t, t.params),
  run: (t, cluster) => throughChaos(t, cluster),
});
