/** Defines the scenario `LAB/calls`, in which a test or its recording drives a lab's cluster. */
import { z } from 'zod';
import { profileByName } from '../../sim/index.ts';
import type { Plan } from '../../framework/definitions/define/plan.ts';
import type { BrokenAssumption } from '../../framework/definitions/define/assumptions.ts';
import type { ParamsSchema } from '../../framework/definitions/define/params.ts';
import {
  defineScenario,
  type Layers,
  type Scenario,
} from '../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import type { ClusterDeclaration } from '../../framework/definitions/define/cluster.ts';
import { BODY_CHECKS } from '../../framework/harness/job/shown-code.ts';
import type { Check } from '../../framework/definitions/define/check.ts';
import { withRules, type RuleList } from '../handout-rules.ts';
import { enforceDeadlines, type Deadlines } from './deadlines.ts';
import { FaultPacer, type PacedFault } from './paced-faults.ts';
import { Replay, type Recording } from './replay.ts';
import { Session, type Driver } from './session.ts';
import { labWorld } from '../../framework/definitions/define/experiment-support.ts';
import type { ScenarioTester } from '../../framework/harness/run/scenario-tester.ts';

/** The result of a driven scenario's `setup`. */
export interface Stage {
  readonly session: Session;
  /** The object whose methods the test calls. */
  readonly cluster: unknown;
  /** Returns the last observed leader of each Raft group, for the faults of the plan. */
  leaders?(): readonly string[];
}

/** A scenario that `withCluster` can run. */
export type DrivenScenario = Scenario<unknown, Layers, Stage>;

interface DrivenLab<S extends ParamsSchema, L extends Layers> extends Pick<
  Scenario,
  'brokenAssumptions'
> {
  readonly name: string;
  readonly lab: number;
  readonly rules: readonly RuleList[];
  readonly params: S;
  readonly layers: L;
  readonly checks: readonly Check[];
  /** The default of the parameter of this name. */
  readonly callTimeoutMs?: number;
  readonly cluster: ClusterDeclaration<z.output<S>>;
  setup(t: Tester<z.output<S>, L>, session: Session): Omit<Stage, 'session'>;
}

const DAY_MS = 86_400_000;
const HEAVY_LOSS_PPM = 10_000;

const testPasses: Check<Stage> = {
  name: BODY_CHECKS.passes,
  description: 'the body of the test does not throw',
  judge(_run, { session: { outcome, t } }) {
    if (outcome?.verdict !== 'violation') return outcome;
    return { ...outcome, class: 'safety', kind: 'the test throws', event: t.world.events };
  },
};

/** Extends an assumption to the body of the test, whose own assertions may rely on anything. */
function protectingBody(broken: BrokenAssumption): BrokenAssumption {
  const { protects } = broken;
  if (protects === undefined || protects.safety === true) return broken;
  const safety = [...(protects.safety ?? []), BODY_CHECKS.passes];
  return { ...broken, protects: { ...protects, safety } };
}

/** The course demands progress on its own lossy networks, but another may lose too much. */
function endlessLoss({ profile }: Plan): BrokenAssumption[] {
  const { style, requestLossPpm } = profileByName(profile);
  if (style === 'labrpc' || requestLossPpm < HEAVY_LOSS_PPM) return [];
  const share = `${requestLossPpm / 10_000}% of the messages`;
  const message = `heavy loss ends, whereas the profile ${profile} loses ${share} throughout`;
  return [{ id: 'endless loss', message, protects: { progress: true } }];
}

const jsonString = z.string().refine((text) => {
  try {
    return JSON.parse(text) !== undefined;
  } catch {
    return false;
  }
}, 'expected JSON');

const recordedCall = z.strictObject({
  name: z.string(),
  args: jsonString.startsWith('['),
  atMs: z.number(),
  after: z.int().min(-1),
  result: z.string().optional(),
});

/** Returns a lab's driven scenario. By itself, it replays the calls in its parameters. */
export function drivenScenario<S extends ParamsSchema, L extends Layers>(
  definition: DrivenLab<S, L>,
): DrivenScenario {
  const { name, lab, rules, params, layers, checks, callTimeoutMs = 30_000 } = definition;
  const limit = z.int().min(1).max(DAY_MS);
  const scenario = defineScenario({
    name,
    lab,
    description: 'repeats the calls that a test has made with withCluster',
    params: params.extend({
      callTimeoutMs: limit.default(callTimeoutMs).describe('time within which a call must return'),
      limitsEachCall: z.boolean().default(false).describe('apply callTimeoutMs to each call'),
      timeoutMs: limit.default(600_000).describe('time within which the test must end'),
      pacedFaults: z.array(z.json()).optional().describe('the faults that have afterCalls'),
      calls: z.array(recordedCall).default([]).describe("the test's calls"),
      callbacks: z
        .array(z.tuple([z.string(), jsonString]))
        .default([])
        .describe("the results of the test's own functions"),
    }),
    layers,
    world: labWorld(),
    brokenAssumptions: (plan, run) => [
      // The test has chosen all faults, like the user of an experiment.
      ...(definition.brokenAssumptions?.({ ...plan, checksProgress: true }, run) ?? []).map(
        protectingBody,
      ),
      ...endlessLoss(plan),
    ],
    // The deadlines end a run earlier, and with a better message.
    maxSimMs: 3 * DAY_MS,
    setup(t): Stage {
      const session = new Session(t as Tester<unknown, Layers> as ScenarioTester);
      return { session, ...definition.setup(t as unknown as Tester<z.output<S>, L>, session) };
    },
    checks: [...checks, testPasses],
    cluster: definition.cluster,
    selectors: lab === 1 ? {} : { leader: (_t, stage) => stage.leaders?.() },
    run(t, { session }) {
      const recording = session.t.params as Recording;
      if (recording.calls.length === 0)
        t.refuse(`${name} only repeats the calls that withCluster has saved in a plan`);
      return drive(session, new Replay(session, recording));
    },
  });
  return withRules([scenario], rules)[0] as typeof scenario;
}

/** Lets a driver make its calls, within the deadlines of the run. */
export function drive(session: Session, driver: Driver): Promise<void> {
  session.inOwnEvent(() => enforceDeadlines(session, session.t.params as Deadlines));
  const { pacedFaults } = session.t.params as { pacedFaults?: PacedFault[] };
  if (pacedFaults !== undefined) new FaultPacer(session).start(pacedFaults);
  return session.run(driver);
}
