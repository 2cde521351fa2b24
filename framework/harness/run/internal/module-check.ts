/** Decides from repeated runs whether a pass depends on a module-level variable. */
import type { World } from '../../../../sim/index.ts';
import { listVariables, MAX_VARIABLES } from '../../../common/module-variable.ts';
import type { SharedVariable } from '../watched-module.ts';
import type { Run } from './run-types.ts';
import type { Exceptions, NewProcesses, VariableUses } from './variable-routers.ts';

/** A run, with the world and the router of its last execution. */
export interface RoutedRun<Router> {
  readonly run: Run;
  readonly world: World;
  readonly router: Router;
}

/** Runs the plan again. Each restarted node gets its own variables, except those that are kept. */
export type Repeat = (
  isKept: Exceptions['isKept'],
  withoutSetup?: Exceptions['withoutSetup'],
) => Promise<RoutedRun<NewProcesses>>;

/** The reason to refuse a pass, or else any reason why some variables could not be checked. */
export type Outcome =
  | { readonly refusal: string }
  | { readonly gap: string | undefined; readonly variables?: readonly SharedVariable[] };

/**
 * Repeats the run with real restarts. A new process cannot get an object that `setup` has changed.
 * But `setup` often only resets that object, and the run is then the same without its change.
 */
export async function judgeRestarts(repeat: Repeat, uses: VariableUses): Promise<Outcome> {
  const real = await repeat(() => false);
  const uncopied = uses.suspects().filter((one) => real.router.ofSetup.has(one));
  if (real.run.result.verdict !== 'pass' || uncopied.length === 0)
    return await judgeRepetition(real, repeat, uses);

  const control = behaviourOf(await repeat(() => true));
  const onlyReset: SharedVariable[] = [];
  for (const variable of uncopied.slice(0, MAX_VARIABLES)) {
    // The run may be impossible without the object, as when a check needs it.
    const without = await repeat(() => true, [...onlyReset, variable]).catch(() => undefined);
    if (without?.run.result.verdict === 'pass' && behaviourOf(without) === control)
      onlyReset.push(variable);
  }
  if (onlyReset.length > 0) {
    const withoutSetup: Repeat = (isKept) => repeat(isKept, onlyReset);
    const outcome = await judgeRepetition(await withoutSetup(() => false), withoutSetup, uses);
    if ('refusal' in outcome || outcome.gap !== undefined) return outcome;
  }
  const variables = uncopied.filter((one) => !onlyReset.includes(one));
  const gap = 'setup() has stored an object or a function there, which cannot be copied';
  return { gap: variables.length > 0 ? gap : undefined, variables };
}

/** @param real the repetition in which no variable was kept */
async function judgeRepetition(
  real: RoutedRun<NewProcesses>,
  repeat: Repeat,
  uses: VariableUses,
): Promise<Outcome> {
  const { verdict, checkTitle = verdict, reason = '' } = real.run.result;
  if (verdict === 'pass') return { gap: undefined };
  if (verdict !== 'violation' && verdict !== 'crash') return { gap: `the run is then ${verdict}` };
  // The failure must come from the restarts, and not from a test that cannot run twice.
  const control = await repeat(() => true);
  if (control.run.result.verdict !== 'pass')
    return { gap: 'the run fails whenever it is repeated' };
  if (verdict !== 'crash' && behaviourOf(real) === behaviourOf(control))
    return { gap: 'resetting it changes only data that the checks read' };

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

/** Summarizes everything that the nodes of a run have sent, stored, returned or published. */
function behaviourOf({ run, world }: RoutedRun<unknown>): string {
  const shown = [...world.shown].map(([node, fields]) => [node, [...fields]]);
  return JSON.stringify([run.result.digest, run.history, shown], (_, value: unknown) =>
    typeof value === 'bigint' ? String(value) : value,
  );
}
