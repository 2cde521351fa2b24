/** Tests the questions that a reader can ask a replay. */
import { realpathSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { readLayer } from '../../framework/loader/user-code/internal/node-layer-files.ts';
import { RAFT_LAYER } from '../../scenarios/lab3-raft/reference-layer.ts';
import { run, start } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = realpathSync(scratchFolder('faultlab-questions-'));

writeFileSync(
  path.join(cwd, 'desk.ts'),
  `import { defineScenario } from 'faultlab/scenarios';
class Desk {
  #seats = [{ isBusy: false }];
  book(row: number) {
    const seat = this.#seats[0];
    const isFree = !seat.isBusy;
    if (!isFree) return { err: 'ErrBusy' };
    seat.isBusy = true;
    if (row === 1) seat.isBusy = false;
    return { err: 'OK' };
  }
}
export default defineScenario({ name: 'desk', description: 'a stall', maxSimMs: 3000, setup(t) {
  t.addNode('desk', (env) => {
    const desk = new Desk();
    env.serve({ book: ({ row }) => desk.book(row) });
  });
  t.addClient('client', async (env) => {
    env.spawn('ticker', async function tick() { for (;;) await env.sleep(500); });
    for (const row of [1, 11, 12]) {
      const args = { note: 'long '.repeat(100), seat: JSON.stringify({ row }), row };
      while ((await env.call('desk', 'book', args)).err !== 'OK') await env.sleep(50);
    }
  });
} });`,
);

writeFileSync(
  path.join(cwd, 'till.ts'),
  `import { defineScenario } from 'faultlab/scenarios';
const labelOf = (total) => (total > 1 ? 'coins' : 'coin');
const isValid = (price) => price > 0;
const withTax = (price) => price * 3;
export default defineScenario({ name: 'till', description: 'a wrong total', setup(t) {
  t.addNode('till', (env) => {
    const till = { total: 0 };
    env.serve({ pay({ price }) {
      if (isValid(price)) till.total = Math.max(withTax(price) + 1, 0);
      const { total } = till;
      env.log(labelOf(total));
      env.show({ total });
      const subject = { node: 'till', field: 'total' };
      t.expect('the total is right', total === 4, () => ({ message: 'too much', subject }));
    } });
  });
  t.addClient('client', async (env) => void (await env.call('till', 'pay', { price: 2 })));
} });`,
);

writeFileSync(
  path.join(cwd, 'shelf.ts'),
  `import { defineScenario } from 'faultlab/scenarios';
function sizeOf(box) {
  return box.lid.size + '${'a long line '.repeat(12)}ends here'.length;
}
async function weigh(env, box) {
  await env.sleep(1);
  try {
    return sizeOf(box);
  } catch (cause) {
    await env.sleep(1);
    throw new Error('cannot weigh', { cause });
  }
}
export const unused = () => 1;
export default defineScenario({ name: 'shelf', description: 'a wrapped error', setup(t) {
  t.addClient('client', async (env) => {
    for (const box of [{ lid: { size: 1 } }, {}]) await weigh(env, box);
  });
} });`,
);

writeFileSync(
  path.join(cwd, 'journal.ts'),
  `import { defineScenario } from 'faultlab/scenarios';
function checksum(text) {
  let sum = 0;
  for (let i = 0; i < text.length; i++) sum = (31 * sum + text.charCodeAt(i)) | 0;
  return sum;
}
const seal = (text) => checksum(text) + ' ' + text + '\\n';
const voteRecord = ({ vote }) => ({ vote: vote && null });
export default defineScenario({ name: 'journal', description: 'a lost vote', setup(t) {
  t.addNode('voter', (env) => {
    const state = { vote: null };
    const lines = env.disk.read('log')?.split('\\n').slice(0, -1) ?? [];
    for (const line of lines) state.vote = JSON.parse(line.split(' ')[1]).vote ?? state.vote;
    const subject = { node: 'voter', field: 'vote' };
    t.expect('the vote survives', lines.length === 0, () => ({ message: 'lost', subject }));
    const save = (record) => void env.disk.saveAtEnd('log', seal(JSON.stringify(record)));
    env.serve({
      vote(name) { state.vote = name; save(voteRecord({ vote: state.vote })); },
      note(text) { save({ text }); },
    });
  });
  t.addClient('client', async (env) => {
    await env.call('voter', 'vote', 'ann');
    await env.call('voter', 'note', 'later');
    t.world.crash('voter');
    t.world.restart('voter');
    await env.sleep(10);
  });
} });`,
);

writeFileSync(
  path.join(cwd, 'gate.ts'),
  `import { defineScenario } from 'faultlab/scenarios';
class Closed extends Error {
  constructor(key) {
    super('closed');
    this.key = key;
  }
}
export default defineScenario({ name: 'gate', description: 'a rejected key', setup(t) {
  t.addNode('gate', (env) => {
    const gate = { last: '', isOpen: true };
    env.serve({ pass(key) {
      gate.last = key;
      const error = new Closed(key);
      const subject = { node: 'gate', key };
      t.expect('the gate is open', !error, () => ({ message: 'closed', subject }));
    } });
  });
  t.addClient('client', async (env) => void (await env.call('gate', 'pass', 'key-1')));
} });`,
);

const faultlab = (line: string) => run(line.split(' '), { cwd });

test('a stall says how to list the changes of a field', async () => {
  const { out } = await faultlab('run desk.ts --no-shrink');
  const [, question] = /npx faultlab (.*) --event \d+ +# or --field NAME/.exec(out) ?? [];

  expect(out).not.toContain('tick was called');
  expect((await faultlab(`${question} --field isBusy`)).out).toMatch(
    /desk\.ts:8 .*\n.* desk +receives book .*client: #seats\[0\]\.isBusy false -> true.*\n$/,
  );
});

test('a line has the number with which --event shows its code and its sender', async () => {
  const timeline = await faultlab('replay desk.ts --grep row:11');
  const [, event] = /^ +\S+ +(\d+) +desk +receives book /m.exec(timeline.out) ?? [];
  const { out } = await faultlab(`replay desk.ts --event ${event}`);

  expect(out).toMatch(/desk\.ts:8 .*false -> true[^]*client sent book to desk in event \d+\./);
  expect(out).toMatch(/built the message[^]*> +21 \| +const args = [^]*row = 11/);
});

test('--node --until ends with the state of that node, and has no report', async () => {
  const { out } = await faultlab('replay desk.ts --node desk --until 1s');

  expect(out).toMatch(/The last 10 of \d+ events[^]*Node state at 1000\.000 ms\n {2}desk +up/);
  expect(out).not.toMatch(/client +up|what happened/);
});

test('a wrapped error is shown at its cause, whose line is neither cut nor folded', async () => {
  const { out } = await faultlab('run shelf.ts --no-shrink');
  const [, event] = /On client in event (\d+).*box = \{\}[^]*throws at box\.lid\.size/.exec(
    (await faultlab('replay --function sizeOf')).out,
  )!;

  expect(out).toMatch(/cannot weigh\n +caused by TypeError.*\n +at sizeOf \(shelf\.ts:3:/);
  expect(out).toMatch(/wrapped at .*shelf\.ts:11:[^]*> +3 \|[^]*here'\.length;/);
  expect((await faultlab(`replay --event ${event}`)).out).toMatch(/shelf\.ts:3 [^]*here'\.length;/);
});

test('--field folds a long list by statement', async () => {
  const { out } = await faultlab('replay desk.ts --field err');

  expect(out.trimEnd().split('\n').length).toBeLessThanOrEqual(25);
  expect(out).toMatch(/desk\.ts:10 .*\n.*err = OK[^]*desk\.ts:7 .*\d+ more not.*\n.*err = ErrBusy/);
});

test('--grep finds a whole number, and keeps it in an abbreviated value', async () => {
  const { out } = await faultlab('replay desk.ts --grep row:1');

  expect(new Set(out.match(/row:\d+/g))).toEqual(new Set(['row:1']));
  expect(out).toMatch(/book \{[^]*…[^]*row:1\}/);
});

test('--event folds a call that changed and decided nothing, unless --more is given', async () => {
  const { out } = await faultlab('replay till.ts --event 4');

  expect(out).toContain('price > 0');
  expect(out).toContain('price * 3');
  expect(out).not.toContain('total > 1');
  expect((await faultlab('replay till.ts --event 4 --more')).out).toContain('total > 1');
});

test('the question about a lost field leads to its save, and unrolls no checksum', async () => {
  const { out } = await faultlab('run journal.ts --no-shrink');
  const [, question] = /npx faultlab (.* --event \d+)/.exec(out) ?? [];
  const answer = (await faultlab(question!)).out;

  expect(out).toMatch(/the last save of vote before the crash[^]*?record = \{vote:null\}/);
  expect(answer).toContain('vote && null');
  expect(answer).not.toContain('charCodeAt');
});

test('an excerpt marks no write to an error', async () => {
  const { out } = await faultlab('run gate.ts --no-shrink');

  expect(out).toMatch(/> +12 \| +gate\.last = key/);
});

test('--field lists local copies only with --all', async () => {
  expect((await faultlab('replay till.ts --field total')).out).not.toContain('till.ts:10');
  expect((await faultlab('replay till.ts --field total --all')).out).toContain('till.ts:10');
});

test('--grep finds names and values, but not the words around them', async () => {
  expect((await faultlab('replay desk.ts --grep ErrBusy --json')).out).toContain('replies');
  expect((await faultlab('replay desk.ts --grep replies --json')).out).toBe('');
});

test("--grep --json gives a request's sender or a call's start as the cause", async () => {
  const { out } = await faultlab('replay kv/reliable-put --grep put --json');
  const lines = out
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { type: string; cause: string });
  const causesOf = (type: string): string[] =>
    lines.filter((line) => line.type === type).map(({ cause }) => cause);

  expect(new Set(causesOf('request'))).toEqual(new Set(['c0']));
  expect(causesOf('operation')[0]).toBe('called at 0.000');
  expect(lines.filter(({ cause }) => cause === '')).toEqual([]);
});

test('a terminal and a pipe get only the report, which follows a value into its call', async () => {
  const env = { NODE_OPTIONS: '--import=data:text/javascript,process.stdout.isTTY=true' };
  const { code, out } = await start('replay till.ts', { cwd, env }).done;

  expect(code).toBe(1);
  expect(out).toMatch(/^VIOLATION[^]*> +9 \|[^]*> +4 \|[^]*--from 0/);
  expect((await faultlab('replay till.ts')).out).toBe(out);
  expect((await faultlab('replay till.ts --from 0')).out).toMatch(/^event +ms[^]*VIOLATION/m);
});

test('below lab 4, an unchanged Raft appears only on request, and no check does', async () => {
  const answer = async (question: string): Promise<string> =>
    (await faultlab(`replay kvraft --time 1s --rate 5 --loss 0 ${question}`)).out;
  const eventOf = async (text: string): Promise<string> =>
    /^ +[\d.]+ +(\d+) /m.exec(await answer(`--grep ${text}`))![1]!;
  const put = await eventOf('ErrWrongLeader');
  const [folded, vote] = [
    await answer(`--event ${put}`),
    await answer(`--event ${await eventOf('RequestVote')}`),
  ];

  expect(folded).toContain('raft/rsm/');
  const isEdited = readLayer(RAFT_LAYER).hash !== RAFT_LAYER.hash;
  expect(folded.includes('raft/core/')).toBe(isEdited);
  expect(await answer(`--event ${put} --more`)).toContain('raft/core/');
  expect(vote).toContain('mayGrantVote');
  expect(vote).not.toContain('rpc-names.ts');
});

test.each([
  ['desk.ts --until 1s', /#seats = \[\{isBusy:true\}\] +\(\S+ s, desk\.ts:8\)/],
  ['desk.ts --field #seats.length', /1 change of #seats\.length[^]*#seats\.length = 1/],
  ['desk.ts --field seats[row]?.isBusy', /isBusy false -> true[^]*is about all of seats/],
  ['desk.ts --more --until 0', /^(?![^]*replies ErrBusy)[^]*depends on this code/],
  ['desk.ts --event 1 --node client', /None of these events involves client/],
  ['desk.ts --field isBuzy', /no node sets a field "isBuzy" in this run; similar names: isBusy/],
  ['desk.ts --field seats --from 1s', /has no change\. The whole run has 4 changes, .* on desk/],
  [
    'desk.ts --function book',
    /^10 of \d+ calls[^]*On desk .*book\(row = 12\)[^]*returns \{err:ErrBusy\}\n$/,
  ],
  ['desk.ts --function book --node client', /no call of book\. The whole run has \d+\./],
  ['desk.ts --function boko', /no function "boko"; similar names: book/],
  ['shelf.ts --function unused', /unused never ran/],
  [
    'shelf.ts --function weigh --until 1',
    /continues in[^]*returns 154[^]*not returned from the wait at line 6\n$/,
  ],
  ['raft/basic-agree --node s0 --until 9s', /Node state[^]*log \[1\.\.\d+:t\d+\]/],
  ['desk.ts --field seats[', /expected a name or a path/],
  ['raft/initial-election --field role', /election\.ts:\d+.*\n.*candidate -> leader/],
])('replay %s', async (args, expected) => {
  const { out, err } = await faultlab(`replay ${args}`);

  expect(out + err).toMatch(expected);
});
