import { z } from 'zod';
import { drawWorld } from '../../../framework/definitions/define/chaos.ts';
import { phaseFields, settableMs } from '../../../framework/definitions/define/phases.ts';
import type { ClientPlan } from '../../../framework/definitions/define/plan.ts';
import { defineScenario, type Scenario } from '../../../framework/definitions/define/scenario.ts';
import { oneRunIn, seen } from '../../../framework/definitions/judge/probes.ts';
import { viewField } from '../../../framework/definitions/define/params.ts';
import { MajorityShifter } from './majority-shifter.ts';
import { DISKS, drawAppends } from './chaos-plan.ts';
import { lighterParams, logIsLinearizable, throughChaos } from './chaos.ts';
import { snapshotInstalled } from './probes.ts';
import { pollsField } from './waiter.ts';
import { Cluster, leader, raftLayers } from '../cluster.ts';
import { ADVERSARY, drawRounds, round } from './shifting-majority-plan.ts';
import { persisterField } from '../persister.ts';
import { raftFields } from '../settings.ts';
import { brokenFixedTiming } from '../timing.ts';
import { pumpField, snapshotEveryField } from '../load-fields.ts';

const isMajorityShifter = ({ id }: Pick<ClientPlan, 'id'>): boolean => id === ADVERSARY;

/**
 * Network profiles with little message loss. Each round of this scenario waits for a leader, so
 * elections must succeed quickly.
 */
const PROFILES = ['lab-reliable-long-delays', 'lan'] as const;

/** Defines a scenario in which a {@link MajorityShifter} attacks a cluster of `servers` servers. */
export function raftHunt(servers: number): Scenario {
  return defineScenario({
    name: `raft/hunt-${servers}`,
    lab: 3,
    description: `only a changing majority of ${servers} servers is connected; then all must agree`,
    params: z.object({
      servers: z.int().min(3).max(9).default(servers).describe('number of servers'),
      clients: z.int().min(0).max(50).default(2).describe('number of clients'),
      operations: z.int().min(1).max(10_000).default(20).describe('commands per client'),
      thinkMs: settableMs(0, 1000, "maximum pause between a client's commands"),
      snapshotEvery: snapshotEveryField(7),
      applyMs: settableMs(0, 3, 'maximum time for the state machine to apply an entry'),
      pumpMs: pumpField(0),
      polls: pollsField,
      persister: persisterField,
      view: viewField,
      ...phaseFields,
      warmUpMs: settableMs(0, 800, 'time before the first fault'),
      chaosMs: settableMs(1, 20_000, 'duration of the fault phase'),
      ...raftFields,
    }),
    brokenAssumptions: brokenFixedTiming,
    layers: raftLayers,
    isDriver: isMajorityShifter,
    checks: [logIsLinearizable],
    atLeast: { rounds: 10, leaders: 5, truncations: 1, operations: 10 },
    probes: [
      snapshotInstalled,
      { name: 'a server crashed', within: oneRunIn(2), seen: seen.crash },
      { name: 'an entry was overwritten', within: oneRunIn(2) },
    ],
    sizes: ['servers'],
    lighterParams,
    selectors: { leader },
    plan: (stream, params) => ({
      ...drawWorld(stream, { profiles: PROFILES, disks: DISKS.persister }),
      clients: [...drawAppends(stream, params), drawRounds(stream, params.servers, params.chaosMs)],
    }),
    setup: (t) => new Cluster(t, t.params),
    async run(t, cluster) {
      const { warmUpMs, chaosMs } = t.params;
      const rounds = t.clients.filter(isMajorityShifter).flatMap((one) => t.intentsOf(one, round));
      const workers = t.clients.filter((client) => !isMajorityShifter(client));
      const hunt = async (): Promise<void> => {
        const shifter = new MajorityShifter(cluster, warmUpMs + chaosMs);
        await t.sleep(warmUpMs);
        await shifter.carryOut(rounds);
      };
      await Promise.all([hunt(), throughChaos(t, cluster, { workers })]);
    },
  });
}
