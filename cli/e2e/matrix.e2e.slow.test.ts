/** Tests the `bugs matrix` command. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { MatrixRow, MatrixSummary } from '../../tools/grade/matrix/kill-matrix.ts';
import { run, type Outcome } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-matrix-');

const matrix = (line: string): Promise<Outcome> => run(`bugs matrix ${line}`, { cwd: folder });

function read({ out }: Outcome): { rows: MatrixRow[]; summary: MatrixSummary } {
  const lines = out.trim().split('\n');
  const rows = lines.slice(0, -1).map((line) => JSON.parse(line) as MatrixRow);
  return { rows, ...(JSON.parse(lines.at(-1) ?? '') as { summary: MatrixSummary }) };
}

/** Removes wall-clock times, which are the only fields that may differ between two matrices. */
const timeless = (rows: readonly MatrixRow[]): unknown =>
  JSON.parse(JSON.stringify(rows), (key, value: unknown) => (key === 'wallMs' ? 0 : value));

describe('bugs matrix', () => {
  test('reports how each bug is caught, independently of the number of workers', async () => {
    const line = 'R13 KV1 --most 3 --ranges 1 --json';
    const [one, two] = await Promise.all([
      matrix(`${line} --jobs 1 --md table.md`),
      matrix(`${line} --jobs 2 --view`),
    ]);
    const { rows, summary } = read(one);

    expect([one, two].map((outcome) => outcome.err)).toEqual(['', '']);
    expect(one.code).toBe(0);
    expect(rows.map(({ specimen, killed }) => [specimen, killed])).toEqual([
      ['KV1', true],
      ['R13', true],
    ]);
    const found = rows[1]!.kills.map(({ scenario, view, check }) => [scenario, view, check]);
    expect(found).toEqual([
      ['raft/figure-8-by-hand', true, 'Commit Rule'],
      ['raft/figure-8-by-hand', false, 'agreement'],
      ['raft/chaos-5', true, 'Commit Rule'],
      ['raft/chaos-5', false, null],
      ['raft/hunt-5', true, 'Commit Rule'],
      ['raft/hunt-5', false, 'agreement'],
    ]);
    expect(summary).toMatchObject({ specimens: 2, killed: 2, falseAlarms: 0, exitCode: 0 });
    const shown = rows.map((row) => {
      return { ...row, kills: row.kills.filter(({ view }) => view !== false) };
    });
    expect(timeless(read(two).rows)).toEqual(timeless(shown));
    expect(readFileSync(join(folder, 'table.md'), 'utf8')).toContain('| **R13** |');
  });

  test('a missed bug is reported and sets exit code 1', async () => {
    const { code, out } = await matrix('R27 --scenario raft/chaos-3 --most 1 --ranges 1 --no-view');

    expect(code).toBe(1);
    expect(out).toMatch(/^R27 +MISSED/m);
    expect(out).toMatch(/^0 of 1 bugs caught; missed: R27/m);
  });
});
