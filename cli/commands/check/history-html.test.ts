import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { prepareHistoryHtml } from './history-html.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultlab-html-'));
const history = join(folder, 'h.jsonl');
writeFileSync(history, '');
symlinkSync(history, join(folder, 'link.jsonl'));
afterAll(() => rmSync(folder, { recursive: true }));

describe('the output path of the page', () => {
  test.each([
    ['a folder', '.', /is a folder; give a file name/],
    ['in a folder that is not there', 'none/page.html', /cannot be written/],
    ['the history itself', 'h.jsonl', /would overwrite the history/],
    ['another name of it', 'link.jsonl', /is not a regular file/],
  ])('%s is rejected', (_what, name, message) => {
    expect(() => prepareHistoryHtml(join(folder, name), history)).toThrow(message);
  });

  test('standard output is rejected, because it carries the verdict', () => {
    expect(() => prepareHistoryHtml('-', history)).toThrow(/needs a file name/);
  });

  test('any other path is accepted', () => {
    expect(() => prepareHistoryHtml(join(folder, 'page.html'), '-')).not.toThrow();
  });
});
