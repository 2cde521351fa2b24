import { readFileSync } from 'node:fs';
import { runInThisContext } from 'node:vm';
import { expect, test } from 'vitest';
import { labsOf } from '../solution-exports.ts';
import { packageFile } from '../../framework/common/node-package-file.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';
import { packs } from '../catalogue.ts';
import { lab0 } from './pack.ts';
import * as reference from './solutions.ts';

type Layers = Partial<typeof reference>;

const read = (file: string): string => readFileSync(packageFile(file), 'utf8');

/** Returns the first failure among the seeds that a grade runs. */
async function firstFailure(part: string, layers: Layers): Promise<RunResult | undefined> {
  const scenario = lab0.scenarios[lab0.labParts!.findIndex(({ name }) => name === part)]!;
  for (let seed = 1; seed <= 30; seed++) {
    const { result } = await runScenario(scenario, seed, { layers });
    if (result.verdict !== 'pass') return result;
  }
  return undefined;
}

type Solutions = typeof reference;

/** Returns a reference solution with edits, each of which replaces a pattern in its source. */
function edited(name: keyof Solutions, ...edits: readonly (readonly [RegExp, string])[]): Layers {
  let source = String(Reflect.get(reference, name));
  for (const [pattern, replacement] of edits) {
    expect(source).toMatch(pattern);
    source = source.replace(pattern, replacement);
  }
  return { [name]: runInThisContext(`(${source})`) as unknown };
}

type Bug = readonly [part: string, bug: string, named: RegExp, ...Parameters<typeof edited>];

