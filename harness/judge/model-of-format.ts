import type { HistoryFormat } from '../../porcupine-ts/index.ts';

/** The default model for a history file that names none, by file format. */
export const MODEL_OF_FORMAT: Readonly<Record<HistoryFormat, string>> = {
  jsonl: 'versioned-kv',
  jepsen: 'cas-register',
  'porcupine-kv': 'append',
};
