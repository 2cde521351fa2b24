import { expect, test } from 'vitest';
import { checkOperations } from '../check.ts';
import { minimise } from '../explain/minimise.ts';
import type { Operation } from '../history/operation.ts';
import type { CasRegisterInput } from '../models/cas-register.ts';
import { registerModel, type RegisterInput, type RegisterOutput } from '../models/register.ts';
import { closedLoop } from '../testing/closed-loop.ts';
import { randomSource } from '../testing/random-source.ts';
import { casRegister, register } from '../testing/workloads.ts';

test.each([
  [3, 3],
  [10, 5],
  [50, 5],
  [50, 100],
  [200, 5],
])('%i clients that repeatedly write %i values need no search', (clients, values) => {
  const workload = register({ keys: 1, values });
  for (let seed = 0; seed < 3; seed++) {
    const options = { clients, operations: 2000, pendingPercent: seed };
    const history = closedLoop(workload, options, randomSource(seed));

    expect(checkOperations(registerModel, history)).toMatchObject({ verdict: 'ok', steps: 0 });
  }
});

test.each([5, 20, 100])('50 clients that compare and set %i values need no search', (values) => {
  const workload = casRegister({ keys: 1, values });
  const history = closedLoop(workload, { clients: 50, operations: 2000 }, randomSource(values));

  expect(checkOperations(workload.model, history, { maxSteps: 1 }).verdict).toBe('ok');
});

test('a stale read of a repeated value is explained with two operations', () => {
  let at = 0;
  const done = (
    input: RegisterInput,
    output: RegisterOutput,
  ): Operation<RegisterInput, RegisterOutput> => {
    return { clientId: 0, input, output, call: at++, return: at++ };
  };
  const writes = Array.from({ length: 31 }, (_, i) => done({ op: 'write', value: i % 2 }, {}));
  const last = done({ op: 'write', value: 2 }, {});
  const history = [...writes, last, done({ op: 'read' }, { value: 0 })];
  const { violation } = checkOperations(registerModel, history);

  expect(minimise(registerModel, history, violation!).core).toEqual([31, 32]);
});

test('a stale read among 50 clients and few values is found without a search', () => {
  const workload = casRegister({ keys: 1, values: 5 });
  const legal = closedLoop(workload, { clients: 50, operations: 3000 }, randomSource(1));
  let at = Math.max(...legal.map((each) => each.return ?? each.call));
  const done = (input: CasRegisterInput, output = {}): (typeof legal)[0] => {
    return { clientId: 'late', call: ++at, return: ++at, input, output };
  };
  const write = (value: string): (typeof legal)[0] => done({ op: 'write', value });
  const read = (value: string): (typeof legal)[0] => done({ op: 'read' }, { value });
  const history = [...legal, write('old'), write('new'), read('old')];
  const { steps, violation } = checkOperations(workload.model, history);

  expect(steps).toBe(0);
  expect(violation!.reason).toMatch(
    /^client late read "old" .* but no write of "old" was in progress /,
  );
  expect(minimise(workload.model, history, violation!).core.length).toBeLessThanOrEqual(3);
});