/** The most likely wrong answers of each step. */
const BUGS: readonly Bug[] = [
  [
    '0A',
    'does not await the calls',
    /rule 1.*promise until you await/,
    'askAll',
    [/await Promise.all/, ''],
  ],
  [
    '0A',
    'collects the replies as they arrive',
    /rule 1.*position of its peer/,
    'askAll',
    [
      /return await.*/,
      'const all = []; for (const call of calls) call.then((name) => ' +
        'all.push(name)); await Promise.all(calls); return all;',
    ],
  ],
  [
    '0A',
    'asks one peer at a time',
    /rule 2.*one call was in progress/,
    'askAll',
    [
      /const calls.*/,
      'const calls = []; for (const one of peers) calls.push(await one.call("name", null));',
    ],
  ],
  [
    '0A',
    'does not return the call from its callback',
    /rule 1.*callback with braces/,
    'askAll',
    [/peer.call\(.*?\)/, '{ $& }'],
  ],
  [
    '0B',
    'takes the seat after the charge',
    /rule 1.*taken before the await/,
    'makeBoxOffice',
    [/(free--;)\s*(await.*)/, '$2 $1'],
  ],
  ['0B', 'does not await the charge', /rule 2.*Write await/, 'makeBoxOffice', [/await /, '']],
  ['0B', 'returns nothing', /rule 2.*needs a return/, 'makeBoxOffice', [/return true;/, '']],
  ['0B', 'sells at 0 free seats', /rule 1.*stops at 0/, 'makeBoxOffice', [/=== 0/, '< 0']],
  [
    '0C',
    'has no lock',
    /rule 1.*both read \d+/,
    'makeStoredCounter',
    [/(await )?mutex\.(un)?lock\(\);/g, ''],
  ],
  [
    '0C',
    'does not await the read',
    /rule 1.*await store.read/,
    'makeStoredCounter',
    [/await (store.read)/, '$1'],
  ],
  [
    '0C',
    'does not await the write',
    /rule 1.*await store.write/,
    'makeStoredCounter',
    [/await (store.write)/, '$1'],
  ],
  ['0C', 'does not await the lock', /lock\(\) has an await/, 'makeStoredCounter', [/await /, '']],
  ['0C', 'never unlocks', /rule 2.*by an unlock/, 'makeStoredCounter', [/mutex.unlock.*/, '']],
  [
    '0D',
    'does not check again after waking',
    /rule 1.*check again/,
    'makeWorkQueue',
    [/while/, 'if'],
  ],
  [
    '0D',
    'does not wake a waiting call',
    /rule 2.*put wakes/,
    'makeWorkQueue',
    [/changed.broadcast\(\);/, ''],
  ],
  [
    '0D',
    'waits without the lock',
    /wait\(\) was called without the lock/,
    'makeWorkQueue',
    [/(await )?mutex\.(un)?lock\(\);/g, ''],
  ],
  [
    '0E',
    'marks a page after fetching it',
    /rule 1.*before you await/,
    'crawlSite',
    [/(seen.add.*)\s*(const links.*)/, '$2 $1'],
  ],
  [
    '0E',
    'does not wait for the links',
    /rule 2.*not awaited/,
    'crawlSite',
    [/await Promise.all/, ''],
  ],
  [
    '0E',
    'fetches one page at a time',
    /rule 3.*one fetch was in progress/,
    'crawlSite',
    [/await Promise.all.*/, 'for (const link of links) await visit(link);'],
  ],
  [
    '0F',
    'waits for all votes',
    /rule 2.*is certain/,
    'winsVote',
    [/if \(yes >= majority\)/, 'if (yes + no < voters.length) return; $&'],
  ],
  [
    '0F',
    'takes half for a majority',
    /rule 1.*Half is not a majority/,
    'winsVote',
    [/Math.floor(.*) \+ 1/, 'Math.ceil$1'],
  ],
  [
    '0F',
    'counts before the replies arrive',
    /rule 1.*before any voter/,
    'winsVote',
    [/let no = 0;/, '$& resolve(false);'],
  ],
  ['0F', 'waits after a tie', /rule 2.*A tie is a loss/, 'winsVote', [/no < majority/, 'no < no']],
  [
    '0F',
    'ignores a failed call',
    /rule 2.*counts as no/,
    'winsVote',
    [/if .*await.*/, 'const vote = await voter.call("vote", null); if (vote) yes++;'],
    [/else/, 'if (vote === false)'],
  ],
  [
    '0G',
    'ignores the ID of a reply',
    /rule 1.*late reply to call/,
    'makeTimedCaller',
    [/id === lastId/, 'true'],
  ],
  ['0G', 'has no timer', /rule 2.*No timer ended/, 'makeTimedCaller', [/env.setTimer.*/, '']],
  [
    '0G',
    'lets an old timer end the next call',
    /timer must end only/,
    'makeTimedCaller',
    [/=> resolve\(/, '=> finish('],
  ],
  ['0G', 'waits for another ID', /has the id \d/, 'makeTimedCaller', [/\+\+lastId/, 'lastId++']],
  ['0G', 'sends no args', /rule 1.*got no request/, 'makeTimedCaller', [/,\s*args\s*\}/, '}']],
  [
    '0H',
    'retries with a new ID',
    /rule 2.*one id per call/,
    'makeRetryingCaller',
    [/const id =/, 'let id ='],
    [/env.send/, 'id = ++lastId; $&'],
  ],
  [
    '0H',
    'sends only once',
    /rule 2.*send the request again/,
    'makeRetryingCaller',
    [/(while.*)\s*(env.send[^]*?\);)/, '$2 $1'],
  ],
  [
    '0H',
    'uses one ID for all calls',
    /rule 1.*its own id/,
    'makeRetryingCaller',
    [/\+\+lastId/, '1'],
  ],
  [
    '0I',
    'stores a result when it has it',
    /rule 1.*before you await/,
    'serveAtMostOnce',
    [/execute\(args\)/, 'await $&'],
  ],
  [
    '0I',
    'confuses the IDs of two clients',
    /rule 2.*include the client/,
    'serveAtMostOnce',
    [/const key.*/, 'const key = id;'],
  ],
  [
    '0I',
    'ignores a copy',
    /rule 3.*reply to every copy/,
    'serveAtMostOnce',
    [/if \(!results/, 'if (results.has(key)) return; $&'],
  ],
  ['0I', 'ignores the ID', /include the id/, 'serveAtMostOnce', [/key = .*/, 'key = args;']],
];

test.each(lab0.labParts!)('the solution of $name passes', async ({ name }) => {
  expect(await firstFailure(name, {})).toBeUndefined();
});

for (const [part, bug, named, ...edits] of BUGS) {
  test(`${part} names the bug of code that ${bug}`, async () => {
    const failure = await firstFailure(part, edited(...edits));

    expect(`${failure?.rule?.title}: ${failure?.reason}`).toMatch(named);
  });
}

test('the handout shows the solutions that are tested', () => {
  const blocks = [...read('docs/handouts/lab0-tasks.md').matchAll(/^```ts\n([^]*?)^```/gm)];

  expect(blocks).toHaveLength(lab0.labParts!.length);
  for (const [, code] of blocks) expect(read('scenarios/lab0-tasks/solutions.ts')).toContain(code);
});

test('lab 0 is graded by default only if it is the only lab', () => {
  expect(labsOf(packs, ['askAll'])).toEqual(['0']);
  expect(labsOf(packs, ['askAll', 'makeRaft'])).toEqual(['3']);
});
