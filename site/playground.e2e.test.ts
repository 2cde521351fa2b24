import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, test } from 'vitest';
import { packageFile } from '../harness/user-code/node-user-code.ts';
import { packs } from '../scenarios/catalogue.ts';
import { PLAY } from './layout.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'faultlab-site-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** On their way, in bytes: what all need, and what each system of the reading list adds. */
const CORE = 300_000;
const SYSTEM = 6500;

test('the playground is soon there, and a system adds little to it', () => {
  execFileSync(process.execPath, [packageFile('dist/site/node-main.js'), folder]);
  const page = readFileSync(path.join(folder, PLAY));
  expect(page.toString()).toContain('id="faultlab-worker"');
  const systems = packs.filter(({ lab }) => lab === undefined).length;
  expect(gzipSync(page).length).toBeLessThan(CORE + SYSTEM * systems);
});
