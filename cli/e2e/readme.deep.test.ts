/** Compares the output of `npm start -- --all` with the manual. `UPDATE_DOCS=1` rewrites it. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { run } from '../testing/built-command.ts';
import { withoutWallTimes } from '../testing/demo-table.ts';

const TABLE = /^Labs: each official test once [^]*?^ digest [0-9a-f]{16} /m;

const file = path.resolve(import.meta.dirname, '../../docs/installation.md');
const read = (): string => readFileSync(file, 'utf8');
const folder = mkdtempSync(path.join(tmpdir(), 'faultlab-demo-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('the demo succeeds and prints what the manual shows', async () => {
  const { code, out } = await run('demo --all', { cwd: folder });
  expect(code).toBe(0);
  const table = withoutWallTimes(TABLE.exec(out)![0]);
  if (process.env['UPDATE_DOCS'] !== undefined) writeFileSync(file, read().replace(TABLE, table));
  expect(TABLE.exec(read())?.[0]).toBe(table);
  expect(out).toMatch(
    /^ Paxos .* pass$[^]*^VIOLATION [^]*^Next steps:\n {2}1\..*\n {2}2\..*\n {2}3\./m,
  );
});
