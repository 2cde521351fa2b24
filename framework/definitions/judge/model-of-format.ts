import { type HistoryFormat, transactionModelOf } from '../../../porcupine-ts/index.ts';
import { headerOf } from './run-reading.ts';

/** The default model for a history file that names none, by file format. */
const MODEL_OF_FORMAT: Readonly<Record<HistoryFormat, string>> = {
  jsonl: 'versioned-kv',
  jepsen: 'cas-register',
  'porcupine-kv': 'append',
  textbook: 'register',
};

/**
 * Returns the name of the model for a history file that names none.
 * @param start - the file's content, or its first chunk
 */
export function defaultModelName(start: string, format: HistoryFormat): string {
  const mayHaveTransactions =
    format === 'jepsen' || /"op"\s*:\s*"txn"/.test(start.slice(0, 20_000));
  return (mayHaveTransactions ? transactionModelOf(start) : undefined) ?? MODEL_OF_FORMAT[format];
}

/** Returns true if `model` is only the default for a file, so that a plain store may replace it. */
export function mayBePlainStore(start: string, model: { readonly name: string }): boolean {
  return model.name === MODEL_OF_FORMAT.jsonl && headerOf(start).model === undefined;
}
