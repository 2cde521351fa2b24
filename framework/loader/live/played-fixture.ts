/** Runs a user's code for the playground. */
import type { Plan, PlanCode } from '../../definitions/define/plan.ts';
import { withoutLongLoop } from '../../definitions/recording/settled-event.ts';
import { dumpStall } from '../../harness/job/dump-tasks.ts';
import { recordRun, withoutRecording } from '../../harness/job/record-run.ts';
import type { Job, JobReport } from '../../harness/job/job.ts';
import { withoutCode } from '../../harness/job/shown-code.ts';
import type { JobWatch, ScenarioFixture } from '../load/fixture.ts';
import type { LoadedCode } from './execute-spec.ts';
import { MOVE_ID } from '../../definitions/define/move-id.ts';

interface PlayOptions {
  /** True if the scenario is the user's own. */
  readonly isScenarioFile: boolean;
  /** True to leave the source code and its recorded values out of a failed run. */
  readonly hidesSource?: boolean | undefined;
  /** True if the platform can find the suspended tasks of this code. Default: false. */
  readonly listsTasks?: boolean;
  /** The description of the code in the plan of each run. */
  readonly code: PlanCode;
}

/** @param watch returns the callbacks that supervise one run */
export function playedFixture(
  fixture: ScenarioFixture,
  watch: () => JobWatch,
  { isScenarioFile, hidesSource = false, listsTasks = false, code }: PlayOptions,
): LoadedCode {
  return {
    scenario: fixture.scenario,
    remarks: [],
    draw: (seed, overrides) => fixture.draw(seed, overrides),
    run: async (drawn, wanted) => {
      const plan = isScenarioFile ? withFiniteMoves(drawn) : drawn;
      const run = (job: Job): Promise<JobReport> => fixture.run(job, watch());
      const isSeen = wanted === 'picture';
      const job = { from: { plan }, isTraced: isSeen, recordsViews: isSeen, tracesConsole: true };
      const report = await run(job);
      const isRecorded = isSeen && report.result.verdict !== 'pass' && !hidesSource;
      const recorded = isRecorded
        ? await recordRun(
            { run },
            { result: report.result, plan },
            { recordsViews: true, recordsState: {} },
          )
        : report;
      const shown = typeof recorded === 'string' ? withoutRecording(report, recorded) : recorded;
      const hasTasks = listsTasks && isRecorded && report.result.class === 'liveness';
      const taskDump = hasTasks
        ? await dumpStall({ run }, withoutLongLoop({ ...report, plan }))
        : undefined;
      // The functions of a user's view run next, and they may hang too.
      watch().judging();
      const whole = { ...shown!, taskDump, plan: { ...shown!.plan!, code } };
      return hidesSource ? withoutCode(whole) : whole;
    },
  };
}

/** The longest time for which a move's fault lasts in a scenario without a fault phase, in ms. */
const MAX_MOVE_MS = 3000;

/**
 * Ends the faults that the user has left open. A user's scenario may heal the faults only after its
 * clients have finished, which they never do while their server is down.
 */
function withFiniteMoves(plan: Plan): Plan {
  if ('chaosMs' in plan.params) return plan;
  const faults = plan.faults.map((fault) =>
    fault.id.startsWith(MOVE_ID) && fault.untilMs === undefined
      ? { ...fault, untilMs: fault.atMs + MAX_MOVE_MS }
      : fault,
  );
  return { ...plan, faults };
}
