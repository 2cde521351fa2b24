// This command imports only the checker, not the simulator, so that it starts quickly.
import {
  checkOperations,
  describeCall,
  describeMinimal,
  describeOperation,
  effectOfFailed,
  formatOf,
  minimise,
  models,
  openMaybe,
  parseAnnotatedHistory,
  siftJsonl,
  type AnyModel,
  type CheckResult,
  type HistoryFormat,
  type HistoryLineMetadata,
  type MinimalHistory,
  type Operation,
  type UnknownReason,
  type VersionedKvOperation,
} from '../../../porcupine-ts/index.ts';
import type { Verdict } from '../../../harness/judge/verdict.ts';
import { FileError } from '../../../harness/files/file-error.ts';
import { ExitCode, exitCodeOfVerdict } from '../../../report/exit-code.ts';
import { visible } from '../../../report/text/fold.ts';
import { verdictText, wrap } from '../../../report/text/run.ts';
import { UsageError } from '../../terminal/errors.ts';
import type { Judged } from '../../../report/page/judged-page.ts';
import { nameOfInput, openHistory } from './history-input.ts';
import { withInitialState, modelNamed, modelOfFile } from './model.ts';
import { print, printJson, textWidth } from '../../terminal/output.ts';

type History = readonly Operation<unknown, unknown>[];

/** Maps the checker library's verdicts to Faultlab's. */
const VERDICTS = { ok: 'pass', illegal: 'violation', unknown: 'unknown' } as const;

/**
 * The message for each reason of an inconclusive check. This command sets no deadline or signal.
 */
const UNDECIDED: Readonly<Record<UnknownReason, string>> = {
  steps: 'inconclusive: the search reached --max-steps',
  memory: 'inconclusive: too many operations are concurrent, so the search needs more than 1 GiB',
  time: 'inconclusive: the search timed out',
  aborted: 'inconclusive: the search was aborted',
};

export interface CheckCommandOptions {
  /**
   * A model's name, or a file that exports one. Default: the recorded run's or the format's model.
   */
  readonly model?: string;
  /** The file format. Default: detected from the content. */
  readonly format?: string;
  /** The initial state of each object. Default: the model's own. */
  readonly initial?: string;
  readonly maxSteps?: string;
  /** Assumes that a put cannot take effect after it returned ErrMaybe. */
  readonly closedMaybe?: boolean;
  /** Uses the general search even if the model has an exact algorithm. */
  readonly search?: boolean;
  readonly json?: boolean;
  /** Path of an HTML page to write for the history. */
  readonly html?: string;
}

/** `check FILE`: checks whether a recorded history is linearizable. `-` reads standard input. */
export async function checkCommand(file: string, options: CheckCommandOptions): Promise<number> {
  const maxSteps = stepsOf(options.maxSteps);
  const named = options.model === undefined ? undefined : await modelNamed(options.model);
  const page = options.html === undefined ? undefined : await pageFor(options.html, file);
  const { start, lines } = await openHistory(file);
  const format = (options.format as HistoryFormat | undefined) ?? formatOf(start);
  const asked = named ?? (await modelOfFile(start, format));
  // By default, assume that a request may be delivered after its client got ErrMaybe.
  const isOpen = asked.name.startsWith('versioned-kv') && options.closedMaybe !== true;
  const opened = (history: History): History =>
    isOpen ? openMaybe(history as readonly VersionedKvOperation[]) : history;
  const algorithm = options.search === true ? 'search' : 'auto';
  const isWhole = [options.html, options.initial, options.search].some(
    (each) => each !== undefined,
  );
  const isSifted = !isWhole && format === 'jsonl' && asked === models['versioned-kv'];
  const read = reading(file, () =>
    isSifted
      ? siftJsonl(lines, (key) => checkOperations(asked, opened(key)).verdict === 'ok')
      : parseAnnotatedHistory(lines, format, asked),
  );
  const { annotations, failed = [] } = read;
  const { model, history: recorded } = withInitialState(asked, read.history, options.initial);
  const history = opened(recorded);
  const found = {
    ...checkOperations(model, history, { maxSteps, algorithm }),
    operations: read.history.length,
    ...read.size,
  };
  // An empty history proves nothing, so it is not a pass.
  const verdict: Verdict = found.operations === 0 ? 'vacuous' : VERDICTS[found.verdict];
  const minimal = found.violation && minimise(model, history, found.violation);
  const result =
    minimal === undefined ? found : explainFailedOperation(model, found, minimal, failed);
  const judged = { file, model, history, result, verdict, minimal };
  if (options.json === true) printJson(asJson(judged));
  else print(asText(judged));
  page?.({ ...judged, annotations, undecided: undecided(result), maxSteps, algorithm });
  return verdict === 'pass' ? ExitCode.asExpected : exitCodeOfVerdict(verdict);
}

