import { z } from 'zod';
import { phaseFields, settableMs } from '../../framework/definitions/define/phases.ts';
import { defineScenario, type Scenario } from '../../framework/definitions/define/scenario.ts';
import { viewField } from '../../framework/definitions/define/params.ts';
import { drawAppends } from './chaos/chaos-plan.ts';
import { logIsLinearizable, throughChaos } from './chaos/chaos.ts';
import { Cluster, leader, raftLayers } from './cluster.ts';
import { promisesField } from './scripted.ts';
import { pumpField, snapshotEveryField } from './load-fields.ts';

/**
 * A scenario without built-in faults, for lessons and for users who add their own. It checks Raft's
 * guarantees and nothing else.
 */
export const quiet: Scenario = defineScenario({
  name: 'raft/quiet',
  lab: 3,
  description:
    'a few commands on a reliable network with no faults, as a starting point for your own ' +
    'faults',
  params: z.object({
    servers: z.int().min(1).max(9).default(3).describe('number of servers'),
    clients: z.int().min(1).max(50).default(1).describe('number of clients'),
    operations: z.int().min(0).max(10_000).default(6).describe('commands per client'),
    thinkMs: settableMs(0, 600, "maximum pause between a client's commands"),
    snapshotEvery: snapshotEveryField(0),
    applyMs: settableMs(0, 0, 'maximum time for the state machine to apply an entry'),
    pumpMs: pumpField(0),
    view: viewField,
    // By default, check only the five safety properties of Figure 3. The other invariants would
    // stop a lesson at a bug's first symptom, such as a lost vote, before it shows the consequence,
    // such as two leaders.
    promises: promisesField.default('figure 3'),
    ...phaseFields,
    warmUpMs: settableMs(0, 0, 'time before the first fault'),
    chaosMs: settableMs(1, 3000, 'duration of the fault phase'),
    convergeMs: settableMs(1, 5000, 'time allowed to reach agreement after the faults end'),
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
