/**
 * Converts histories to the format that the Porcupine program (`checker/main.go`) reads, so that
 * Porcupine and Faultlab's checker get the same input.
 */
import * as fs from 'node:fs';
import { join } from 'node:path';
import {
  type HistoryFormat,
  models,
  type Operation,
  parseHistory,
} from '../../../porcupine-ts/index.ts';
import { versionedKvHistory, type WorkloadOptions } from '../checker-workloads.ts';

export interface History {
  readonly model: string;
  readonly operations: readonly Operation<unknown, unknown>[];
}

/** The folders of test histories in Porcupine's Go module, with the format and model of each. */
const folders: readonly [folder: string, format: HistoryFormat, model: string][] = [
  ['jepsen', 'jepsen', 'cas-register'],
  ['kv', 'porcupine-kv', 'append'],
];

export function publicHistories(porcupine: string): History[] {
  return folders.flatMap(([folder, format, model]) => {
    const path = join(porcupine, 'test_data', folder);
    return fs.readdirSync(path).map((file): History => {
      const text = fs.readFileSync(join(path, file), 'utf8');
      return { model, operations: parseHistory(text, format, models[model]!) };
    });
  });
}

export function generatedHistory(options: WorkloadOptions): History {
  return { model: 'versioned-kv', operations: versionedKvHistory(options) };
}
