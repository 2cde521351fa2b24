/** Tests that a report leads from a failure to the user's line. */
import { existsSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import { EXAMPLES, run, SHRINKING, start } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = realpathSync(scratchFolder('faultlab explain-'));

/** Writes the example Raft with one change, and returns the file's name. */
function raftWith(name: string, find: string | RegExp, replacement: string): string {
  const text = readFileSync(path.join(EXAMPLES, 'raft-async.ts'), 'utf8');
  const changed = text.replace(find, replacement);
  expect(changed).not.toBe(text);
  writeFileSync(path.join(cwd, name), changed);
  return name;
}

/** Writes a scenario whose server runs `statement`, on line 6, for each of three requests. */
function scenarioWith(name: string, statement: string, failure: unknown = 'wrong sum'): string {
  const text = `import { defineScenario } from 'faultlab/scenarios';
export default defineScenario({ name: 'sum', description: 'three requests', setup(t) {
  t.addNode('server', (env) => {
    const state = { sum: 0 };
    env.serve({ add: function add(n: number) {
      ${statement}
      return state.sum;
    } });
  });
  t.addClient('client', async (env) => {
    let sum: unknown;
    for (const n of [1, 2, 3]) sum = await env.call('server', 'add', n);
    t.expect('the sum is right', sum === 6, () => (${JSON.stringify(failure)}));
  });
} });`;
  writeFileSync(path.join(cwd, name), text);
  return name;
}

/** Returns the decompressed data of a page. */
function dataOf(file: string): string {
  const html = readFileSync(path.join(cwd, file), 'utf8');
  const [, base64 = ''] = /<script id="faultlab-data"[^>]*>([^<]*)/.exec(html) ?? [];
  return gunzipSync(Buffer.from(base64, 'base64')).toString();
}

/** Returns the whole trail of a scenario's first seed. */
async function trailOf(file: string): Promise<string> {
  return (await run(['replay', file, '--seed', '1', '--more'], { cwd })).out;
}

test('run explains a shrunk run and saves its plan, unless --no-shrink is given', async () => {
  const command = 'run raft/chaos-5 --bug R2 --seed 2';
  const { out } = await run(command, { cwd, env: SHRINKING });
  const [, event] = /shrunk\.json --event (\d+)/.exec(out)!;
  const file = '.faultlab/latest/shrunk.json';
  await run('view --out shrunk.html', { cwd });
  const shrunk = JSON.parse((await run(['run', file, '--json'], { cwd })).out) as RunResult;
  const original = await run(`${command} --no-shrink`, { cwd, env: SHRINKING });

  expect(out).toMatch(/This is a shrunk run[^]*what happened[^]*rerun .*--seed 2/);
  const digest = /digest (\w+)/.exec(original.out)![1]!;
  expect(out.split('\n')[0]).toBe('VIOLATION  raft/chaos-5  seed 2');
  expect(out).toContain(`digest ${digest} (seed 2)`);
  expect(out.match(/s\d restarted without.*/g)).toEqual([shrunk.reason]);
  expect(dataOf('shrunk.html').match(/(?<="digest":")\w+/g)).toEqual([shrunk.digest, digest]);
  expect(original.out).not.toContain('shrunk');
  expect(existsSync(path.join(cwd, file))).toBe(true);
  expect((await run('replay', { cwd })).err).not.toContain('shrunk');
  expect(shrunk).toMatchObject({ verdict: 'violation', event: Number(event) });
});

test.each(['sweep raft/chaos-5 --bug R51 --count 1', 'grade ticket.ts --lab 2 --count 1 --bail'])(
  '%s explains a shrunk run, and leaves the original as the latest',
  async (line) => {
    const solution = readFileSync(path.join(EXAMPLES, 'kv-async.ts'), 'utf8');
    writeFileSync(path.join(cwd, 'ticket.ts'), solution.replace(/`.*token\(\)\}`/, "'locked'"));
    const { out } = await run(line, { cwd, env: SHRINKING });
    const planOf = (name: string): { seed: string } =>
      JSON.parse(readFileSync(path.join(cwd, '.faultlab/latest', name), 'utf8')) as {
        seed: string;
      };

    expect(out).toMatch(/npx faultlab run .*--seed 1/);
    expect(out).toMatch(/This is a shrunk run[^]*what happened[^]*replay .*shrunk\.json --event/);
    expect(planOf('shrunk.json').seed).toBe(planOf('plan.json').seed);
    expect(planOf('shrunk.json')).not.toEqual(planOf('plan.json'));
  },
);

test('a report whose shrinking runs out of CPU time describes the original run', async () => {
  const env = { ...SHRINKING, FAULTLAB_SHRINK_MS: '100' };
  const { out } = await run('run raft/chaos-5 --bug R5 --seed 4', { cwd, env });

  expect(out).toMatch(/This is the original run, because .* CPU time[^]*what happened/);
  expect(existsSync(path.join(cwd, '.faultlab/latest/shrunk.json'))).toBe(false);
});

test('Ctrl-C ends the shrinking, and the report still has a timeline', async () => {
  const { child, done } = start('run raft/chaos-5 --bug R5 --seed 4', { cwd, env: SHRINKING });
  // The headline is the first output, and shrinking starts right after it.
  child.stdout!.once('data', () => child.kill('SIGINT'));
  const { out, code } = await done;

  expect(code).toBe(130);
  expect(out).toMatch(/^VIOLATION[^]*what happened[^]*rerun /);
});

test.each([
  ['state.seen = new Set();', 'state.seen', true],
  ['const seen = new Set();', 'seen', false],
])('only lasting state is reported as lost: %s', async (reset, name, isLost) => {
  const file = scenarioWith(
    'lost.ts',
    `${reset} const key = 'k'; if (${name}.has(key)) return 6; ${name}.add(key);`,
    { message: 'wrong sum', subject: { key: 'k' } },
  );

  const { out } = await run(['run', file], { cwd });

  expect(out).toContain('wrong sum');
  expect(out.includes(`server set ${name}.has("k") to true`)).toBe(isLost);
});

test('a rule that is checked after doOp shows its last change, and not a counter', async () => {
  const solution = readFileSync(path.join(EXAMPLES, 'kvraft-async.ts'), 'utf8');
  const changed = solution.replace(
    /return (op === 'get' \? this\.read.*)/,
    'const reply = $1\n(request as unknown[])[1] += "!";\ncounts.calls++;\nreturn reply;',
  );
  writeFileSync(path.join(cwd, 'mutates.ts'), `const counts = { calls: 0 };\n${changed}`);
  const { out } = await run('run kvraft/basic --impl mutates.ts --seed 1', { cwd });

  expect(out).toContain('modified the request');
  expect(out).toMatch(/in \w+, on s\d at [\d.]+ s: changed \w+/);
  expect(/^ +> .*/m.exec(out)?.[0]).toContain('+= "!"');
});

test('a wrong reply leads to the write of its value, and names constants', async () => {
  const statement = 'enum Sum { Wrong = 7 }; if (n === 2) state.sum = Sum.Wrong;';
  const file = scenarioWith('write.ts', `function set() { ${statement} } if (n < 3) set();`);
  const { out } = await run(['run', file, '--seed', '1'], { cwd });

  // The check names no subject, so only the trail has code.
  expect(out).not.toContain('write.ts:');
  expect(await trailOf(file)).toContain('^ state.sum: 0 -> Wrong');
});

test('a write before the recorded end of a long run is recorded in another replay', async () => {
  const file = scenarioWith('long.ts', 'function set() { state.sum = n; }\nif (n <= 500) set();');
  const text = readFileSync(path.join(cwd, file), 'utf8');
  writeFileSync(path.join(cwd, file), text.replace('[1, 2, 3]', 'Array(12_000).keys()'));

  expect(await trailOf(file)).toContain('^ state.sum: 499 -> 500');
});

test('a handler whose promise never settles is shown', async () => {
  const file = scenarioWith(
    'pending.ts',
    'if (n === 2) return new Promise((resolve) => void resolve);',
  );
  const text = readFileSync(path.join(cwd, file), 'utf8');
  writeFileSync(
    path.join(cwd, file),
    text.replace("'add', n)", "'add', n) ?? await new Promise(() => {})"),
  );
  const { out } = await run(['run', file, '--seed', '1'], { cwd });

  expect(out).toMatch(/: add pending\.ts:6\n +waits for a promise .* nothing can wake it/);
});

test("a literal's field is not shown as the variable of the same name", async () => {
  const file = scenarioWith('field.ts', 'state.sum = { n: n + 1 }.n;');

  expect(await trailOf(file)).toContain('n + 1 = 4, n = 3');
});

test('the trail enters a package on request', async () => {
  const folder = path.join(cwd, 'node_modules', 'adder');
  mkdirSync(folder, { recursive: true });
  writeFileSync(path.join(folder, 'index.js'), 'exports.plus = (a, b) => {\n  return a - b;\n};');
  const file = scenarioWith('package.ts', "state.sum = require('adder').plus(state.sum, n);");
  const without = await trailOf(file);
  const within = await run(['replay', file, '--seed', '1', '--package', 'adder'], { cwd });

  expect(without).toContain('--package adder');
  expect(within.out).toMatch(/adder.index\.js:2 in plus[^]*\^ a = -3, b = 3/);
});

test.each([
  [
    'save',
    'raft/snapshot-basic',
    '1',
    /(?<=private persist\(.*) = this\.persister\.readSnapshot\(\)/,
    /> +\d+ \| +this\.persister\.save\(/,
  ],
])("a lab's broken rule is shown at the %s", async (name, scenario, seed, find, statement) => {
  const impl = raftWith(`${name}.ts`, find, '');
  const { out } = await run(['run', scenario, '--impl', impl, '--seed', seed], { cwd });

  expect(out).toMatch(statement);
});

test('two conflicting events have one excerpt each, under any name of the field', async () => {
  const file = scenarioWith(
    'twice.ts',
    `state.sum += n; env.show({ total: state.sum });
      if (n > 1) events.push(t.world.events);`,
  );
  const text = readFileSync(path.join(cwd, file), 'utf8')
    .replace('setup(t) {', '$& const events: number[] = [];')
    .replace(
      'sum === 6, () => ("wrong sum")',
      "false, () => ({ message: 'no', subject: { field: 'total', event: events } })",
    );
  writeFileSync(path.join(cwd, file), text);
  const { out } = await run(['run', file, '--seed', '1'], { cwd });

  expect(out.match(/(?<=\^ )state\.sum: \d -> \d/g)).toEqual([
    'state.sum: 1 -> 3',
    'state.sum: 3 -> 6',
  ]);
});

test.each([
  [
    'the handling of a message',
    're-election --seed 2',
    /(?<=this\.votedFor = undefined;\s+)this\.role = 'follower';/,
    '',
    /in adoptTerm, .*changed currentTerm[^]*> +\d+ \| +this\.currentTerm = term/,
  ],
  [
    'a value at a restart',
    'persist-1',
    'this.votedFor = votedFor;',
    'this.votedFor = undefined;',
    /set votedFor at the restart[^]*> +\d+ \| +this\.votedFor = undefined/,
  ],
])('an excerpt shows %s', async (name, scenario, find, replacement, expected) => {
  const impl = raftWith(`${name.replaceAll(' ', '-')}.ts`, find, replacement);

  expect((await run(`run raft/${scenario} --impl ${impl}`, { cwd })).out).toMatch(expected);
});

test('an error keeps its message, and marks a statement that threw before its step', async () => {
  const statement = `const join = (names) => {
    return [...names].join();
  };
  try { join(state.names); } catch (error) { throw error; }`;
  const file = scenarioWith('spread.ts', statement);
  const { out } = await run(['run', file, '--seed', '1'], { cwd });
  const [, question = ''] = /faultlab (replay \S+ --event \d+)/.exec(out) ?? [];

  expect(out).toMatch(/\^ names = undefined\n +> +7 \| +return \[\.\.\.names\]/);
  expect((await run(question, { cwd })).out).toMatch(/throw error;.*"names is not iterable"/);
});

test('a check that fails on a reply reaches the handler that has left it in a field', async () => {
  writeFileSync(
    path.join(cwd, 'vote.ts'),
    `import { defineScenario } from 'faultlab/scenarios';
function decide(out, age) {
  const isAdult = age >= 8;
  out.reply = { isAdult };
}
export default defineScenario({ name: 'vote', description: 'a wrong reply', setup(t) {
  t.addNode('office', (env) => env.serve({ ask: function wrapper(age) {
    const out = {};
    decide(out, age);
    return out.reply;
  } }));
  t.addClient('booth', async (env) => {
    const booth = { votes: 0 };
    if ((await env.call('office', 'ask', 9)).isAdult) booth.votes++;
    env.show(booth);
    const subject = { node: 'booth', field: 'votes' };
    t.expect('no child votes', booth.votes === 0, () => ({ message: 'one has', subject }));
  });
} });`,
  );
  const { out } = await run('run vote.ts --seed 1', { cwd });
  const [, question = ''] = /faultlab (replay \S+ --event \d+)/.exec(out) ?? [];

  expect(out).toMatch(/vote\.ts:4 in decide, on office .*: produced the reply/);
  expect((await run(question, { cwd })).out).toMatch(/decided it:[^]*age >= 8/);
});

test('a question about a long livelock repeats only the start of unchanged code', async () => {
  const text = `import { defineScenario } from 'faultlab/scenarios';
export default defineScenario({ name: 'spin', description: 'a livelock', maxSimMs: 30000,
  world: { profile: 'lan' }, setup(t) {
  t.addNode('server', (env) => env.serve({ get: function get() { return 'busy'; } }));
  t.addClient('client', async (env) => { while ((await env.call('server', 'get', 1)) !== 'ok'); });
} });`;
  writeFileSync(path.join(cwd, 'spin.ts'), text);
  const { out } = await run('run spin.ts --seed 1', { cwd });
  const [, question = ''] = /faultlab (replay \S+ --event \d{1,2}) /.exec(out) ?? [];
  const answer = await run(question, { cwd });
  writeFileSync(path.join(cwd, 'spin.ts'), text.replace("!== 'ok'", "!== 'busy'"));
  const fixed = await run(question.replace(/\d+$/, '1'), { cwd });

  expect(answer).toMatchObject({ code: 1, err: expect.stringContaining('only the first') });
  expect(answer.out).toContain("return 'busy'");
  expect(fixed.code).toBe(0);
});

test('a TypeError that quotes the code is explained', async () => {
  const file = scenarioWith('quotes.ts', 'const { size } = new Map().get(n);');
  const { out } = await run(['run', file, '--seed', '1'], { cwd });

  expect(out).toMatch(/quotes\.ts:6 in add[^]*> +6 \| +const \{ size \} = /);
  expect(out).not.toContain('__faultlab');
});

test("replay shows an event's code, and console.log with its node and time", async () => {
  const file = scenarioWith('logs.ts', "state.sum = n; console.log('got', n);");
  const whole = await run(['replay', file, '--seed', '1', '--lines'], { cwd });
  const event = /^ *(\d+) +\d+\.\d+ +server#1 +got 2$/m.exec(whole.out)?.[1] ?? '';
  const one = await run(['replay', file, '--seed', '1', '--event', event], { cwd });

  expect(whole.out.split('what happened').map((part) => part.match(/got 2/g)?.length)).toEqual([
    1, 1,
  ]);
  expect(one.out).toMatch(/logs\.ts:6 +add +state\.sum = n;.*\/\/ 1 -> 2/);
});

test('a program that mixes CommonJS and ES modules is recorded', async () => {
  const files = {
    'node_modules/sloppy/index.js': 'module.exports = (n) => (total = n + 1);',
    'own.cjs': "exports.next = (n) => require('sloppy')(n);",
    'main.mjs': "import { next } from './own.cjs';\nsetTimeout(() => null[next(1)], 5);",
    'mixed.ts': `import { defineScenario } from 'faultlab';
      import { nodeProgram } from 'faultlab/nodejs';
      export default defineScenario({ name: 'mixed', description: 'throws', run: (t) => t.sleep(9),
        setup: (t) => t.addNode('n', nodeProgram('./main.mjs', { failOnUncaught: true })) });`,
  };
  mkdirSync(path.join(cwd, 'node_modules/sloppy'), { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(cwd, name), text);
  const { out } = await run(['run', 'mixed.ts', '--seed', '1'], { cwd });

  expect(out).not.toContain('not shown');
  expect(out).toContain('setTimeout(() => null[next(1)], 5);');
});

test('a run that changes under recording keeps its verdict, and says so', async () => {
  const file = scenarioWith('reads-itself.ts', 'state.sum += String(add).length;');
  const { out, code } = await run(['run', file, '--seed', '1'], { cwd });

  expect(code).toBe(1);
  expect(out).toContain('wrong sum');
  expect(out).toMatch(/The code is not shown, because Faultlab's recorder failed[^]*what happened/);
  expect(out).not.toContain('reads-itself.ts:6');
});

/** Runs a scenario on one of the examples with one change, and returns the report. */
async function reportWith(
  example: string,
  scenario: string,
  find: string | RegExp,
  replacement: string,
): Promise<string> {
  const impl = `${scenario.replace('/', '-')}.ts`;
  const text = readFileSync(path.join(EXAMPLES, example), 'utf8');
  writeFileSync(path.join(cwd, impl), text.replace(find, replacement));
  return (await run(['run', scenario, '--impl', impl, '--seed', '1'], { cwd })).out;
}

test.each([
  [
    'late-requests',
    /if \(num < own\.num\) .*(?=\n.*already installed)/,
    "if (own.status === 'absent' && num < own.num) " +
      "this.setShard(shard, { ...own, status: 'serving' });\n$&",
    /one owner per[^]*\(in install\)[^]*> +\d+ \| +this\.shards\[shard\] =/,
  ],
  [
    'any-stall',
    "if (num > config.num) return { err: 'ErrMaybe' }",
    "if (num > config.num) return { err: 'OK' }",
    /in changeConfigTo, .*produced the result/,
  ],
  [
    'join-basic',
    'entries: [...own.entries] }',
    "num: own.status === 'absent' ? 0 : own.num, $&",
    /in snapshot, .*returned the state that was\s+restored/,
  ],
  [
    'join-leave-basic',
    'entries: new Map(own.entries) }));',
    'entries: new Map() }));',
    /restore recreates[^]*> +\d+ \| +this\.shards = shards\.map/,
  ],
])('a failure of shardkv/%s shows its statement', async (name, find, replacement, expected) => {
  const out = await reportWith('shardkv-async.ts', `shardkv/${name}`, find, replacement);

  expect(out).toMatch(expected);
});

test("a lock's report shows its return statement, and then its clerk's result", async () => {
  const out = await reportWith(
    'kv-async.ts',
    'lock/any-outcome',
    'await this.clerk.put(this.key, this.ticket, version);',
    "if ((await this.clerk.put(this.key, this.ticket, version)) !== 'ErrVersion') return;",
  );

  expect(out).toMatch(/in acquire, .*produced the result[^]*clerk\.put .*\s+returns ErrMaybe/);
});

test("a protocol in the scenario's own file is explained even if it imports a helper", async () => {
  writeFileSync(path.join(cwd, 'helper.ts'), 'export const double = (n: number) => 2 * n;');
  const file = scenarioWith('helped.ts', "state.sum += require('./helper.ts').double(n);");

  expect(await trailOf(file)).toContain('^ state.sum: 6 -> 12');
});

/** Writes a scenario whose node votes on line 9, and runs two statements at long intervals. */
function voterWith(name: string, middle: string, end: string): string {
  const text = `import { defineScenario } from 'faultlab/scenarios';
export default defineScenario({ name: 'voter', description: 'one vote', setup(t) {
  t.addNode('s', (env) => {
    const [state, check] = [{ vote: 0 }, (subject: {}) => t.expect('the vote stays', false,
      () => ({ message: 'it is gone', subject: { node: 's', field: 'vote', ...subject } }))];
    if (t.world.now() > 0) check({});
    const idle = async () => { for (let i = 0; i < 600; i++) await env.sleep(1); };
    env.setTimer(10, async function act() {
      state.vote = 7;
      const voted = t.world.events;
      await idle();
      ${middle}
      await idle();
      ${end}
    });
  });
}, async run(t) {
  await t.sleep(2000); t.world.crash('s'); t.world.restart('s'); await t.sleep(1);
} });`;
  writeFileSync(path.join(cwd, name), text);
  return name;
}

test.for([
  [
    'erased',
    'state.vote = 0;',
    'check({ event: [voted, t.world.events] });',
    /:12 in act.* replaced the vote/,
  ],
  ['unsaved', '', '', /:9 in act.* the last change of vote before the crash/],
] as const)(
  'a report records back to the write of a value that was %s',
  async ([name, middle, end, shown]) => {
    const { out } = await run(['run', voterWith(`${name}.ts`, middle, end), '--seed', '1'], {
      cwd,
    });
    expect(out).toMatch(shown);
  },
);

test('a report records again if a handler has woken a call that started long before', async () => {
  const text = `import { defineScenario } from 'faultlab/scenarios';
export default defineScenario({ name: 'late', description: 'one request', setup(t) {
  t.addNode('s', async (env) => {
    await env.sleep(1);
    async function act() {
      const state = { sum: 40 + 2 };
      await new Promise((resolve) => env.serve({ wake: resolve }));
      throw new Error(String(state.sum));
    }
    await act();
  });
  t.addClient('c', async (env) => {
    for (let i = 0; i < 100; i++) await env.sleep(1);
    await env.call('s', 'wake', 1);
  });
} });`;
  writeFileSync(path.join(cwd, 'woken.ts'), text);
  const { out } = await run('run woken.ts --seed 1', { cwd });

  expect(out).toMatch(/const state = .*\n.*\^ at 0\.001 s: .*42[^]*> +8 \|/);
});

/** Writes a copy of an example with some changes, and returns the file's name. */
function exampleWith(name: string, example: string, ...edits: [string, string][]): string {
  let text = readFileSync(path.join(EXAMPLES, example), 'utf8');
  for (const [find, replacement] of edits) {
    expect(text).toContain(find);
    text = text.replace(find, replacement);
  }
  writeFileSync(path.join(cwd, name), text);
  return name;
}

test('a report has no excerpt if the failing event has not written the checked field', async () => {
  const { out } = await run(['run', voterWith('idle.ts', '', 'check({});'), '--seed', '1'], {
    cwd,
  });

  expect(out).toContain('it is gone');
  expect(out).not.toMatch(/^ {3}> /m);
});

test('the state after a throw has the change that the excerpt shows', async () => {
  const change = 'this.currentTerm = term;';
  const file = raftWith('throws.ts', change, `${change} throw new Error('boom');`);
  const { out } = await run(['run', 'raft/initial-election', '--impl', file], { cwd });
  const [, node] = /in adoptTerm, on (s\d)/.exec(out)!;

  expect(out).toMatch(new RegExp(`State at [^]*${node} +role=follower term=1`));
});

test('a stale read is shown, and not the read that has filled a cache', async () => {
  const reply = "return { value: row.value, version: row.version, err: 'OK' };";
  const file = exampleWith(
    'cache.ts',
    'kv-async.ts',
    [
      reply,
      'const known = (this.cache ??= new Map()).get(key);\nif (known) return known;\n' +
        'return this.cache.set(key, replyOf(row)).get(key);',
    ],
    ['import ', "function replyOf(row) { return { ...row, err: 'OK' }; }\nimport "],
  );
  const { out } = await run(`run kv --impl ${file} --loss 0 --rate 30 --time 2s`, { cwd });

  expect(out).toMatch(/server replied to \w+'s put .*\n.* in put[^]*'s get .*\n.* in get/);
  expect(out).not.toContain('produced the result');
  expect(out).toMatch(new RegExp(`^ +[\\d.]+ +${/--event (\d+)/.exec(out)![1]} `, 'm'));
});

test("a report shows the release that has freed another client's lock", async () => {
  const put = "await this.clerk.put(this.key, '', version)";
  const file = exampleWith(
    'release.ts',
    'kv-async.ts',
    ['if (value !== this.ticket) return;', "if (value === '') return;"],
    [`${put};`, `if ((${put}) === 'OK') return;`],
  );
  const { out } = await run(`run TestManyClientsUnreliable --impl ${file}`, { cwd });

  expect(out).toMatch(/a put of (c\d) replaced the value[^]* in release, on \1 /);
  expect(out).not.toMatch(/ in (acquire|get), on /);
});

test("a fair lock's report marks the early return, and not the put that enqueues", async () => {
  const text = `export const makeLock = (env, clerk, name) => ({
  async acquire() {
    for (;;) {
      const { value, version } = await clerk.get(name);
      const position = value.split(' ').filter(Boolean).indexOf(env.id);
      if (position === -1) await clerk.put(name, value + ' ' + env.id, version);
      else if (position <= 1) return;
    }
  },
  async release() {
    for (;;) {
      const { value, version } = await clerk.get(name);
      if ((await clerk.put(name, value.replace(' ' + env.id, ''), version)) === 'OK') return;
    }
  },
});`;
  writeFileSync(path.join(cwd, 'fair.ts'), text);
  const { out } = await run('run lock/many-clients-reliable --impl fair.ts', { cwd });

  expect(out).toMatch(/> +7 \| +else if \(position <= 1\) return/);
  expect(out).not.toContain('replaced the value');
});

test('a late stall names the handler, and suggests an event since its start', async () => {
  const file = exampleWith('late-stall.ts', 'kv-async.ts', [
    'const row = this.table.get(key);',
    'if (this.env.monotonic() > 50_000) await new Promise(() => {});\n' +
      'const row = this.table.get(key);',
  ]);
  const { out } = await run(`run kv --impl ${file} --loss 0 --rate 100 --time 60s`, { cwd });
  const [, event] = /--event (\d+)/.exec(out)!;

  expect(out).toMatch(
    /server.*: get late-stall\.ts:53\n +waits for .* since 5\d\.\d+ s, and nothing/,
  );
  expect(out).toMatch(new RegExp(`[56]\\d\\.\\d+ +${event} `));
});

test('shrink saves no longer a run than the report has shown', async () => {
  const clerk = `import * as kv from 'faultlab/kvsrv';
const rules = { ...kv.replicatedClerkRules, mayHaveHappened: (reply) => reply === undefined };
export const makeReplicatedKvClerk = kv.replicatedKvClerk(rules, kv.replicatedClerkPorts);`;
  writeFileSync(path.join(cwd, 'careless.ts'), clerk);
  const report = await run('run kvraft/chaos-5 --impl careless.ts --seed 2', {
    cwd,
    env: SHRINKING,
  });
  const [, folder] = /replay (\S+)\/shrunk\.json/.exec(report.out)!;
  const eventsOf = async (line: string): Promise<number> =>
    (JSON.parse((await run(`${line} --json`, { cwd })).out) as RunResult).events;

  expect(await eventsOf('shrink .faultlab/latest')).toBeLessThanOrEqual(
    await eventsOf(`run ${folder}/shrunk.json`),
  );
});

test('shrink does not call the shown run minimal if it has passed over a simpler one', async () => {
  // The failure does not need the crash, but the run has more events without it.
  const faults = '--servers 3 --loss 100% --crash s0@0s --max-wait 1s';
  await run(`run raft --clients 1 --rate 1 ${faults} --no-shrink`, { cwd });
  const plan = readFileSync(path.join(cwd, '.faultlab/latest/plan.json'));
  writeFileSync(path.join(cwd, 'shrunk.json'), plan);

  const { out } = await run('shrink shrunk.json --json', { cwd });
  expect(JSON.parse(out)).toMatchObject({ after: { faults: 2 }, isMinimal: false });
  expect((await run('shrink shrunk.json', { cwd })).out).not.toContain('runs were used');
});

test('shrink starts from an edited plan, and not from the run that was shown before', async () => {
  await run('run kv/chaos --seed 3 --bug KV3', { cwd, env: SHRINKING });
  const file = path.join(cwd, '.faultlab/latest/plan.json');
  writeFileSync(file, readFileSync(file, 'utf8').replaceAll('"k0"', '"edited"'));

  expect((await run('shrink .faultlab/latest', { cwd })).out).toContain('key "edited"');
});

test.each([
  ['defer()', '3 in defer'],
  ['{\nconst reply = defer();\nreturn reply;\n}', '7 in put'],
])('a stall names the statement that has put off a reply in %j', async (body, place) => {
  const text = `import { LaterReply } from 'faultlab/sim';
function defer() {
  return new LaterReply();
}
export const makeKvServer = () => ({ handlers: { get: () => defer(), put: () => ${body} } });`;
  writeFileSync(path.join(cwd, 'deferred.ts'), text);
  const { out } = await run('run kv/reliable-put --impl deferred.ts', { cwd });

  expect(out.match(/(?<=On server, put was called .*\n +at deferred\.ts:).*/g)).toEqual([place]);
});