/** Returns a function that writes the HTML page. The page code is imported only when needed. */
async function pageFor(
  out: string,
  file: string,
): Promise<(judged: import('../../../report/page/judged-page.ts').PicturedHistory) => void> {
  const { prepareHistoryHtml, writeHistoryHtml } = await import('./history-html.ts');
  prepareHistoryHtml(out, file);
  return (judged) => writeHistoryHtml(out, judged);
}

function stepsOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const value = Number(text);
  if (Number.isInteger(value) && value > 0) return value;
  throw new UsageError(`--max-steps: expected a positive integer, not "${text}"`);
}

/** Calls `read`, and adds the file's name to any error that it throws. */
function reading<T>(file: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    // The parser's message has the line number but not the file name.
    if (error instanceof Error && !(error instanceof FileError)) {
      error.message = visible(`${nameOfInput(file)}: ${error.message}${hint(error)}`);
    }
    throw error;
  }
}

/**
 * Suggests another model after an unknown operation, which usually means that the model is wrong.
 */
function hint({ message }: Error): string {
  if (!message.includes('unknown operation')) return '';
  return ` (is --model right? The models are ${Object.keys(models).join(', ')})`;
}

/** Improves the reason if the violation is caused by an operation that was recorded as failed. */
function explainFailedOperation(
  model: AnyModel,
  result: CheckResult<unknown, unknown>,
  minimal: MinimalHistory<unknown, unknown>,
  failed: readonly Operation<unknown, unknown>[],
): CheckResult<unknown, unknown> {
  const { violation } = result;
  const culprit = effectOfFailed(model, minimal, failed);
  if (violation === undefined || culprit === undefined) return result;
  const reason =
    `${describeOperation(model, violation.operation)} shows the effect of an operation that is ` +
    `recorded as failed: client ${String(culprit.clientId)}: ${describeCall(model, culprit)} ` +
    `(line ${lineOf(culprit)})`;
  return { ...result, violation: { ...violation, kind: 'effect of a failed operation', reason } };
}

function undecided({ reason }: CheckResult<unknown, unknown>): string | undefined {
  return reason && UNDECIDED[reason];
}

function asText({ model, history, result, verdict, minimal }: Judged): string {
  const { operations, partitions, reason, steps, violation } = result;
  const counts = `${counted(operations, 'operation')} in ${counted(partitions, 'partition')}`;
  const how = steps === 0 ? 'decided without search' : counted(steps, 'search step');
  const lines = [`${verdictText(verdict)}  ${counts}, model ${model.name}: ${how}`];
  const width = textWidth();
  if (verdict === 'vacuous')
    lines[0] = `${verdictText(verdict)}  the history has no operations to check`;
  if (reason !== undefined) lines.push(`  ${undecided(result)}; this is not a pass`);
  if (violation !== undefined && minimal !== undefined) {
    const core = describeMinimal(model, history, minimal, {
      placeOf: (index) => lineOf(history[index]!),
      placeName: 'line',
    });
    lines.push(...wrap(violation.reason, '  ', width), '');
    lines.push(
      ...visible(core)
        .split('\n')
        .map((line) => `  ${line}`),
    );
  }
  return lines.join('\n');
}

function asJson({ file, model, history, result, verdict, minimal }: Judged): object {
  const { operations, partitions, steps, violation } = result;
  const described = (index: number): object => {
    const operation = history[index]!;
    const { clientId: client, call, return: end, input, output } = operation;
    const text = describeOperation(model, operation);
    return { line: lineOf(operation), client, call, return: end, input, output, text };
  };
  return {
    format: 1,
    file,
    model: model.name,
    verdict,
    operations,
    partitions,
    steps,
    undecided: result.reason,
    kind: violation?.kind,
    reason: violation?.reason,
    partition: violation?.partition,
    culprit: violation && described(violation.index),
    involved: violation?.operations.map(described),
    core: minimal?.core.map(described),
    relaxed: minimal?.relaxed.length,
    before: minimal?.before.length || undefined,
  };
}

/** Returns the line of the file that an operation was read from. */
function lineOf({ metadata }: Operation<unknown, unknown>): number {
  return (metadata as HistoryLineMetadata).line;
}

/** Formats a count with a singular or plural noun. */
function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}
