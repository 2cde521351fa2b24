import * as fs from 'node:fs';
import {
  checkOperations,
  type HistoryFormat,
  models,
  parseHistory,
} from '../porcupine-ts/index.ts';
import { timeRounds } from './checker-cases.ts';

/** Checking a file takes a few ms at most, so the JIT compiler needs many warm-up rounds. */
const WARM_UP_ROUNDS = 30;

/** The verdict and timing for one of Porcupine's public history files. */
export interface TimedFile {
  readonly file: string;
  readonly operations: number;
  readonly verdict: string;
  readonly expected: string;
  readonly ms: number;
  /** Porcupine's best time for this file, measured on a different machine. */
  readonly goMinMs: number;
}

interface ManifestEntry {
  readonly file: string;
  readonly format: string;
  readonly expected: string;
  readonly go_min_ms: number;
}

/** The optional data folder outside the repository. The path is relative to dist/bench/. */
const folder = new URL('../../../shared/data/porcupine/', import.meta.url);

const readers: Readonly<Record<string, { format: HistoryFormat; model: string }>> = {
  'jepsen-etcd-log': { format: 'jepsen', model: 'cas-register' },
  'jepsen-edn-kv': { format: 'porcupine-kv', model: 'append' },
};

/** Times the checker on all public history files. Returns an empty list if they are missing. */
export function timeFiles(rounds: number): TimedFile[] {
  const manifest = new URL('manifest.json', folder);
  if (!fs.existsSync(manifest)) return [];
  const { files } = JSON.parse(fs.readFileSync(manifest, 'utf8')) as { files: ManifestEntry[] };
  return files.map(({ file, format, expected, go_min_ms: goMinMs }) => {
    const reader = readers[format]!;
    const model = models[reader.model]!;
    const text = fs.readFileSync(new URL(file, folder), 'utf8');
    const history = parseHistory(text, reader.format, model);
    const judge = () => checkOperations(model, history);
    const { verdict, operations } = judge();
    const { median: ms } = timeRounds(judge, rounds, WARM_UP_ROUNDS);
    return { file, operations, verdict, expected, ms, goMinMs };
  });
}
