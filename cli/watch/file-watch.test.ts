import { once } from 'node:events';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { reportInputs } from '../../framework/loader/user-code/node-inputs.ts';
import { UsageError } from '../../framework/common/usage-error.ts';
import { FileWatch } from './file-watch.ts';
import { watchRounds, type WatchScreen } from './watch-rounds.ts';

let folder: string;
let stop: AbortController;
beforeEach(() => {
  folder = fs.mkdtempSync(join(tmpdir(), 'faultlab-watch-'));
  stop = new AbortController();
});
afterEach(() => {
  stop.abort();
  fs.rmSync(folder, { recursive: true });
});

const at = (name: string): string => join(folder, name);
const rename = (from: string, to: string): void => fs.renameSync(at(from), at(to));

function save(name: string, text = ''): void {
  fs.mkdirSync(dirname(at(name)), { recursive: true });
  fs.writeFileSync(at(name), text);
}

const edits: Record<string, () => void> = {
  'a new file is renamed over it': () => rename('b/lib/raft.ts', 'a/lib/raft.ts'),
  'its folder is removed': () => fs.rmSync(at('a'), { recursive: true }),
  'a parent folder is replaced'() {
    rename('a', 'old');
    rename('b', 'a');
  },
};

test.each(Object.keys(edits))('still watches a file after %s', async (name) => {
  save('a/lib/raft.ts');
  save('b/lib/raft.ts');
  const files = new FileWatch([at('a/lib')], stop.signal);
  edits[name]!();
  expect(await files.change()).toEqual([at('a/lib/raft.ts')]);
  save('a/lib/raft.ts', 'edited');
  expect(await files.change()).toEqual([at('a/lib/raft.ts')]);
});

test('sees new sources and reported inputs, but no output or backup', async () => {
  const files = new FileWatch([folder], stop.signal);
  reportInputs([at('table.json')]);
  for (const name of ['junit.xml', '.faultlab/a.js', 'rsm.ts~', 'lab4/rsm.ts', 'table.json'])
    save(name);
  expect(await files.change()).toEqual([at('lab4/rsm.ts'), at('table.json')]);
});

test('sees a save between the reading of a file and its report', async () => {
  const clock = vi.spyOn(Date, 'now').mockReturnValue(0);
  const files = new FileWatch([], stop.signal);
  clock.mockRestore();
  save('log.ts');
  reportInputs([at('log.ts')]);
  expect(await files.change()).toEqual([at('log.ts')]);
});

test('an edit ends the round in progress, and a later usage error is only shown', async () => {
  const shown: string[] = [];
  const screen: WatchScreen = {
    restart: (changed) => void shown.push(...changed),
    error: (message) => void shown.push(message),
    wait: () => stop.abort(),
  };
  const round = async (outdated: AbortSignal): Promise<number> => {
    if (shown.length > 0) throw new UsageError('no test matches');
    save('raft.go');
    await once(outdated, 'abort');
    return 0;
  };
  expect(await watchRounds([folder], stop.signal, round, screen)).toBe(64);
  expect(shown).toEqual([at('raft.go'), 'no test matches']);
});
