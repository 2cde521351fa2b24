import { z } from 'zod';
import type { ReplicatedKvLayers } from '../../kvsrv/index.ts';
import type { ClientPlan } from '../../framework/definitions/define/plan.ts';
import {
  defineScenario,
  type DrawStream,
  type Scenario,
} from '../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import {
  viewField,
  hasCourseRules,
  rulesField,
} from '../../framework/definitions/define/params.ts';
import { kvIsLinearizable } from '../lab2-kv/checks.ts';
import { addKvServers, type KvReplicas, replicatedKvLayers } from './cluster.ts';
import { ScriptedClient } from './scripted-client.ts';
import { speedTestNetwork, stricter } from '../stricter.ts';
import { raftFields } from '../lab3-raft/settings.ts';
import { brokenFixedTiming } from '../lab3-raft/timing.ts';

type KvTester = Tester<unknown, ReplicatedKvLayers>;

/** The context that is passed to a test script. */
export interface ScriptRun {
  readonly t: KvTester;
  readonly replicas: KvReplicas;
  /** Adds a client, which can reach all servers unless a partition includes it. */
  addClient(id: string): ScriptedClient;
}

export interface ScriptedTest {
  /** The scenario name, such as `kvraft/speed`. */
  readonly name: string;
  /** Name of the corresponding course test, if there is one. */
  readonly test?: string;
  readonly description: string;
  readonly servers: number;
  readonly isUnreliable?: boolean;
  /** True if the test has a limit on the mean latency of operations. Default: false. */
  readonly measuresSpeed?: boolean;
  readonly maxRaftState: number;
  /** Minimum values of activity counters, such as crashes. See {@link Scenario.atLeast}. */
  readonly atLeast?: Scenario['atLeast'];
  /** Draws the script's own choices, which a stored plan then keeps. Default: none. */
  draw?(stream: DrawStream): readonly ClientPlan[];
  script(run: ScriptRun): Promise<void>;
}

/** Builds a scenario in the style of the 4B and 4C tests, with clients driven by a script. */
export function scriptedScenario(row: ScriptedTest): Scenario {
  const { name, test, description, isUnreliable = false, atLeast, script } = row;
  return defineScenario({
    name,
    test,
    // The course checks linearizability only in its tests with concurrent clients.
    stricter: test === undefined ? stricter : [...stricter, kvIsLinearizable.name],
    description,
    params: z.object({ rules: rulesField, view: viewField, ...raftFields }),
    brokenAssumptions: brokenFixedTiming,
    layers: replicatedKvLayers,
    checks: [kvIsLinearizable],
    atLeast,
    plan: (stream, params) => ({
      profile: isUnreliable ? 'lab-unreliable' : 'lab-reliable',
      endsAtStall: true,
      clients: row.draw?.(stream) ?? [],
      ...(row.measuresSpeed === true ? speedTestNetwork(params) : {}),
    }),
    setup: (t) => addKvServers(t, { ...row, view: t.params.view && !hasCourseRules(t.params) }),
    run(t, replicas) {
      const addClient = (id: string): ScriptedClient => new ScriptedClient(t, id, replicas.ids);
      return script({ t, replicas, addClient });
    },
  });
}
