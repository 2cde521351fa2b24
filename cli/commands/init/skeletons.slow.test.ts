import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { packs } from '../../../scenarios/catalogue.ts';
import { Registry } from '../../../framework/pack/registry.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import { userModules } from '../../../scenarios/node-catalogue.ts';
import { inspectCode } from '../../../framework/loader/load/node-inspect.ts';
import { Fixture } from '../../../framework/loader/load/node-fixture.ts';
import { gradedTests, hintOn } from '../../../tools/grade/grading.ts';
import { labsOf } from '../../../scenarios/solution-exports.ts';
import { systemNames } from '../../../scenarios/node-system-names.ts';
import { packageFile } from '../../../framework/common/node-package-file.ts';
import { writeSkeleton } from './skeletons.ts';
import { scratchFolder } from '../../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-init-');

const registry = new Registry(packs);

async function runs(
  impl: string,
  scenario: string,
  seeds: readonly number[],
): Promise<RunResult[]> {
  const fixture = await Fixture.open(registry, { scenario, impl, overrides: {} }, userModules);
  const results: RunResult[] = [];
  for (const seed of seeds) {
    results.push((await fixture.run({ from: { seed: String(seed) }, isTraced: false })).result);
  }
  return results;
}

describe('a skeleton', () => {
  test('of a system runs, and a sweep finds its bug', async () => {
    const own = join(folder, 'my-own');
    writeSkeleton('system', own);
    const spec = {
      scenario: 'my-own/chaos',
      packs: [join(own, 'system.ts')],
      overrides: {},
    };
    const fixture = await Fixture.open(registry, spec, userModules);
    const job = { from: { seed: '1' }, isTraced: false };

    expect((await fixture.run(job)).result).toMatchObject({ check: 'linearizable' });
  });

  test.each([
    ['tasks', '0e-crawler.ts', 'tasks/crawler', '0E'],
    ['mapreduce', 'mapreduce.ts', 'TestWc', '1'],
    ['kv', 'kv.ts', 'TestReliablePut', '2'],
    ['raft', 'raft.ts', 'TestInitialElection3A', '3A'],
    ['kvraft', 'rsm.ts', 'TestBasic4A', '4A'],
    ['labs', 'kvraft.ts', 'TestBasic4B', '4B'],
    ['shardkv', 'shardkv.ts', 'TestInitQuery5A', '5A'],
  ])('of %s has a %s that stops %s as not implemented', async (kind, file, scenario, part) => {
    const own = join(folder, kind);
    const files = writeSkeleton(kind, own);

    for (const name of files) expect(readFileSync(join(own, name), 'utf8')).not.toContain('{{');
    const [result] = await runs(join(own, file), scenario, [1]);
    expect(result!.reason).toContain(`lab ${part} is not implemented`);
  });

  test.each(['raft', 'system', 'paxos'])(
    'of %s declares console and ES2026, but no timers',
    (kind) => {
      const own = join(folder, `typed-${kind}`);
      // The sources import Faultlab, which is not installed here.
      const sources = writeSkeleton(kind, own).filter((name) => /(?<!\.d)\.ts$/.test(name));
      for (const name of sources) rmSync(join(own, name));
      const source = `console.log(new Map().getOrInsert('a', Temporal.Duration.from({ days: 1 })));
      using stack = new DisposableStack();
      setTimeout(() => {}, 1);`;
      writeFileSync(join(own, 'mine.ts'), source);
      const tsc = packageFile('node_modules/typescript/bin/tsc');

      const { stdout } = spawnSync(process.execPath, [tsc], { cwd: own, encoding: 'utf8' });

      expect(stdout.trim().split('\n')).toEqual([expect.stringContaining("name 'setTimeout'")]);
    },
  );

  test.each(systemNames())('of %s is recognized, and fails with a hint', async (system) => {
    const own = join(folder, system);
    writeSkeleton(system, own);
    const file = join(own, `${system}.ts`);
    const { exported } = await inspectCode(file, userModules);
    const [first] = gradedTests(packs, labsOf(packs, exported), exported);
    const [result] = await runs(file, first!.scenario, [1]);

    expect(first!.part).toBe(system);
    expect(readFileSync(join(own, 'README.md'), 'utf8')).toMatch(/^# Lab: [^{]*(?:\{[^{][^{]*)*$/);
    expect(result!.verdict).toBe('violation');
    expect(hintOn(packs, undefined, result!.check!, result)?.guarantee).toBeDefined();
  });
});

describe('the target folder', () => {
  test('is rejected and left unchanged if it is not empty', () => {
    const own = join(folder, 'full');
    writeSkeleton('kv', own);
    writeFileSync(join(own, 'kv.ts'), 'mine');
    rmSync(join(own, 'README.md'));
    const before = readdirSync(own);

    expect(() => writeSkeleton('kv', own)).toThrow(/is not empty/);
    expect(readdirSync(own)).toEqual(before);
    expect(readFileSync(join(own, 'kv.ts'), 'utf8')).toBe('mine');
  });

  test('is rejected if its name is empty', () => {
    expect(() => writeSkeleton('raft', '')).toThrow(/the folder name is empty/);
  });

  test('is rejected if it is a file', () => {
    const file = join(folder, 'file');
    writeFileSync(file, '');

    expect(() => writeSkeleton('raft', file)).toThrow(/is a file/);
  });
});
