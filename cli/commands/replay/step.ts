import { createInterface, type Interface } from 'node:readline';
import pc from 'picocolors';
import { Trace } from '../../../sim/index.ts';
import { FileError } from '../../../framework/common/file-error.ts';
import type { Plan } from '../../../framework/definitions/define/plan.ts';
import { isAsExpected } from '../../../framework/definitions/judge/result.ts';
import { exitCodeOf, ExitCode } from '../../../framework/definitions/judge/exit-code.ts';
import { commandNames, executeLine } from '../../../framework/report/step/step-command.ts';
import { StepError } from '../../../framework/report/step/breakpoint.ts';
import { Stepper, type SteppedRun } from '../../../framework/report/step/stepper.ts';
import { fold } from '../../../framework/report/fold.ts';
import { failureBlock, runLine } from '../../../framework/report/text/run.ts';
import { matches } from '../../../framework/report/trace/filter.ts';
import { unmatchedTexts } from '../../../framework/report/trace/unmatched.ts';
import type { Job, JobReport } from '../../../framework/harness/job/job.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { onInterrupt } from '../../terminal/interrupt.ts';
import { print } from '../../terminal/output.ts';
import { pageWidth, textWidth } from '../../../framework/report/text/node-width.ts';
import { validateView, viewOf } from '../../terminal/trace-view.ts';
import { savedTestRun } from '../../course/saved-test.ts';
import { judgedAlone } from '../../running/judged-alone.ts';
import { Runs } from '../../runs.ts';
import { blaming } from '../../options/error-lines.ts';
import { subject } from '../../options/subject.ts';
import { recordState } from './record-state.ts';
import type { ReplayOptions } from './replay.ts';
import { driftOf } from '../../running/drift.ts';
import { planText } from '../../../framework/definitions/define/stored-values.ts';
import { setIdle } from '../../terminal/progress.ts';
import { writeFile } from '../../../framework/common/node-write-file.ts';

/** The options of `replay` that cannot be combined with `--step`. */
const INCOMPATIBLE = [
  'field',
  'function',
  'grep',
  'event',
  'why',
  'state',
  'lines',
  'metrics',
  'perfetto',
  'shiviz',
  'json',
] as const;

/** `replay --step`: steps through a run, reading commands from a prompt or from standard input. */
export async function stepCommand(what: string, options: ReplayOptions): Promise<number> {
  const conflict = INCOMPATIBLE.find((name) => options[name] !== undefined);
  if (conflict !== undefined) throw new UsageError(`--${conflict} cannot be combined with --step`);
  if (savedTestRun(what, options) !== undefined) {
    throw new UsageError(
      '--step needs a run of the simulator. For a test, use "faultlab test --debug".',
    );
  }
  const view = viewOf(options);
  const found = subject(what, options);
  const { scenario, choices, isOtherCode, job, recorded, file } = found;
  const interrupted = onInterrupt();
  const runs = await Runs.open(scenario, choices, interrupted);
  try {
    const { name, once } = runs.info;
    if (once)
      throw new UsageError(`${name} is a single measurement, so it has no trace to step through`);
    const done = await runs.run({ ...job, recordFates: true }).catch(blaming(file));
    if (done === undefined) return ExitCode.interrupted;
    const report = judgedAlone(found, done);
    const { result } = report;
    // The run killed its worker, so there is no trace to step through.
    if (result.digest === '') {
      print(failureBlock(result, undefined, textWidth()));
      return exitCodeOf(result);
    }
    const run = asStepped(report, '');
    validateView(view, run.trace, result.events);
    const width = Math.min(textWidth(), pageWidth());
    print(isAsExpected(result) ? runLine(result, width) : failureBlock(result, undefined, width));
    for (const text of unmatchedTexts(report)) print(pc.yellow(text));
    const drift = isOtherCode ? undefined : driftOf(recorded, report);
    if (drift !== undefined) print(pc.yellow(drift.text));
    print('\nPress Enter for the next event. Type "help" for all commands, or "q" to quit.');
    const stepper = new Stepper(run, {
      width: pageWidth(),
      isShown: (record) => matches(record, view.filter),
      rerun: (plan, label) => rerun(runs, plan, label),
      recordState: (stepped, request) => recordState(runs, stepped, request),
      save: savePlan,
    });
    await readCommands(stepper, interrupted);
    if (interrupted.aborted) return ExitCode.interrupted;
    return drift?.isSameCode === true ? ExitCode.nondeterminism : exitCodeOf(result);
  } finally {
    await runs.close();
  }
}

/** Reads and executes commands until the user quits or the input ends. */
async function readCommands(stepper: Stepper, interrupted: AbortSignal): Promise<void> {
  const isTerminal = process.stdin.isTTY && process.stdout.isTTY;
  const lines = createInterface({
    input: process.stdin,
    output: process.stdout,
    terminal: isTerminal,
    completer: (line: string) => completions(line, stepper),
  });
  interrupted.addEventListener('abort', () => lines.close());
  // In raw mode Ctrl-C arrives as a key, so raise the signal that the other commands handle.
  lines.on('SIGINT', () => process.kill(process.pid, 'SIGINT'));
  print(stepper.here().join('\n'));
  ask(lines, stepper, isTerminal);
  for await (const line of lines) {
    // Echo piped commands, so that the output reads like an interactive session.
    if (!isTerminal) print(stepper.prompt + line);
    setIdle(false);
    const output = await executeSafely(stepper, line);
    if (output === undefined || interrupted.aborted) break;
    if (output.length > 0) print(output.join('\n'));
    ask(lines, stepper, isTerminal);
  }
  lines.close();
}

function ask(lines: Interface, stepper: Stepper, isTerminal: boolean): void {
  setIdle(true);
  if (!isTerminal) return;
  lines.setPrompt(pc.bold(stepper.prompt));
  lines.prompt();
}

/** Executes one command. An invalid command prints an error and does not end the session. */
async function executeSafely(
  stepper: Stepper,
  line: string,
): Promise<readonly string[] | undefined> {
  try {
    return await executeLine(stepper, line);
  } catch (error) {
    if (!(error instanceof StepError || error instanceof FileError)) throw error;
    const lines = error.message.split('\n');
    return lines.flatMap((text) => fold(text, pageWidth())).map(pc.red);
  }
}

function completions(line: string, { names }: Stepper): [string[], string] {
  const words = line.split(' ');
  const last = words.at(-1) ?? '';
  const known = words.length === 1 ? commandNames : names;
  return [known.filter((name) => name.startsWith(last)).map((name) => `${name} `), last];
}

async function rerun(runs: Runs, plan: Plan, name: string): Promise<SteppedRun> {
  const job: Job = { from: { plan }, isTraced: true, recordFates: true };
  const report = await runs.run(job);
  if (report === undefined) throw new StepError('interrupted');
  return asStepped(report, name);
}

/** @throws StepError if the run killed its worker, which loses the trace */
function asStepped(report: JobReport, name: string): SteppedRun {
  const { plan, result, trace, history, fates } = report;
  if (plan !== undefined && result.digest !== '') {
    return { name, plan, result, trace: Trace.from(trace), history, fates };
  }
  const why = `${result.verdict}: ${result.reason ?? ''}`;
  throw new StepError(`the run killed its worker, so it has no trace: ${why}`);
}

function savePlan(file: string, plan: Plan): void {
  writeFile(file, planText(plan), { isNew: true });
}
