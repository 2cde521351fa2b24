/** Compares the complete output of `npm start -- --all` with the README. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { run } from '../testing/built-command.ts';

const readme = readFileSync(path.resolve(import.meta.dirname, '../../README.md'), 'utf8');
const folder = mkdtempSync(path.join(tmpdir(), 'faultlab-demo-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('the demo succeeds and prints what the README shows', async () => {
  const { code, out } = await run('demo --all', { cwd: folder });
  expect(code).toBe(0);
  // Only wall-clock times differ between machines.
  const timeless = (text: string): string =>
    text.replaceAll(/ +[\d.]+ (s|min)(?= +pass$)/gm, ' ...');
  const promised =
    /^Labs: each official test once [^]*?^ digest [0-9a-f]{16} /m.exec(readme)?.[0] ?? '-';
  expect(timeless(out)).toContain(timeless(promised));
  expect(out).toMatch(
    /^ Paxos .* pass$[^]*^VIOLATION [^]*^Next steps:\n {2}1\..*\n {2}2\..*\n {2}3\./m,
  );
});
