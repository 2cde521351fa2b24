import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { CONFIG_ID, scriptId, type PlaygroundConfig } from '../../report/page/playground-config.ts';
import { run } from '../testing/built-command.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'faultlab-play-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('play writes one page that starts with the named system and contains all others', async () => {
  const { code, out } = await run(['play', '2pc'], { cwd: folder });
  expect([code, out.trim()]).toEqual([0, path.join('.faultlab', 'play.html')]);
  const html = readFileSync(path.join(folder, out.trim()), 'utf8');
  const [, json = ''] = new RegExp(`<script id="${CONFIG_ID}"[^>]*>([^<]*)`).exec(html) ?? [];
  const config = JSON.parse(json) as PlaygroundConfig;
  expect(config.system).toBe('two-phase-commit');
  expect(config.systems.length).toBeGreaterThan(10);
  expect(config.systems.filter(({ name }) => !html.includes(`id="${scriptId(name)}"`))).toEqual([]);
});

test.each([
  [['rafts'], /no system "rafts"\. Similar names: raft,/],
  [['--serve', '--out', 'x.html'], /--serve cannot be combined with --out/],
])('play %j is rejected', async (args, message) => {
  const { code, err } = await run(['play', ...args], { cwd: folder });
  expect(code).toBe(64);
  expect(err).toMatch(message);
});
