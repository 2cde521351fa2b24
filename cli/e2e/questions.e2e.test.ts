/** Tests the questions that a reader can ask a replay. */
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { run } from '../testing/built-command.ts';

const cwd = realpathSync(mkdtempSync(path.join(tmpdir(), 'faultlab-questions-')));
afterAll(() => rmSync(cwd, { recursive: true }));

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
      const args = { note: 'long '.repeat(50), seat: JSON.stringify({ row }), row };
      while ((await env.call('desk', 'book', args)).err !== 'OK') await env.sleep(50);
    }
  });
} });`,
);

const faultlab = (line: string) => run(line.split(' '), { cwd });

test('a stall names its old value, and says how to list its changes', async () => {
  const { out } = await faultlab('run desk.ts --no-shrink');
  const [, question] = /Ask the run: npx faultlab (.*) --event N/.exec(out) ?? [];

  expect(out).toMatch(/desk\.ts:6 +desk +seat\.isBusy = true +\(set at \S+ by desk\.ts:8\)/);
  expect(out).not.toContain('tick was called');
  expect((await faultlab(`${question} --field isBusy`)).out).toMatch(
    /desk\.ts:8 .*\n.* desk +#seats\[0\]\.isBusy: false -> true +<- book .*client.*\n$/,
  );
});

test('a line has the number with which --event shows its code and its sender', async () => {
  const timeline = await faultlab('replay desk.ts --grep row:11');
  const [, event] = /^ +\S+ #(\d+) +desk +book /m.exec(timeline.out) ?? [];
  const { out } = await faultlab(`replay desk.ts --event ${event}`);

  expect(out).toMatch(/desk\.ts:8 .*false -> true[^]*client sent book to desk in event \d+\./);
  expect(out).toMatch(/builds the message[^]*> +21 \| +const args = [^]*row = 11/);
});

test('--node --until starts with the state of that node, and has no report', async () => {
  const { out } = await faultlab('replay desk.ts --node desk --until 1s');

  expect(out).toMatch(/^Node state at 1000\.000 ms\n {2}desk +up[^]*The last 10 of \d+ events/);
  expect(out).not.toMatch(/client +up|Timeline/);
});

test('--field folds a long list by statement', async () => {
  const { out } = await faultlab('replay desk.ts --field err');

  expect(out.trimEnd().split('\n').length).toBeLessThanOrEqual(25);
  expect(out).toMatch(/desk\.ts:10 .*\n.*err = OK[^]*desk\.ts:7 .*\(\d+ of \d+\)\n.*err = ErrBusy/);
});

test('--grep finds a whole number, and keeps it in an abbreviated value', async () => {
  const { out } = await faultlab('replay desk.ts --grep row:1');

  expect(new Set(out.match(/row:\d+/g))).toEqual(new Set(['row:1']));
  expect(out).toMatch(/book \{.*row:1\b/);
});

test.each([
  ['desk.ts --until 1s', /#seats = \[\{isBusy:true\}\] +\(\S+ s, desk\.ts:8\)/],
  ['desk.ts --field #seats.length', /1 change of #seats\.length[^]*#seats\.length = 1/],
  ['desk.ts --field seats[row]?.isBusy', /isBusy: false -> true[^]*is about all of seats/],
  ['desk.ts --more --until 0', /^(?![^]*ErrBusy\} +<-)[^]*old values/],
  ['desk.ts --event 1 --node client', /None of these events involves client/],
  ['desk.ts --field isBuzy', /no node sets a field "isBuzy" in this run; similar names: isBusy/],
  ['desk.ts --field seats --from 1s', /has no change\. The whole run has 4 changes, .* on desk/],
  ['desk.ts --field seats[', /expected a name or a path/],
  ['raft/initial-election --field role', /election\.ts:\d+.*\n.*candidate -> leader/],
])('replay %s', async (args, expected) => {
  const { out, err } = await faultlab(`replay ${args}`);

  expect(out + err).toMatch(expected);
});
