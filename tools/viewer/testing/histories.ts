import {
  checkOperations,
  linearizationInfo,
  minimise,
  type Annotation,
  type CheckOptions,
  type LinearizationInfo,
  type Model,
  type Operation,
} from '../../../porcupine-ts/index.ts';
import { historyPage } from '../../../framework/report/page/history-page.ts';
import { PageFile } from '../../../framework/report/page/page-file.ts';
import { HistoryData } from '../history/history-data.ts';

/** The options with which a test checks a history and builds its page. */
export interface Judging extends CheckOptions {
  readonly annotations?: readonly Annotation[];
  /** The length at which descriptions are truncated. Default: no limit. */
  readonly textMax?: number;
}

/** Checks a history, and returns the encoded data of its page. */
export function pictured<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
  { annotations = [], textMax = Infinity, ...options }: Judging = {},
): { info: LinearizationInfo; bytes: Uint8Array } {
  const result = checkOperations(model, history, { ...options, verbose: true });
  const info = linearizationInfo(model, history, result, annotations);
  const minimal = result.violation && minimise(model, history, result.violation);
  const verdicts = { ok: 'pass', illegal: 'violation', unknown: 'unknown' } as const;
  const bytes = historyPage(
    {
      file: 'history.jsonl',
      model: model.name,
      verdict: history.length === 0 ? 'vacuous' : verdicts[result.verdict],
      ...(result.verdict === 'unknown' ? { undecided: 'undecided within the budget' } : {}),
      steps: result.steps,
      remarks: [],
      info,
      notes: history.map((_, index) => ({ line: index + 1, more: '' })),
      core: minimal && {
        operations: minimal.core,
        relaxed: minimal.relaxed.length,
        isMinimal: minimal.isMinimal,
      },
    },
    textMax,
  );
  return { info, bytes };
}

/** Checks a history, and returns its data as the page reads it. */
export function readBack<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
  judging: Judging = {},
): HistoryData {
  return new HistoryData(new PageFile(pictured(model, history, judging).bytes));
}
