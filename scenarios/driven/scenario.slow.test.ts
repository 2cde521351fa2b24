import { expect, test } from 'vitest';
import { makeKvServer, type MakeKvServer } from '../../kvsrv/index.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { labScenario } from '../../tools/testing/labs.ts';

const scenario = await labScenario('kv/calls');

test('the plan of a test whose server has thrown before the first call is replayed', async () => {
  const make: MakeKvServer = (env) => {
    env.spawn('unfinished', () => Promise.reject(new Error('not written yet')));
    return makeKvServer(env);
  };
  const options = { params: { calls: [] }, layers: { makeKvServer: make } };
  const { result } = await runScenario(scenario, 1, options);

  expect(result.reason).toContain('not written yet');
});

test('a plan that no test has saved is refused', async () => {
  await expect(runScenario(scenario, 1)).rejects.toThrow('only repeats the calls');
});
