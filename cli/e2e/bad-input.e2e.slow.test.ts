import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { beforeAll, describe, expect, test } from 'vitest';
import { MAIN, run, type Outcome } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-bad-');
beforeAll(async () => {
  await faultlab(['run', 'kv/chaos', '--seed', '2']);
});

function faultlab(args: readonly string[], input = '', cwd = folder): Promise<Outcome> {
  return run(args, { cwd, input });
}

let files = 0;
/** Writes a uniquely named file with the given suffix, because tests run concurrently. */
function fileOf(name: string, content: string | Buffer): string {
  const own = `${++files}-${name}`;
  writeFileSync(join(folder, own), content);
  return own;
}

/** Expects a usage error: exit code 64, nothing on stdout and no stack trace. */
async function expectRefused(args: readonly string[], message: RegExp, input = ''): Promise<void> {
  const { code, out, err } = await faultlab(args, input);

  expect(err).toMatch(message);
  expect({ code, out }).toEqual({ code: 64, out: '' });
  expect(err).not.toMatch(/^ +at |bug in Faultlab/m);
}

describe('unknown names and options', () => {
  test.each([
    ['run kv/chos', /unknown scenario "kv\/chos". Similar names: kv\/chaos/],
    ['sweep kv/reliable-put kv/chos', /unknown scenario "kv\/chos". Similar names: kv\/chaos/],
    ['help swep', /unknown command "swep"; run "faultlab help"/],
    ['replay kv/chos', /Similar names: kv\/chaos/],
    ['bugs show KV99', /unknown bug "KV99". Similar names: KV9/],
    ['run', /missing required argument 'scenario'/],
    ['run kv/chaos --sedd 3', /unknown option '--sedd'[^]*Did you mean --seed 3\?/],
    ['sweeep kv/chaos', /unknown command 'sweeep'[^]*Did you mean sweep\?/],
    ['run kv/chaos --seed', /argument missing/],
    ['run kv/chaos lock/chaos', /too many arguments/],
    ['list --lab 9', /9/],
    ['list nothing', /no scenario matches "nothing"/],
    ['run rsm', /"rsm"\. That is a system; "faultlab list rsm" shows its scenarios/],
    ['sweep my-store/chaos', /If "my-store" is your own system, add --pack FILE/],
    ['suite --lab 9', /--lab: there is no lab 9; there are 1, 2, 3, 3A, 3B, 3C, 3D/],
    ['suite --lab 3E', /--lab: there is no lab 3E; there are 1, 2, 3, 3A/],
    ['suite --lab', /argument missing/],
    ['suite kv/chaos', /too many arguments/],
    ['suite --bug KV99', /unknown bug "KV99". Similar names: KV9/],
  ])('%s', async (line, message) => {
    await expectRefused(line.split(' '), message);
  });
});

