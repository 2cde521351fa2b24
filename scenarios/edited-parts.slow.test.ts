/** A stored plan keeps the earlier parts of a protocol, but never in place of the user's code. */
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { packageFile } from '../framework/harness/files/node-package-file.ts';
import type { RunResult } from '../framework/harness/judge/result.ts';
import { Target } from '../framework/harness/load/node-target.ts';
import { Registry } from '../framework/harness/pack/registry.ts';
import { LABS } from '../framework/harness/user-code/node-checkout.ts';
import { packs } from './catalogue.ts';
import { userModules } from './node-catalogue.ts';
import { type Change, withChanges } from './source-changes.ts';

const registry = new Registry(packs);
const parent = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'faultlab-parts-')));
afterAll(() => fs.rmSync(parent, { recursive: true }));

async function runStored(scenario: string, impl?: string): Promise<RunResult> {
  const target = await Target.open(registry, { scenario, impl, overrides: {} }, userModules);
  const plan = { ...target.draw('1'), faultlab: '0.12.0' };
  return (await target.run({ from: { plan }, isTraced: false })).result;
}

/** Returns a checkout of the labs in which one file is edited. */
function checkoutWith(file: string, change: Change): string {
  const root = fs.mkdtempSync(join(parent, 'checkout-'));
  const filter = (name: string): boolean => !name.endsWith('.test.ts');
  for (const name of [...LABS, 'sim/index.ts', 'package.json'])
    fs.cpSync(packageFile(name), join(root, name), { recursive: true, filter });
  const path = join(root, file);
  fs.writeFileSync(path, withChanges(fs.readFileSync(path, 'utf8'), [change]));
  return root;
}

const throwingAfter = (text: string): Change => [text, `${text} throw new Error('my edit ran');`];

describe('a stored plan in an edited checkout', () => {
  test.each([
    ['raft/core/flow.ts', 'raft/basic-agree', '  heartbeat(step, to) {'],
    ['raft/core/sending.ts', 'raft/basic-agree', 'commitIndex } = step.state;'],
    ['kvsrv/replicated/leader-search.ts', 'kvraft/one-partition', 'let asked = leader;'],
  ])('runs the edit of %s', async (file, scenario, text) => {
    const { reason } = await runStored(scenario, checkoutWith(file, throwingAfter(text)));

    expect(reason).toContain('my edit ran');
  });

  test('runs an edited rule, and says so', async () => {
    const mine = checkoutWith('raft/core/rules.ts', ['VOTE_REQUESTS = ', 'VOTE_REQUESTS = 1 + ']);

    expect((await runStored('raft/basic-agree', mine)).warnings).toEqual([
      expect.stringMatching(/runs your limit of vote requests in .*raft\/core\/rules\.ts/),
    ]);
  });

  test.each<readonly [file: string, change: Change, warnings: unknown[] | undefined]>([
    [
      'raft/core/flow.ts',
      ['export const flowControl', '// A comment.\nexport const flowControl'],
      undefined,
    ],
    ['raft/core/rules.ts', ['export const rules: Rules = {', 'export const rules = {'], undefined],
    [
      'raft/storage/persister-storage.ts',
      throwingAfter('isPausing = true;'),
      [expect.stringMatching(/keeps the group commit .*persister-storage\.ts may not have run/)],
    ],
  ])('keeps its run after an edit of %s', async (file, change, warnings) => {
    const { digest } = await runStored('kvraft/one-partition');
    const result = await runStored('kvraft/one-partition', checkoutWith(file, change));

    expect([result.digest, result.warnings]).toEqual([digest, warnings]);
  });
});

describe("a stored plan with a user's file", () => {
  function fileOf(source: string): string {
    const file = join(fs.mkdtempSync(join(parent, 'file-')), 'mine.ts');
    fs.writeFileSync(file, source);
    return file;
  }

  test('reaches a Raft inside a wrapper', async () => {
    const wrapper = fileOf(`import { makeRaft as inner } from 'faultlab/raft';
      export const makeRaft = (...args) => inner(...args);
      makeRaft.isSynchronous = true;`);
    const { digest } = await runStored('raft/fail-agree');
    const result = await runStored('raft/fail-agree', wrapper);

    expect([result.digest, result.warnings]).toEqual([digest, undefined]);
  });

  test.each([
    [
      'raft/chaos-5',
      `import { raftOf, raftPorts as ports, raftRules } from 'faultlab/raft';
      const rules = { ...raftRules, repeatsVoteRequest() { throw new Error('my edit ran'); } };
      export const makeRaft = raftOf({ rules, ports });`,
    ],
    ['paxos/chaos', `export const rules = { cappedMs() { throw new Error('my edit ran'); } };`],
  ])('runs a rule that the file replaces in %s', async (scenario, source) => {
    expect((await runStored(scenario, fileOf(source))).reason).toContain('my edit ran');
  });
});
