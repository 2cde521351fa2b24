/** Follows the section of docs/extending.md on expiry, in a copy of this repository. */
import * as fs from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';
import { run as runUnedited } from '../testing/built-command.ts';
import { copySources } from '../testing/clone.ts';
import { editedClone, EXPIRY_GUIDE } from '../testing/edited-clone.ts';

const root = fs.realpathSync(scratchFolder('faultlab-expiry-'));
const { edit, applyDiffs, node, faultlab } = editedClone(root);
const HISTORY = '.faultlab/latest/history.jsonl';
const PASSED = { code: 0, text: expect.stringContaining('pass') as unknown };

const unwrapped = ({ text }: { text: string }): string => text.replaceAll(/\s+/g, ' ');

/** Adds `overwriteAny`, which only tests call, and which sets some key with a prefix to a value. */
function addOverwriteAny(): void {
  const declaration = `overwriteAny: {
    labs: [],
    chooses: true,
    draw: () => ['', ''],
    apply(store, prefix, value) {
      const keys = [...store.keys()].filter((key) => key.startsWith(prefix));
      const key = keys.length > 0 && store.choose(keys);
      if (key) store.set(key, { value, version: store.get(key).version + 1 });
      return key;
    },
  },`;
  edit('kvsrv/operations.ts', '  putTtl: {', `${declaration} putTtl: {`);
  const handler = `async overwriteAny({ prefix, value }) {
    await env.sleep(1);
    const keys = [...entries.keys()].filter((key) => key.startsWith(prefix));
    const key = keys.find((one) => entries.get(one).value !== '') ?? keys[0] ?? false;
    if (key) write(key, { value, version: entries.get(key).version + 1 });
    return key;
  },`;
  edit('kvsrv/server.ts', 'get: ({ key })', `${handler} get: ({ key })`);
  const call = "overwriteAny: (prefix, value) => server.call('overwriteAny', { prefix, value }),";
  edit('kvsrv/clerk.ts', 'async get(key) {', `${call} async get(key) {`);
}

beforeAll(() => {
  copySources(root);
  fs.symlinkSync(packageFile('node_modules'), join(root, 'node_modules'));
  applyDiffs(EXPIRY_GUIDE);
  const call = `async putTtl(key, value, version, ttlMs) {
    for (let sent = 1; ; sent++, await ports.pause(env)) {
      const reply = await ports.call(server, 'putTtl', { key, value, version, ttlMs });
      if (reply !== undefined) return rules.outcome(reply.err, { sent, failed: sent - 1 });
    }
  },`;
  edit('kvsrv/clerk.ts', 'async put(', `${call} async put(`);
  // Each edit would cost a build, so a variable enables the bugs.
  edit('kvsrv/server.ts', '+ ttlMs', "+ ttlMs * Number(process.env['FACTOR'] ?? 1)");
  addOverwriteAny();
});

test('the example has at most 25 lines', () => {
  expect(EXPIRY_GUIDE.match(/^\+/gm)!.length).toBeLessThanOrEqual(25);
});

test('the expiring key passes under faults, and so does its saved history', () => {
  expect(faultlab('sweep kv/chaos --count 5 --jobs 1')).toEqual(PASSED);
  expect(faultlab('run kv --clock server=+30% --time 3s')).toEqual(PASSED);
  expect(faultlab(`check ${HISTORY}`)).toEqual(PASSED);

  // The pass depends on the recorded error of the clocks.
  const saved = fs.readFileSync(join(root, HISTORY), 'utf8');
  fs.writeFileSync(join(root, 'exact.jsonl'), saved.replaceAll(/(?<="clockErrorUs":)\d+/g, '0'));
  expect(faultlab('check exact.jsonl').code).toBe(1);
});

test.each([
  ['0.5', /"k\d" had expired within \d+ ms of putTtl\(.*?\), but must last \d+ ms/],
  ['2', /"k\d" had not expired \d+ ms after putTtl\(.*?\), but may last only \d+ ms/],
])('a time to live that is wrong by the factor %s fails a run and its check', (FACTOR, reason) => {
  const run = faultlab('run kv --time 3s --no-shrink', { FACTOR });
  const checked = faultlab(`check ${HISTORY}`);

  expect(unwrapped(run)).toMatch(reason);
  expect(unwrapped(checked)).toContain(reason.exec(unwrapped(run))![0]);
  expect([run.code, checked.code]).toEqual([1, 1]);
});

test('a copy of Faultlab that lacks the declaration rejects the saved history', async () => {
  faultlab('run kv --time 1s');
  const { code, err } = await runUnedited(`check ${HISTORY}`, { cwd: root });

  expect(err).toMatch(/line \d+: kvsrv.operations.ts does not declare the operation "putTtl"/);
  expect(code).toBe(64);
});

test("an operation that changes a neighbour's key is reported instead of the lab", () => {
  const tests = `import { expect, test } from 'vitest';
    import { withCluster } from 'faultlab/testing/labs';
    const options = { seed: 1, neighbours: 6, startAtMs: 800, recoverAtMs: 3000 };
    const overwriting = (prefix, value) => async (cluster) => {
      const client = cluster.client();
      for (let i = 0; i < 200; i++, await cluster.sleep(5))
        await client.overwriteAny(prefix, value);
    };
    test.each(['', 'stuck'])('lock %s', { timeout: 60_000 }, (value) =>
      expect(withCluster('kv', options, overwriting('lock/', value))).rejects.toThrow(
        /c0's overwriteAny.* changed "lock.neighbour.*", the key of a neighbour's lock/));
    test('key', { timeout: 60_000 }, () =>
      expect(withCluster('kv', options, async (cluster) =>
        expect(await cluster.client().overwriteAny('neighbour/', '')).toBe(false),
      )).rejects.toThrow(/c0's overwriteAny.* changed their key "neighbour.k/));`;
  fs.writeFileSync(join(root, 'neighbours.test.ts'), tests);

  expect(node('node_modules/vitest/vitest.mjs run ./neighbours.test.ts')).toEqual(PASSED);
});
