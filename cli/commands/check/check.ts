// This command imports only the checker, not the simulator, so that it starts quickly.
import {
  checkOperations,
  formatOf,
  models,
  parseAnnotatedHistory,
  siftJsonl,
  transactionModels,
  type AnnotatedHistory,
  type AnyModel,
  type HistoryFormat,
  type HistoryWarning,
  type Operation,
} from '../../../porcupine-ts/index.ts';
import { FileError } from '../../../framework/harness/files/file-error.ts';
import { checkHistory, levelsOf } from '../../../framework/harness/judge/check-history.ts';
import {
  duplicateWarnings,
  checkerWarnings,
} from '../../../framework/harness/judge/history-messages.ts';
import { ExitCode, exitCodeOfVerdict } from '../../../framework/harness/judge/exit-code.ts';
import type { PicturedHistory } from '../../../framework/report/page/judged-page.ts';
import { visible } from '../../../framework/report/text/fold.ts';
import { UsageError } from '../../../framework/harness/judge/usage-error.ts';
import { print, printJson } from '../../terminal/output.ts';
import { nameOfInput, openHistory, startingWith } from './history-input.ts';
import { withInitialState, modelNamed, modelOfFile } from './model.ts';
import { outcomeJson, outcomeText } from './outcome.ts';
import { SearchLimits } from './search-limits.ts';
import { EVENTUAL_WORKLOADS, workloadNotes } from './workload-notes.ts';
import { clockNotes } from './clock-notes.ts';
import { initialNotes } from './initial-notes.ts';
import { mayBePlainStore } from '../../../framework/harness/judge/model-of-format.ts';
import { savedReading, withPending } from '../../../framework/harness/judge/run-reading.ts';
import { listAsLines } from '../../../porcupine-ts/formats/json-list.ts';
import { plainStoreOf } from '../../../porcupine-ts/formats/plain-store.ts';

type History = readonly Operation<unknown, unknown>[];

export interface CheckCommandOptions {
  /**
   * The name of a built-in model, or a file that exports a model. By default, a history from a
   * Faultlab run uses that run's model, and any other history uses the default model of its format.
   */
  readonly model?: string;
  /** The file format. Default: detected from the content. */
  readonly format?: string;
  /** The consistency or isolation level to check. Default: the model's strongest. */
  readonly consistency?: string;
  /** The initial state of each object in the history. Default: the model's initial state. */
  readonly initial?: string;
  readonly maxSteps?: string;
  /** The time limit, such as `30s`. Default: none. */
  readonly timeout?: string;
  /** Assumes that a put cannot take effect after it returned ErrMaybe. */
  readonly closedMaybe?: boolean;
  /** True to use the general linearizability search even if the model has a faster algorithm. */
  readonly search?: boolean;
  readonly json?: boolean;
  /** Path of an HTML page to write for the history. */
  readonly html?: string;
}

