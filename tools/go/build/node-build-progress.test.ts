import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { onBuildProgress, withProgress } from './node-build-progress.ts';

test('a long build reports the packages that it has started, and then its end', async () => {
  const workFolder = mkdtempSync(path.join(tmpdir(), 'faultlab-progress-'));
  for (const name of ['b001', 'b002'])
    mkdirSync(path.join(workFolder, 'go-build1', name), { recursive: true });
  const build = { purpose: 'a stub', workFolder, listPackages: () => Promise.resolve('a\nb\nc\n') };
  const texts: (string | undefined)[] = [];
  // The builds of other tests report on the same channel.
  const stop = onBuildProgress((text) => {
    if (text?.includes('a stub') ?? texts.length === 2) texts.push(text);
  });
  onTestFinished(() => {
    stop();
    vi.useRealTimers();
    rmSync(workFolder, { recursive: true });
  });

  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'setTimeout'] });
  const running = withProgress(build, new Promise((resolve) => setTimeout(resolve, 7000, 'built')));
  await vi.advanceTimersByTimeAsync(7000);
  vi.useRealTimers();

  expect(await running).toBe('built');
  await vi.waitUntil(() => texts.length >= 3, { timeout: 60_000 });
  expect(texts).toEqual([
    'compiling a stub',
    'compiling a stub: package 2 of at most 3, about 3 s left',
    undefined,
  ]);
});