describe('invalid values', () => {
  test.each([
    ['run kv/chaos --set clients', /--set: expected key=value, not "clients"/],
    ['run kv/chaos --set clients=0', /invalid parameters for kv\/chaos: clients: .*>=1/],
    ['run kv/chaos --set clint=3', /unknown name "clint" \(its parameters are clients, keys, /],
    ['run kv/chaos --profile wlan', /unknown network profile "wlan"; use one of: .*lan/],
    ['sweep kv/chaos --seeds 1,2', /--seeds: expected .*, not "1,2"/],
    ['sweep kv/chaos --duration 5', /--duration: expected 500ms, 60s, 5m or 1h, not "5"/],
    ['run kv/chaos --impl a.ts --bug KV1', /--impl cannot be combined with --bug/],
    ['suite --lab 3A --count 0', /--count: expected a positive integer, not "0"/],
    ['suite --lab 3A --seeds 3..1', /--seeds: the range ends at 1, before its start 3/],
    ['suite --lab 3A --seeds 1..3 --count 2', /--seeds cannot be combined with --count/],
    ['suite --lab 2 --impl a.ts --bug KV1', /--impl cannot be combined with --bug/],
    ['suite --impl a.ts', /--impl needs --lab to select the tests; choose one of 1, 2, 3, 3A/],
    ['replay kv/chaos --from x', /--from: expected milliseconds of virtual time, or 1.2s, not "x"/],
    ['replay kv/chaos --from 5 --until 1', /--until/],
    ['replay kv/chaos --why 99999999', /--why: expected the number of an event from 1 to \d+/],
    ['replay kv/chaos --node c9', /--node: unknown node "c9"; choose one of .*server/],
    ['replay .faultlab/latest --seed 3', /--seed cannot be used with a plan/],
    ['check h.jsonl --model redis', /unknown model "redis"; choose one of versioned-kv, /],
    ['check h.jsonl --format xml', /Allowed choices are jsonl, jepsen, porcupine-kv/],
  ])('%s', async (line, message) => {
    await expectRefused(line.split(' '), message);
  });
});

describe('files that cannot be used', () => {
  test.each([
    ['replay none.json', /none\.json: cannot be read: /],
    ['replay .faultlab/none', /none/],
    ['run kv/chaos --faults none.json', /none\.json: cannot be read: /],
    ['run kv/chaos --impl none.ts', /none\.ts: cannot be read: /],
    ['suite --lab 3 --impl none.ts', /none\.ts: cannot be read: /],
    ['check none.jsonl', /none\.jsonl: cannot be read: /],
    ['check .', /\.: cannot be read: /],
    ['check h.jsonl --html .', /\.: is a folder; give a file name/],
    ['check a.jsonl b.jsonl --html p.html', /too many arguments/],
  ])('%s', async (line, message) => {
    await expectRefused(line.split(' '), message);
  });

  const planWith = (change: object): string => {
    const text = readFileSync(join(folder, '.faultlab/kv/chaos/2/plan.json'), 'utf8');
    return JSON.stringify({ ...(JSON.parse(text) as object), ...change });
  };

  // scenarios/lab2-kv/plans.slow.test.ts covers more kinds of invalid plan.
  test.each<[string, object, RegExp]>([
    ['of a newer format', { format: 2 }, /p\.json: has format 2, but this Faultlab reads/],
    ['without clients', { clients: undefined }, /p\.json: clients: .*expected array/],
    ['with a broken fault', { faults: [{ id: 'a', kind: 'crash' }] }, /p\.json: faults\[0\]\.atMs/],
    [
      'beyond the fault budget',
      { faults: [{ id: 'w', kind: 'crash', node: 'server', atMs: 1, untilMs: 2, wipe: true }] },
      /faults\[0\]\.wipe \(w\): wipes the disks of 1 of the nodes server, but the budget allows 0/,
    ],
    [
      'with a selection that the scenario does not know',
      { faults: [{ id: 's', kind: 'pause', node: { select: 'king' }, atMs: 1 }] },
      /faults\[0\]\.node \(s\): the scenario has no selector "king"; available selectors: none/,
    ],
    ['with an unknown scenario', { scenario: 'kv/chos' }, /Similar names: kv\/chaos/],
    ['with code that is not there', { code: { impl: 'no/code.ts' } }, /code\.ts: cannot be read/],
  ])('a plan %s', async (_what, change, message) => {
    await expectRefused(['replay', fileOf('p.json', planWith(change))], message);
  });

  /** Writes indented JSON. Returns the file's name and the line that contains `word`. */
  const indented = (value: unknown, word: string): { file: string; line: number } => {
    const text = JSON.stringify(value, undefined, 2);
    const line = text.split('\n').findIndex((one) => one.includes(`"${word}"`)) + 1;
    return { file: fileOf('p.json', text), line };
  };
  const strayFault = { id: 'a', kind: 'pause', atMs: 1, node: 'srv' };

  test.each<[string, object, string]>([
    ['scenario', { scenario: 'kv/chos' }, 'kv/chos'],
    ['bug', { code: { specimen: 'KV99' } }, 'KV99'],
    ['node', { faults: [strayFault] }, 'srv'],
  ])('an unknown %s in a plan is reported with its line', async (kind, change, name) => {
    const { file, line } = indented(JSON.parse(planWith(change)), name);

    const message = new RegExp(`${file}: line ${line}: .*unknown ${kind} "${name}"`);
    await expectRefused(['replay', file], message);
  });

  test('an unknown bug on the command line is not attributed to the plan', async () => {
    const line = ['replay', fileOf('p.json', planWith({})), '--bug', 'KV99'];

    await expectRefused(line, /^faultlab: unknown bug "KV99"/);
  });

  test.each(['run', 'sweep'])(
    '%s reports an unknown node in --faults with its line',
    async (verb) => {
      const { file, line } = indented([{ ...strayFault, id: 'b', node: 'c0' }, strayFault], 'srv');

      const message = new RegExp(
        `${file}: line ${line}: faults\\[1\\]\\.node .*unknown node "srv"`,
      );
      await expectRefused([verb, 'kv/chaos', '--faults', file], message);
    },
  );

  test.skipIf(process.platform === 'win32')('faults from a pipe keep their own error', () => {
    const command = `echo "$2" | "$0" "$1" run kv/chaos --faults /dev/stdin`;
    const args = ['-c', command, process.execPath, MAIN, JSON.stringify([strayFault])];
    const { status, stderr } = spawnSync('sh', args, { cwd: folder, encoding: 'utf8' });

    expect(stderr).toMatch(/\/dev\/stdin: faults\[0\]\.node .*unknown node "srv"/);
    expect(status).toBe(64);
  });

  test('a plan that is cut off', async () => {
    await expectRefused(
      ['replay', fileOf('p.json', planWith({}).slice(0, 200))],
      /p\.json: expected JSON/,
    );
  });

  test('faults that misspell a field', async () => {
    const faults = [{ id: 'a', kind: 'crash', nod: 'server', atMs: 1 }];

    await expectRefused(
      ['run', 'kv/chaos', '--faults', fileOf('f.json', JSON.stringify(faults))],
      /f\.json: \[0\]/,
    );
  });

  test.each([
    'run lock/chaos --seed 5',
    'sweep lock/chaos --count 5 --jobs 1',
    'shrink lock/chaos --seed 5 --max-runs 3',
  ])('%s prints its verdict if nothing can be saved', async (line) => {
    const cwd = mkdtempSync(join(folder, 'file-'));
    writeFileSync(join(cwd, '.faultlab'), 'a file');
    const { code, out, err } = await faultlab([...line.split(' '), '--bug', 'LK1'], '', cwd);

    expect(err).toMatch(/\.faultlab.*cannot be written/);
    expect(out).toContain('VIOLATION');
    expect(out).not.toContain('view .faultlab');
    expect(code).toBe(1);
  });
});

describe('check', () => {
  const HEADER = '{"format":1,"kind":"history"}';
  const get = (id: number, change: object = {}): string =>
    JSON.stringify({
      id,
      client: `c${id}`,
      invoked: id * 10,
      completed: id * 10 + 5,
      status: 'ok',
      input: { op: 'get', key: 'k' },
      output: { value: '', version: 0, err: 'ErrNoKey' },
      ...change,
    });
  const history = (...lines: string[]): string => [HEADER, ...lines, ''].join('\n');
  const wrongGet = get(1, { output: { value: 'x', version: 4, err: 'OK' } });

  test.each<[string, string, RegExp]>([
    [
      'a return before its call',
      history(get(0), get(1, { invoked: 30, completed: 20 })),
      /h\.jsonl: line 3: return 20 is before call 30/,
    ],
    [
      'two calls of one client at a time',
      history(get(0, { completed: 15 }), get(1, { client: 'c0' })),
      /h\.jsonl: line 3: client "c0" called at 10, before its operation \(line 2\) returned at 15/,
    ],
    [
      'an unknown operation',
      history(get(0), get(1, { input: { op: 'frob', key: 'k' } })),
      /h\.jsonl: line 3: unknown operation "frob"; expected get or put/,
    ],
    [
      'a newer format',
      `{"format":7,"kind":"history"}\n${get(0)}\n`,
      /line 1: .*7 is not supported/,
    ],
    ['text', 'garbage\n', /h\.jsonl: line 1: not JSON: garbage/],
    ['a very long line', 'x'.repeat(1e6), /h\.jsonl: line 1: not JSON: x{60}\.\.\.$/m],
    ['a list', '[1]\n', /line 1: expected a JSON object, got \[1\]/],
    ['an object of other fields', '{"a":1}\n', /line 1: no field has the time .* fields "a"/],
    [
      'a field of another type',
      history(get(0), get(1, { output: { value: 'x', version: '4', err: 'OK' } })),
      /line 3: output\.version: expected an integer from 0 to 2\^53 - 1, got "4"/,
    ],
    [
      'a file that was cut off',
      history(get(0), get(1)).trimEnd().slice(0, -9),
      /line 3: not JSON: .*\(this last line has no newline, so the file may be truncated\)/,
    ],
    ['zero bytes', `${get(0)}\n\0\n`, /h\.jsonl: line 2: contains a zero byte/],
    ['two operations of one id', history(get(0), get(0)), /line 3: id: 0 is also the id of line 2/],
  ])('rejects %s, with the line', async (_what, text, message) => {
    await expectRefused(['check', fileOf('h.jsonl', text)], message);
  });

  test('names standard input when it reads from there', async () => {
    await expectRefused(['check', '-'], /standard input: line 1: not JSON/, 'garbage\n');
  });

  test('rejects binary input with its line, and damaged gzip', async () => {
    const packed = gzipSync(history(get(0)));
    const noText = fileOf('h.bin', Buffer.from([0x7b, 0x7d, 0x0a, 0xff, 0xfe]));
    await expectRefused(['check', noText], /h\.bin: line 2: not UTF-8 text/);
    const cut = fileOf('h.gz', packed.subarray(0, packed.length - 12));
    await expectRefused(['check', cut], /h\.gz: damaged gzip: /);
    const flipped = Buffer.from(packed).fill(0, 30, 40);
    await expectRefused(['check', fileOf('h.gz', flipped)], /h\.gz: damaged gzip: /);
  });

  test('takes gzip, either line end, and a byte order mark', async () => {
    const plain = history(get(0), get(1));
    const marked = `\uFEFF${plain.replaceAll('\n', '\r\n')}`;
    for (const content of [gzipSync(plain), marked, gzipSync(marked), plain.trimEnd()]) {
      const { code, out } = await faultlab(['check', fileOf('h.any', content)]);
      expect(out).toMatch(/^pass {2}2 operations, /);
      expect(code).toBe(0);
    }
  });

  test('a good history passes: exit 0', async () => {
    const { code, out } = await faultlab(['check', '-'], history(get(0), get(1)));

    expect(out).toMatch(/^pass {2}2 operations/);
    expect(code).toBe(0);
  });

  test('a non-linearizable history is a violation with a reason: exit 1', async () => {
    const file = fileOf('h.jsonl', history(get(0), wrongGet));
    const text = await faultlab(['check', file]);
    const json = await faultlab(['check', file, '--json']);

    expect([text.code, json.code]).toEqual([1, 1]);
    expect(text.out).toMatch(/^violation {2}2 operations, model versioned-kv: /i);
    expect(text.out).toContain('  This result is impossible:\n');
    expect(text.out).toMatch(/^ +\|-\| +3 +c1 +\[10, 15\] +get\("k"\) -> "x", version 4, OK$/m);
    const culprit = { line: 3, client: 'c1', call: 10, return: 15, input: { op: 'get', key: 'k' } };
    expect(JSON.parse(json.out)).toMatchObject({
      format: 1,
      model: 'versioned-kv',
      verdict: 'violation',
      operations: 2,
      kind: expect.any(String),
      reason: expect.any(String),
      partition: 'k',
      culprit,
      core: [culprit],
      relaxed: 1,
    });
  });

  test('--search gives the same verdict', async () => {
    const file = fileOf('h.jsonl', history(get(0), wrongGet));
    const { code, out } = await faultlab(['check', file, '--search', '--json']);

    expect(out).toMatch(/"steps":[1-9]/);
    expect(code).toBe(1);
  });

  test('one that takes too many steps is unknown: exit 2', async () => {
    const file = join('.faultlab', 'kv', 'chaos', '2', 'history.jsonl');
    const { code, out } = await faultlab(['check', file, '--search', '--max-steps', '2', '--json']);

    expect(code).toBe(2);
    expect(JSON.parse(out)).toMatchObject({ verdict: 'unknown' });
  });

  test.each([
    '{"client":0,"call":1,"op":"get","key":"k"}',
    '{:process 0, :type :invoke, :f :write, :value 1}\n{:process 0, :type :info, :f :write}',
  ])('a history in which nothing returned is vacuous: %s', async (input) => {
    expect(await faultlab(['check', '-'], input)).toMatchObject({
      code: 2,
      out: expect.stringMatching(
        /^vacuous {2}1 operation \(1 pending\).*\n {2}no completed operation/,
      ),
    });
  });

  test('an empty history is vacuous: exit 2', async () => {
    const { code, out } = await faultlab(['check', '-']);

    expect(out).toBe('vacuous  the history has no operations to check\n');
    expect(code).toBe(2);
  });

  test('control characters are escaped in the output', async () => {
    const client = '\u001B[31m\u009B1m\u202E';
    const output = { value: '\u009B', version: 1, err: 'OK' };
    const { out } = await faultlab(['check', '-'], history(get(1, { client, output })));
    expect(out).toContain(String.raw`client \u001b[31m\u009b1m\u202e read`);
    const { err } = await faultlab(['check', '-'], '\u001B]0;title');
    // oxlint-disable-next-line no-control-regex -- matching control characters is the purpose
    for (const text of [out, err]) expect(text).not.toMatch(/[\u001B\u009B\u202E]/);
    expect(err).toContain(String.raw`\u001b]0;title`);
  });

  test('unknown fields may be nested to any depth', async () => {
    const nested = `${'['.repeat(5000)}${']'.repeat(5000)}`;
    const line = get(1).replace('"op":', `"other":${nested},"op":`);
    expect((await faultlab(['check', '-'], history(line))).code).toBe(0);
  });

  /** Returns the exit code of `check FILE` when its output is piped or redirected. */
  function codeOf(history: string, redirection: string): number | null {
    const file = join(folder, fileOf('h.jsonl', history));
    const script = `set -o pipefail; "$0" "$1" check "$2" ${redirection}`;
    return spawnSync('bash', ['-c', script, process.execPath, MAIN, file]).status;
  }

  test.runIf(existsSync('/dev/full'))(
    'the exit code gives the verdict even if the output is not read',
    () => {
      expect(codeOf(history(wrongGet), '| true')).toBe(1);
      expect(codeOf(history(get(0)), '| true')).toBe(0);
      expect(codeOf(history(get(0)), '> /dev/full')).toBe(70);
      expect(codeOf('no history', '2> /dev/full')).toBe(64);
    },
  );
});
