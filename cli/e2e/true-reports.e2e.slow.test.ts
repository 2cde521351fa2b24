/** Tests that the lines of a report say what happened, on small runs. */
import { readFileSync, realpathSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { EXAMPLES, run, SHRINKING } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = realpathSync(scratchFolder('faultlab-reports-'));

writeFileSync(
  path.join(cwd, 'door.ts'),
  `import { defineScenario } from 'faultlab/scenarios';
function open(code: number) {
  return code === 7;
}
export default defineScenario({ name: 'door', description: 'a rejected request', setup(t) {
  t.addNode('door', (env) => { let tries = 0; env.serve({ open(code) {
    tries++;
    return open(code) ? 'OK' : 'ErrCode';
  } }); });
  t.addClient('guest', async (env) => {
    await t.record(env, { op: 'enter' }, () => env.call('door', 'open', 8), () => 'inside');
    await env.sleep(100);
    env.disk.save('a.log', JSON.stringify({ 'two words': 1 }));
  });
}, async run(t) {
  await t.clientsDone();
  const reply = await t.call('door', 'open', 9);
  t.expect('the door opens', reply === 'OK', () => 'it replied ' + reply);
} });`,
);

const outputOf = async (line: string): Promise<string> => (await run(line, { cwd })).out;

test("a reply has a line if it differs from its operation's result", async () => {
  expect(await outputOf('replay door.ts --more')).toMatch(
    /open 8 from guest: replies ErrCode[^]*returns inside/,
  );
});

test('a function with the name of its caller is named by its place', async () => {
  expect(await outputOf('replay door.ts --explain')).toContain('(in the function at line 2)');
});

test('--field accepts the path of a file as a timeline prints it', async () => {
  const [printed = ''] =
    /disk a\.log.*(?= = 1)/.exec(await outputOf('replay door.ts --more')) ?? [];
  const { out } = await run(['replay', 'door.ts', '--field', printed], { cwd });

  expect(out).toContain(`guest  a timer fires: ${printed} = 1`);
});

test('a pass describes a fault as a timeline does, with its end', async () => {
  const cut = { id: 'deaf', kind: 'cut', atMs: 700, untilMs: 900, to: 's1' };
  writeFileSync(path.join(cwd, 'faults.json'), JSON.stringify([cut]));
  const text = 'cut all calls to s1 (both request and reply)';

  expect(await outputOf('run raft/initial-election --faults faults.json')).toContain(
    `${text} from 0.7 s to 0.9 s`,
  );
  expect(await outputOf('replay .faultlab/latest --grep cut')).toContain(`${text}, until 0.900`);
});

test('the full timeline has what a lower layer returns', async () => {
  const line = `replay rsm/basic --impl ${EXAMPLES}kvraft-async.ts --grep isLeader:true`;

  expect(await outputOf(line)).toMatch(/raft\.start [^]*returns \{index:1 /);
});

test("the checks' calls of a view are not part of a node's code", async () => {
  const out = await outputOf(`replay raft/basic-agree --impl ${EXAMPLES}raft-async.ts --event 1`);

  expect(out).toMatch(/raft-async\.ts:\d+ +readPersist /);
  expect(out).not.toMatch(/raft-async\.ts:\d+ +(view|getState) /);
});

test('an error has the message of the shrunk run that the report shows', async () => {
  const fail = 'if (version === 2) throw new Error(`failed at ${this.env.now()}`); $&';
  const source = readFileSync(`${EXAMPLES}kv-async.ts`, 'utf8').replace('this.table.set', fail);
  writeFileSync(path.join(cwd, 'throws.ts'), source);

  const { out } = await run('run kv/chaos --impl throws.ts --seed 2', { cwd, env: SHRINKING });
  const messagesIn = (text: string): unknown => text.match(/(?<=^ {3})failed at .*/gm);

  expect(out).toContain('This is a shrunk run');
  expect(messagesIn(out)).toEqual(messagesIn(await outputOf('run .faultlab/latest/shrunk.json')));
  expect(messagesIn(out)).not.toEqual(
    messagesIn(await outputOf('run kv/chaos --impl throws.ts --seed 2')),
  );
});

test('a timeline ends with the last operation that the check cites', async () => {
  const { out } = await run('run lock --bug LK5 --seed 1', { cwd, env: SHRINKING });

  expect(out).toMatch(/\* c2 +its acquire .*\n\n +State at .*\n +c1 c2 +l1=held\n/);
  expect(out).not.toContain('calls release');
});
