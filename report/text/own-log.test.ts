import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import { defineScenario } from '../../harness/define/scenario.ts';
import { makePlan } from '../../harness/run/make-plan.ts';
import { nodeHost } from '../../harness/run/node-host.ts';
import { runPlan } from '../../harness/run/run-plan.ts';
import { Trace } from '../../sim/index.ts';
import { ownLogLines, type OwnLogOptions } from './own-log.ts';

const chatty = defineScenario({
  name: 'chatty',
  description: 'two nodes log three lines each',
  setup(t) {
    for (const [i, id] of ['a', 'b'].entries()) {
      t.addNode(id, async (env) => {
        for (let line = 1; line <= 3; line++) {
          await env.sleep(10 + i);
          env.log(`${id} \u001B[31msays\u001B[0m ${line}`);
        }
      });
    }
  },
  async run(t) {
    await t.sleep(25);
    t.world.crash('b');
    await t.sleep(25);
    t.expect('it is quiet', false, () => 'too loud');
  },
});

async function logOf(options: Partial<OwnLogOptions>): Promise<string> {
  const trace = new Trace();
  const { result } = await runPlan(chatty, makePlan(chatty, '1'), { host: nodeHost(), trace });
  return stripVTControlCharacters(ownLogLines(trace, result, { width: 94, ...options }).join('\n'));
}

test('the log has a column per node, the faults and the moment of the failure', async () => {
  const log = await logOf({});
  const columnOf = (text: string): number =>
    log
      .split('\n')
      .find((line) => line.includes(text))!
      .indexOf(text);

  expect(log).toMatch(/a says 1[^]*b says 2[^]*crash[^]*a says 3[^]*FAILURE: .*too loud/i);
  expect(columnOf('a says 3')).toBe(columnOf('a says 1'));
  expect(columnOf('b says 1')).toBeGreaterThan(columnOf('a says 1'));
});

test('a report gets only the last lines before the failure', async () => {
  expect((await logOf({ excerpt: { lines: 2 } })).match(/. says \d/g)).toEqual([
    'b says 2',
    'a says 3',
  ]);
});

test('a stall shows every node from its start, without repetitions and dates', () => {
  const trace = new Trace();
  const lines = [
    ['a', 'long ago'],
    ['b', '[kv] 00:00:01.5 gives up'],
    ...Array.from({ length: 50 }, () => ['a', '2031/01/02 00:00:02 retries']),
  ];
  for (const [i, [node, text]] of lines.entries())
    trace.record({ kind: 'log', label: 'output', event: i, cause: i, timeUs: i * 1e6, node, text });
  const log = ownLogLines(trace, undefined, { width: 120, excerpt: { lines: 5, stallUs: 1e6 } });

  expect(log.slice(1).map(stripVTControlCharacters)).toEqual([
    expect.stringContaining('| [kv] gives up'),
    expect.stringContaining('| retries (50 times)'),
  ]);
});
