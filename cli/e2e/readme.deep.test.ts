/** The first screen is the one that the README shows, to its end. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { run } from '../testing/built-command.ts';

const readme = readFileSync(path.resolve(import.meta.dirname, '../../README.md'), 'utf8');
const folder = mkdtempSync(path.join(tmpdir(), 'faultlab-demo-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('the first screen ends well, and is the one that the README promises', async () => {
  const { code, out } = await run('demo', { cwd: folder });
  expect(code).toBe(0);
  // Real time is another on every machine; all else is the same.
  const timeless = (text: string): string =>
    text.replaceAll(/ +[\d.]+ (s|min)(?= +pass$)/gm, ' ...');
  const promised =
    /^Labs: each official test once [^]*?^ digest [0-9a-f]{16} /m.exec(readme)?.[0] ?? '-';
  expect(timeless(out)).toContain(timeless(promised));
  expect(out).toMatch(
    /^ Paxos .* pass$[^]*^VIOLATION [^]*^Next steps:\n {2}1\..*\n {2}2\..*\n {2}3\./m,
  );
});
