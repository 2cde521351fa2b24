import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { run } from '../testing/built-command.ts';

let cwd: string;
beforeEach(() => void (cwd = mkdtempSync(join(tmpdir(), 'faultlab-compare-'))));
afterEach(() => rmSync(cwd, { recursive: true, force: true }));
const faultlab = (line: string): ReturnType<typeof run> => run(line, { cwd });
const read = (file: string): string => readFileSync(join(cwd, file), 'utf8');

const SWEEP = 'sweep kv --time 1s --rate 50 --jobs 1';

test('a failing row sets the exit code and gives its command, also in the files', async () => {
  const files = '--csv runs.csv --reporter html=runs.html';
  const { code, out } = await faultlab(
    `${SWEEP} --vary loss=0,30% --vary bug=none,KV1 --seeds =x/1..2 ${files}`,
  );
  const command = /npx faultlab (run .*?) {2}#/.exec(out)![1]!;

  expect(code).toBe(1);
  expect((await faultlab(command.replaceAll("'", ''))).code).toBe(1);
  expect(read('runs.csv').trim().split('\r\n')).toHaveLength(9);
  expect(read('runs.csv')).toContain("\nkv,0%,KV1,'=x/2,pass,");
  expect(read('runs.html')).toMatch(/>outage, ms[^<]*<\/text>[^]*>bug=KV1<\/text>/);
});

test('--measure chooses numbers of the CSV file, and lists them after a typo', async () => {
  writeFileSync(join(cwd, 'lent-é.json'), '[{"kind":"delay","atMs":0,"extraMs":[10,10]}]');
  const sweep = `${SWEEP} --count 1 --vary faults=none,lent-é.json --vary loss=c0=5% --csv a.csv`;
  const { out } = await faultlab(`${sweep} --measure callP50Ms,bytesSaved --reporter html=a.html`);
  const csv = read('a.csv');
  const typo = await faultlab(`${sweep} --measure bytes --resume`);
  await faultlab(`${SWEEP} --crash boss --reporter html=a.html`);

  expect(out).toMatch(
    /1 server in total, clients=5[^]*bytes written\n.*\n {2}lent-é.json .* 21 +[1-9]\d+$/m,
  );
  expect(csv).toMatch(/^\uFEFFscenario,.*,command,lossValue,.*,bytesSent,.*\r\n.*,0\.05,/);
  expect([typo.code, typo.err]).toEqual([64, expect.stringMatching(/"bytes".*bytesSent/)]);
  expect(read('a.html')).toContain('download="bytesSaved.svg"');
});

test('--metrics shows which client a partition has cut off', async () => {
  const { out } = await faultlab('run kv --time 1s --clients 2 --partition c0@500ms --metrics');

  expect(out).toMatch(/^c0 +0 +0 .* [45]\d\d\nc1 +2\d +0 .* [12]\.\d+$/m);
});

test('the help of a lab lists its parameters and roles', async () => {
  expect((await faultlab('run raft --help')).out).toMatch(/roles leader, follower[^]*electionMs=/);
});

test('merged shards and a resumed sweep give the table of the whole sweep', async () => {
  const sweep = `${SWEEP} --vary latency=1ms,10ms --count 2`;
  for (const shard of ['1/2', '2/2']) await faultlab(`${sweep} --shard ${shard}`);
  const merged = await faultlab('report merge .faultlab --out merged');
  const { out } = await faultlab(sweep);

  expect(out).toMatch(/^ {2}10ms +pass +\S+( \(\S+\))? +21 /m);
  expect(merged.out).toBe(out);
  expect((await faultlab(`${sweep} --resume`)).out).toBe(out);
});

test.for(['loss=0,200%', 'keys=1,0', 'colour=red', 'bug=none,XX9', 'impl=reference,gone.ts'])(
  '--vary %s is rejected before any row runs',
  async (variable) => {
    const { code, err } = await faultlab(`${SWEEP} --vary ${variable}`);

    expect(code).toBe(64);
    expect(err).toContain(`--vary ${variable.replace(/=.*,/, '=')}: `);
    expect(existsSync(join(cwd, '.faultlab/kv'))).toBe(false);
  },
);

test('each experiment keeps its folder, and the folder of the seed has the newest', async () => {
  const first = JSON.parse((await faultlab('run kv --time 1s --loss 5% --json')).out) as {
    folder: string;
  };
  await faultlab('run kv --time 1s --loss 0.3');

  expect(read(`${first.folder}/result.json`)).toContain('"kv --time 1s --loss 5%"');
  expect(read('.faultlab/kv/chaos/1/result.json')).toContain('"kv --time 1s --loss 30%"');
});

test('view draws a window, unless the run ends before it', async () => {
  const view = 'view kv --time 2s --rate 20 --loss 0 --no-open --window';

  expect((await faultlab(`${view} 1..1.5s`)).err).toContain('the events from 1 s to 1.5 s');
  expect((await faultlab(`${view} 5..6s`)).err).toContain('the run ends at 2');
});
