import { z } from 'zod';
import type { RaftLayers } from '../../raft/index.ts';
import { defineScenario, type Scenario } from '../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import {
  viewField,
  hasCourseRules,
  rulesField,
} from '../../framework/definitions/define/params.ts';
import { ALSO, ALSO_TEXT, drawAlso } from './extra-faults.ts';
import { limitFactorField, Official } from './assertions.ts';
import { Cluster, leader, raftLayers } from './cluster.ts';
import { serverIds } from './server-ids.ts';
import { courseFigures } from './course-figures.ts';
import { stricter } from '../stricter.ts';
import { raftFields } from './settings.ts';
import { brokenFixedTiming } from './timing.ts';

/** The setup and script of one of the course's tests. */
export interface OfficialTest {
  /** The scenario name, such as `raft/basic-agree`. */
  readonly name: string;
  readonly test: string;
  readonly description: string;
  readonly servers: number;
  readonly isUnreliable?: boolean;
  readonly snapshots?: boolean;
  script(official: Official, cluster: Cluster, t: Tester<unknown, RaftLayers>): Promise<void>;
}

/**
 * Time that the tests allow for an election, in ms. It exceeds most solutions' election timeouts.
 */
export const ELECTION_MS: number = 1000;

/**
 * Number of entries between snapshots. As in the course, snapshots end at indices 9, 19, 29, and so
 * on.
 */
export const SNAPSHOT_EVERY: number = 10;

/**
 * Builds the scenario for one of the course's Raft tests. As in the course, an RPC to an
 * unreachable server can take seconds to fail.
 */
export function officialScenario({
  name,
  test,
  description,
  servers,
  isUnreliable = false,
  snapshots = false,
  script,
}: OfficialTest): Scenario {
  // Estimate the run's duration from the course's sample output.
  const usualMs = 1000 * courseFigures[test]!.seconds;
  return defineScenario({
    name,
    lab: 3,
    test,
    stricter,
    description,
    params: z.object({
      also: z.enum(ALSO).default('none').describe(ALSO_TEXT),
      rules: rulesField,
      view: viewField,
      limitFactor: limitFactorField,
      ...raftFields,
    }),
    brokenAssumptions: brokenFixedTiming,
    layers: raftLayers,
    plan: (stream, { also }) => ({
      profile: `${isUnreliable ? 'lab-unreliable' : 'lab-reliable'}-long-delays`,
      ...drawAlso(stream, also, serverIds(servers), usualMs),
    }),
    setup(t) {
      const snapshotEvery = snapshots ? SNAPSHOT_EVERY : undefined;
      // The lab's persister syncs every save, so losing unsynced data requires direct disk storage.
      const { also } = t.params;
      const isCourse = hasCourseRules(t.params);
      const view = t.params.view && !isCourse;
      const storage = also === 'unsynced' ? 'disk' : 'persister';
      // The course's tester reports an entry that is applied twice only in its snapshot tests.
      const mayRepeat = isCourse && !snapshots;
      return new Cluster(t, { servers, snapshotEvery, storage, view, mayRepeat });
    },
    selectors: { leader },
    async run(t, cluster) {
      const { also, limitFactor } = t.params;
      try {
        await script(new Official(cluster, also, limitFactor), cluster, t);
      } finally {
        const drawn = new Set(t.plan.faults.map(({ id }) => id));
        const begun = t.world.faultsStarted.filter(({ id }) => drawn.has(id));
        if (also !== 'none') t.count('faults', begun.length);
      }
    },
  });
}
