import { expect, test } from 'vitest';
import type { Env } from '../../../sim/index.ts';
import { mayAffect, type AutoFaults } from '../../definitions/define/auto-faults.ts';
import { defineScenario, type Scenario } from '../../definitions/define/scenario.ts';
import { makePlan, startOfSearch } from '../run/make-plan.ts';
import { nodeHost } from '../run/node-host.ts';
import { runPlan } from '../run/run-plan.ts';
import type { Runner } from './runner.ts';
import { searchRuns } from './search.ts';

test.for<[AutoFaults, boolean]>([
  [{}, false],
  [{ unsynced: true }, false],
  [{ writeback: true }, true],
  [{ all: true }, true],
  [{ all: true, crash: false }, false],
  [{ all: true, unsynced: false }, false],
  [{ all: true, corruption: false }, false],
  [{ all: true, corruption: false, writeback: true }, true],
])('with %j, writeback is %s', ([settings, isOn]) => {
  expect(mayAffect(settings, 'writeback', { id: 's', isClient: false })).toBe(isOn);
});

const BUGS = ['trusts the length', 'trusts the cache', 'retries an fsync'] as const;
type Bug = (typeof BUGS)[number] | 'none';

/** A log with one letter per record. `put` returns the log once it has the record at `index`. */
function serveLog(env: Env, bug: Bug): void {
  const { disk } = env;
  let log = String(disk.read('log') ?? '');
  if (bug !== 'trusts the cache') disk.fsyncSync('log');
  if (bug !== 'trusts the length' && log.includes('\0'))
    disk.save('log', (log = log.split('\0')[0]!));
  env.serve({
    put({ index, letter }: { index: number; letter: string }) {
      if (index < log.length) return log;
      disk.append('log', letter);
      try {
        disk.fsyncSync('log');
      } catch (error) {
        if (bug !== 'retries an fsync') throw error;
        disk.fsyncSync('log');
      }
      return (log += letter);
    },
  });
}

function logWith(bug: Bug): Scenario {
  return defineScenario({
    name: 'log',
    description: 'a log keeps its acknowledged records',
    autoFaults: { all: false, crash: true, writeback: true, disk: true },
    setup(t) {
      t.addNode('server', (env) => serveLog(env, bug));
      t.addClient('client', async (env) => {
        for (const [index, letter] of ['a', 'b', 'c', 'd'].entries()) {
          let log;
          while ((log = await env.call('server', 'put', { index, letter })) === undefined)
            await env.sleep(20);
          t.expect('the log is complete', log === 'abcd'.slice(0, index + 1));
        }
      });
    },
  });
}

/** Returns the check that fails in one round of the search, if any. */
async function failedCheck(scenario: Scenario): Promise<string | undefined> {
  const runner: Runner = {
    run: (plan, how) => runPlan(scenario, plan, { ...how, host: nodeHost() }),
  };
  for await (const { run } of searchRuns(startOfSearch(scenario, makePlan(scenario, '1')), runner))
    if (run.result.verdict !== 'pass') return run.result.check ?? run.result.verdict;
  return undefined;
}

test.each(BUGS)('one round finds a log that %s', async (bug) => {
  expect(await failedCheck(logWith(bug))).toBe('the log is complete');
});

test('a correct log passes', async () => {
  expect(await failedCheck(logWith('none'))).toBeUndefined();
});