/** `check FILE`: checks a recorded history against a consistency level. `-` is standard input. */
export async function checkCommand(file: string, options: CheckCommandOptions): Promise<number> {
  const limits = new SearchLimits(options.maxSteps, options.timeout);
  const named = options.model === undefined ? undefined : await modelNamed(options.model);
  const page = options.html === undefined ? undefined : await pageFor(options.html, file);
  const { format, start, chunks, numbering } = await openAs(file, options.format);
  if (format === 'textbook' && options.initial !== undefined) {
    throw new UsageError(
      '--initial cannot be used with this notation; write R(x)NIL for a read of the initial value',
    );
  }
  const usual = named ?? (await modelOfFile(start, format));
  const seen: string[] = [];
  const plain =
    named === undefined && mayBePlainStore(start, usual) ? plainStoreOf(chunks, seen) : undefined;
  const lines = startingWith(seen, chunks);
  const asked = plain?.model ?? usual;
  const ofRun = savedReading(start, asked.name);
  const level = parseLevel(options.consistency ?? ofRun?.level, asked);
  const isClosed = options.closedMaybe === true && asked.name.startsWith('versioned-kv');
  const opened = (history: History): History =>
    isClosed ? history : withPending(history, asked, ofRun);
  const algorithm = options.search === true ? 'search' : 'auto';
  const isWhole = [options.html, options.initial, options.search, level].some(
    (each) => each !== undefined,
  );
  const isSifted = !isWhole && format === 'jsonl' && asked === models['versioned-kv'];
  const passes = (key: History): boolean =>
    checkOperations(asked, opened(key), limits.remaining()).verdict === 'ok';
  const parse = (): AnnotatedHistory<unknown, unknown> =>
    plain?.parse(options.initial !== undefined) ?? parseAnnotatedHistory(lines, format, asked);
  const read = reading(file, isSifted ? () => siftJsonl(lines, passes) : parse, numbering);
  const { annotations, failed = [], size, whole = () => read.history } = read;
  const initialized = withInitialState(asked, read.history, options.initial);
  const outcome = checkHistory({
    ...initialized,
    history: opened(initialized.history),
    failed,
    whole: size && { ...size, build: () => opened(whole()) },
    level,
    isOfRun: ofRun !== undefined,
    algorithm,
    limits: () => limits.remaining(),
  });
  limits.clearProgress();
  const isJepsenViolation = format === 'jepsen' && outcome.verdict === 'violation';
  const mayLackInitial =
    outcome.verdict === 'violation' && options.initial === undefined && format !== 'textbook';
  const ignoresClosed = options.closedMaybe === true && !isClosed;
  const notes = [
    ...(ignoresClosed
      ? [{ message: `--closed-maybe has no effect on the model ${asked.name}` }]
      : []),
    ...numbering,
    ...checkerWarnings(outcome, ofRun?.warning),
    ...(read.warnings ?? []),
    ...(format === 'jsonl' && outcome.verdict === 'violation' ? clockNotes(read.history) : []),
    ...(mayLackInitial ? initialNotes(outcome) : []),
    ...(isJepsenViolation ? workloadNotes(file, asked) : []),
  ];
  const warnings = [...notes, ...duplicateWarnings(outcome)];
  if (options.json === true) printJson(outcomeJson(file, outcome, warnings));
  else print(outcomeText(outcome, notes));
  page?.({ ...outcome, file, annotations, warnings, algorithm });
  return outcome.verdict === 'pass' ? ExitCode.asExpected : exitCodeOfVerdict(outcome.verdict);
}

/** Opens a history, and rewrites a JSON array as lines. `numbering` explains their numbers. */
async function openAs(
  file: string,
  given: string | undefined,
): Promise<{
  format: HistoryFormat;
  start: string;
  chunks: IterableIterator<string>;
  numbering: HistoryWarning[];
}> {
  const { start, lines } = await openHistory(file);
  const format = (given as HistoryFormat | undefined) ?? formatOf(start);
  const list = format === 'jsonl' ? reading(file, () => listAsLines(start, lines)) : undefined;
  if (list === undefined) return { format, start, chunks: lines, numbering: [] };
  const { text, warning } = list;
  return { format, start: text, chunks: [text].values(), numbering: warning ? [warning] : [] };
}

/** Returns a function that writes the HTML page. The page code is imported only when needed. */
async function pageFor(out: string, file: string): Promise<(judged: PicturedHistory) => void> {
  const { prepareHistoryHtml, writeHistoryHtml } = await import('./history-html.ts');
  prepareHistoryHtml(out, file);
  return (judged) => writeHistoryHtml(out, judged);
}

/** @throws UsageError if the model does not have the level */
function parseLevel(text: string | undefined, model: AnyModel): string | undefined {
  const levels = levelsOf(model);
  if (text === undefined || levels.includes(text)) return text;
  const others = Object.values({ ...models, ...transactionModels })
    .filter((each) => levelsOf(each).includes(text))
    .map(({ name }) => name);
  const advice = others.length === 0 ? '' : `, or use one of the models ${others.join(', ')}`;
  throw new UsageError(
    `--consistency: the model ${model.name} has no level "${text}"; ` +
      `choose ${levels.join(', ')}${advice}`,
  );
}

/** Calls `read`, and adds the file's name and a note to any error that it throws. */
function reading<T>(file: string, read: () => T, [note]: readonly HistoryWarning[] = []): T {
  try {
    return read();
  } catch (error) {
    // The parser's message has the line number but not the file name.
    if (error instanceof Error && !(error instanceof FileError)) {
      const noted = note === undefined ? '' : ` (${note.message})`;
      error.message = visible(`${nameOfInput(file)}: ${error.message}${hint(error)}${noted}`);
    }
    throw error;
  }
}

/**
 * Suggests another model after an unknown operation, which usually means that the model is wrong.
 */
function hint({ message }: Error): string {
  if (!/unknown operation|expected a step like/.test(message)) return '';
  const names = Object.keys({ ...models, ...transactionModels });
  const maelstrom = message.includes('operation "add"') ? `. ${EVENTUAL_WORKLOADS}` : '';
  return ` (is --model right? The models are ${names.join(', ')})${maelstrom}`;
}
