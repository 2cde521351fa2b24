/**
 * Refuses a pass that depends on a module-level variable surviving a crash.
 *
 * In the run that the user sees, all code shares the variables, because a scenario's file is also
 * its test. If a restarted node finds one changed, the plan is run again with real restarts.
 */
import { Trace, type World } from '../../../../sim/index.ts';
import { listVariables, MAX_VARIABLES } from '../../../common/module-variable.ts';
import { UserCodeError } from '../../../common/user-code-error.ts';
import type { Plan } from '../../../definitions/define/plan.ts';
import type { Run, RunOptions } from './run-types.ts';
import { withConsoleIn } from '../traced-console.ts';
import {
  hasWatchedModules,
  releaseRouter,
  routeVariables,
  type SharedVariable,
  type VariableRouter,
} from '../watched-module.ts';
import { NewProcesses, VariableUses } from './variable-routers.ts';

type RunOnce = (plan: Plan, options: RunOptions) => Promise<Run>;

/** A run, with the world and the router of its last execution. */
interface RoutedRun<Router> {
  readonly run: Run;
  readonly world: World;
  readonly router: Router;
}

/** Runs the plan again. Each restarted node gets its own variables, except those that are kept. */
type Repeat = (isKept: (variable: SharedVariable) => boolean) => Promise<RoutedRun<NewProcesses>>;

/**
 * Runs a plan, and repeats it if its pass may depend on a variable.
 * @throws UserCodeError if the repetition fails
 */
export async function checkModuleState(
  plan: Plan,
  options: RunOptions,
  runOnce: RunOnce,
): Promise<Run> {
  // A caller that limits the events looks for a failure, and does not report a pass.
  if (!hasWatchedModules() || options.maxEvents !== undefined) return await runOnce(plan, options);
  const { run, router: uses } = await runRouted(
    runOnce,
    plan,
    options,
    (world) => new VariableUses(world),
  );
  if (run.result.verdict !== 'pass' || uses.suspects().length === 0) return run;

  const repeat = repeater(runOnce, options.replayPlan?.() ?? plan, options, uses);
  // The user has already seen the output of the code.
  const outcome = await withConsoleIn(new Trace('off'), () =>
    judgeRestarts(repeat, uses).catch((error: unknown) => ({
      gap: `the run could not be repeated: ${String(error).split('\n')[0]}`,
    })),
  );
  if ('refusal' in outcome) throw new UserCodeError(outcome.refusal);
  if (outcome.gap === undefined) return run;
  const gap = `whether a crash may reset ${listVariables(uses.suspects())}, because ${outcome.gap}`;
  return { ...run, result: { ...run.result, unchecked: [...(run.result.unchecked ?? []), gap] } };
}

/** Returns the reason to refuse the pass, or else any reason why it could not be checked. */
async function judgeRestarts(
  repeat: Repeat,
  uses: VariableUses,
): Promise<{ readonly refusal: string } | { readonly gap: string | undefined }> {
  const real = await repeat(() => false);
  const { verdict, checkTitle = verdict, reason = '' } = real.run.result;
  if (verdict === 'pass') return { gap: undefined };
  if (verdict !== 'violation' && verdict !== 'crash') return { gap: `the run is then ${verdict}` };
  // The failure must come from the restarts, and not from a test that cannot run twice.
  const control = await repeat(() => true);
  if (control.run.result.verdict !== 'pass')
    return { gap: 'the run fails whenever it is repeated' };
  if (verdict !== 'crash' && behaviourOf(real) === behaviourOf(control))
    return { gap: 'that changes no node, but data that the checks read' };

  const suspects = uses.suspects().filter((one) => !real.router.ofSetup.has(one));
  const culprit = await findCulprit(repeat, suspects);
  const named = culprit === undefined ? suspects : [culprit];
  const nodes = [...new Set(named.flatMap((one) => uses.findersOf(one)))].join(', ');
  const failure = reason.includes(checkTitle) ? reason : `${checkTitle}: ${reason}`;
  return {
    refusal:
      `the run passes only because module-level state survives the crash of ${nodes}: ` +
      `${listVariables(named)}.\nIf a restart resets that state, as in a real process, the run ` +
      `fails: ${failure}\nDeclare a node's state in the function that starts the node, and save ` +
      'what must survive. Declare the state of the test in setup().',
  };
}

/** Returns a variable whose survival alone is enough for a pass, so that no cache is blamed. */
async function findCulprit(
  repeat: Repeat,
  suspects: readonly SharedVariable[],
): Promise<SharedVariable | undefined> {
  if (suspects.length === 1) return suspects[0];
  for (const suspect of suspects.slice(0, MAX_VARIABLES)) {
    const { run } = await repeat((variable) => variable === suspect);
    if (run.result.verdict === 'pass') return suspect;
  }
  return undefined;
}

function repeater(runOnce: RunOnce, plan: Plan, options: RunOptions, uses: VariableUses): Repeat {
  const observers = { trace: undefined, metrics: undefined, recordCalls: undefined };
  const unobserved = { ...options, ...observers, attach: undefined };
  return async (isKept) => {
    // The repetition may have more restarts than the first run.
    for (let restarts = uses.restarted.size; ; restarts *= 2) {
      const newRouter = (world: World): NewProcesses =>
        new NewProcesses(world, uses, restarts, isKept);
      const repeated = await runRouted(runOnce, plan, unobserved, newRouter);
      if (!repeated.router.isShortOfCopies) return repeated;
    }
  };
}

/** @param newRouter is called for each execution of the plan, before its `setup` */
async function runRouted<Router extends VariableRouter>(
  runOnce: RunOnce,
  plan: Plan,
  options: RunOptions,
  newRouter: (world: World) => Router,
): Promise<RoutedRun<Router>> {
  let last: Omit<RoutedRun<Router>, 'run'> | undefined;
  try {
    const run = await runOnce(plan, {
      ...options,
      attach(world) {
        last = { world, router: newRouter(world) };
        routeVariables(world, last.router);
        options.attach?.(world);
      },
      judging(check, stall) {
        // Another run of this thread may have started in the meantime.
        routeVariables(last!.world, last!.router);
        options.judging?.(check, stall);
      },
    });
    return { run, ...last! };
  } finally {
    releaseRouter(last?.router);
  }
}

/** Summarizes everything that the nodes of a run have sent, stored, returned or published. */
function behaviourOf({ run, world }: RoutedRun<unknown>): string {
  const shown = [...world.shown].map(([node, fields]) => [node, [...fields]]);
  return JSON.stringify([run.result.digest, run.history, shown], (_, value: unknown) =>
    typeof value === 'bigint' ? String(value) : value,
  );
}
