import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { writeReport } from './report-file.ts';
import { withReporter } from './with-reporter.ts';

let root = '';
beforeEach(() => (root = mkdtempSync(path.join(tmpdir(), 'faultlab-report-'))));
afterEach(() => rmSync(root, { recursive: true }));

test.each(['junit', 'html'])(
  'an unwritable path for %s is reported before the sweep',
  async (name) => {
    const file = path.join(root, 'a-file');
    writeFileSync(file, '');
    const command = vi.fn<() => number>(() => 0);
    const to = (where: string): Promise<number> =>
      withReporter({ reporter: [`${name}=${where}`] }, undefined, command);

    await expect(to(root)).rejects.toThrow('is a folder; give a file name');
    await expect(to(path.join(file, 'x'))).rejects.toThrow('cannot be written');
    expect(command).not.toHaveBeenCalled();
    expect(await to(path.join(root, 'new/x'))).toBe(0);
  },
);

test('a report replaces an earlier one and leaves no temporary file', () => {
  const file = path.join(root, 'new/x');
  writeReport(file, 'one');
  writeReport(file, 'two');

  expect(readFileSync(file, 'utf8')).toBe('two');
  expect(readdirSync(path.dirname(file))).toEqual(['x']);
});
