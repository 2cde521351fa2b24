import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { type Case, historyOf, judge } from './checker-cases.ts';
import { peakMb } from './peak.ts';

/** The memory usage of a process that checked one history. */
export interface Memory {
  /** Peak resident memory in MB, including Node, the history and the checker. */
  readonly peakMb: number;
  /** Resident memory before the check started, in MB. */
  readonly beforeMb: number;
}

const CHILD_FLAG = '--memory-of';

/** Checks the history of a case in a child process and returns its memory usage. */
export function memoryOf(each: Case): Memory {
  const script = fileURLToPath(import.meta.url);
  const child = spawnSync(process.execPath, [script, CHILD_FLAG, JSON.stringify(each)], {
    encoding: 'utf8',
  });
  if (child.status !== 0) throw new Error(`the child failed: ${child.stderr}`);
  return JSON.parse(child.stdout) as Memory;
}

function measureHere(each: Case): Memory {
  const history = historyOf(each);
  const beforeMb = process.memoryUsage.rss() / 1e6;
  judge(each, history);
  return { beforeMb, peakMb: peakMb() };
}

const flag = process.argv.indexOf(CHILD_FLAG);
if (flag > 0) {
  const each = JSON.parse(process.argv[flag + 1]!) as Case;
  process.stdout.write(JSON.stringify(measureHere(each)));
}
