/** `replay --function`, which prints the last calls of a function. */
import type { JobReport } from '../../../framework/harness/job/job.ts';
import { recordRun } from '../../../framework/harness/job/record-run.ts';
import { showsCode } from '../../../framework/harness/job/shown-code.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { nearest } from '../../../framework/pack/registry.ts';
import {
  functionNameAt,
  type CallRequest,
  type Recording,
} from '../../../framework/definitions/recording/recording.ts';
import { callData, callLines } from '../../../framework/report/text/function-call.ts';
import { pageWidth } from '../../../framework/report/text/node-width.ts';
import { counted } from '../../../framework/report/text/run.ts';
import {
  isStepSelected,
  withUnitHint,
  type TraceFilter,
} from '../../../framework/report/trace/filter.ts';
import type { Runs } from '../../runs.ts';
import { print, printJson, warn } from '../../terminal/output.ts';
import type { View } from '../../terminal/trace-view.ts';
import { scopeOf, traceToAsk, type QuestionOptions } from './questions.ts';

/** The number of calls that are shown of each function, by default and with `--all`. */
const CALLS_MAX = { usual: 5, all: 1000 };

export const NOT_FOR_GO =
  '--function is only for TypeScript and JavaScript. For Go, use --event or --field.';

/** @throws UsageError if the code cannot be recorded, or has no such function */
export async function printCalls(
  runs: Runs,
  report: JobReport,
  view: View,
  options: QuestionOptions,
): Promise<void> {
  if (runs.info.runtime !== undefined) throw new UsageError(NOT_FOR_GO);
  const trace = traceToAsk(report, view);
  if (!showsCode(runs.info, report.result, true))
    throw new UsageError('--function needs your own code (--impl), or a clone of Faultlab');
  // A stack prints a method with its class, which the recorder does not know.
  const name = options.function!.replace(/^.*\.(?=.)/, '');
  if (name !== options.function) warn(`This answer is about every function named ${name}.`);
  const recorded = await recordRun(runs, report, {
    recordsCalls: requestOf(name, report, view.filter),
    recordsPackages: options.package,
  });
  if (recorded === undefined) return;
  if (typeof recorded === 'string')
    throw new UsageError(`--function: the code cannot be shown, because ${recorded}`);
  const recording = recorded.recording!;
  for (const problem of new Set(recording.problems)) warn(`Note: ${problem}.`);
  const heading = headingOf(name, recording, view.filter, scopeOf(report));
  const { kept } = recording.calls!;
  if (options.json === true) {
    warn(heading);
    for (const call of kept) printJson(callData(trace, recording, call));
  } else {
    print(heading);
    for (const call of kept)
      print(['', ...callLines(trace, recording, call, pageWidth())].join('\n'));
  }
}

function requestOf(name: string, { trace }: JobReport, filter: TraceFilter): CallRequest {
  const { nodes, isComplete, fromMs, untilMs } = filter;
  const { event, timeUs: times } = trace.numbers;
  const isInRange = (timeUs: number): boolean =>
    isStepSelected({ timeUs, nodes: [] }, { fromMs, untilMs });
  const [first = 0, last = -1] = [
    event[times.findIndex(isInRange)],
    event[times.findLastIndex(isInRange)],
  ];
  return {
    name,
    nodes,
    events: [first, last],
    max: CALLS_MAX[isComplete === true ? 'all' : 'usual'],
  };
}

/** Says how many calls the answer has, or why it has none. */
function headingOf(
  name: string,
  { calls, sites, packages = [] }: Recording,
  filter: TraceFilter,
  scope: string,
): string {
  const { kept, selected, total } = calls!;
  if (selected > kept.length) {
    const isShared = new Set(kept.map(({ site }) => `${site.file}:${site.line}`)).size > 1;
    const which = isShared
      ? `${kept.length} of ${selected} calls, the last ones of each function named ${name}`
      : `The last ${kept.length} of ${selected} calls of ${name}`;
    return `${which} (--node and --until select others):`;
  }
  if (selected > 0) return `${counted(selected, 'call')} of ${name}:`;
  const elsewhere = `This part of the run has no call of ${name}. ${scope} has ${total}.`;
  if (total > 0) return withUnitHint(elsewhere, filter);
  const names = new Set(sites.flatMap((site) => functionNameAt(site) ?? []));
  const exists = names.delete(name);
  const similar =
    names.size === 0 ? '' : `; similar names: ${nearest(name, [...names]).join(', ')}`;
  if (exists) return `${name} never ran on a node in ${scope.toLowerCase()}${similar}.`;
  const more = packages.length === 0 ? '' : ' For a function of a package, add --package NAME.';
  throw new UsageError(`--function: the recorded code has no function "${name}"${similar}.${more}`);
}
