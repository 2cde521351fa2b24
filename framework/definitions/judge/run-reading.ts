/** Lets a saved history be checked in the way in which its run has checked it. */
import { openMaybe } from '../../../porcupine-ts/models/open-maybe.ts';
import type {
  AnyModel,
  HistoryLineMetadata,
  Operation,
  VersionedKvOperation,
} from '../../../porcupine-ts/index.ts';
import type { Check, FinishedRun } from '../define/check.ts';

type History = readonly Operation<unknown, unknown>[];

/** How a run has read its history. A saved history has this as `reading` in its header. */
export interface RunReading {
  /** The required level, unless it is linearizability. */
  readonly level?: string | undefined;
  /** The IDs of the completed operations that count as pending, such as puts with ErrMaybe. */
  readonly pending: readonly number[];
  /** A warning about this reading, which a check of the file repeats. Only older files have one. */
  readonly warning?: string | undefined;
}

/** Returns a reading for the run's first model. If one of its checks fails, that check decides. */
export function readingOf(checks: readonly Check[], run: FinishedRun): RunReading | undefined {
  const name = checks.find(({ model }) => model !== undefined)?.model;
  const [first, ...others] = checks.filter(
    (one) => one.model === name && (one.operations ?? one.level) !== undefined,
  );
  if (name === undefined || first === undefined) return undefined;
  try {
    const check = others.find((one) => one.judge(run, undefined)?.verdict === 'violation') ?? first;
    const operations = check.operations?.(run);
    const pending = run.history
      .filter(({ status }) => status !== 'failed')
      .filter(
        ({ status }, i) => status === 'ok' && operations && operations[i]!.return === undefined,
      )
      .map(({ id }) => id);
    return { level: check.level, pending };
  } catch {
    // The run's verdict reports the error in the check.
    return undefined;
  }
}

/** The fields of a saved history's first line. */
interface Header {
  readonly model?: unknown;
  readonly scenario?: unknown;
  readonly reading?: RunReading;
}

/** Returns the header of a history file, or an empty object if it has none. */
export function headerOf(text: string): Header {
  const [first = ''] = text.trimStart().split(/[\r\n]/, 1);
  try {
    return first.includes('"kind"') ? (JSON.parse(first) as Header) : {};
  } catch {
    // Ignore the error here, because the history parser reports it.
    return {};
  }
}

/** Returns the reading in a file's header, if the run has used the model with this name. */
export function savedReading(text: string, name: string): RunReading | undefined {
  const { model, reading } = headerOf(text);
  return model === name && Array.isArray(reading?.pending) ? reading : undefined;
}

/**
 * Makes those completed operations of a file pending that may take effect later. A run lists them.
 * In any other file, they are the puts that returned ErrMaybe.
 */
export function withPending(history: History, model: AnyModel, ofRun?: RunReading): History {
  if (ofRun === undefined)
    return model.name.startsWith('versioned-kv')
      ? openMaybe(history as VersionedKvOperation[])
      : history;
  const ids = new Set<unknown>(ofRun.pending);
  return history.map((one) =>
    ids.has((one.metadata as HistoryLineMetadata).id)
      ? { ...one, output: undefined, return: undefined }
      : one,
  );
}
