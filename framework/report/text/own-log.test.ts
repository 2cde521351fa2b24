import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import { defineScenario } from '../../definitions/define/scenario.ts';
import { makePlan } from '../../harness/run/make-plan.ts';
import { nodeHost } from '../../harness/run/node-host.ts';
import { runPlan } from '../../harness/run/run-plan.ts';
import { Trace } from '../../../sim/index.ts';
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

test('a search selects lines, and keeps the faults', async () => {
  const log = await logOf({ grep: 'says 2' });
  expect(
    log
      .match(/. says \d|crash/gi)!
      .join()
      .toLowerCase(),
  ).toBe('a says 2,b says 2,crash');
});
