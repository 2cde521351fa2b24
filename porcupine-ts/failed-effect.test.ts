import { expect, test } from 'vitest';
import { checkOperations, effectOfFailed, minimise, type Operation } from './index.ts';
import {
  casRegisterModel,
  type CasRegisterInput,
  type CasRegisterOutput,
} from './models/cas-register.ts';

type Cas = Operation<CasRegisterInput, CasRegisterOutput>;

const done = (clientId: string, at: number, input: CasRegisterInput, output = {}): Cas => {
  return { clientId, call: at, return: at + 1, input, output };
};
const write = (clientId: string, at: number, value: number): Cas =>
  done(clientId, at, { op: 'write', value });

/**
 * Adds the failed operations to a history that ends with an unexplained read of 5. Returns the
 * client of the failed operation that the checker identifies as the source of that value.
 */
function blamed(...failed: readonly Cas[]): unknown {
  const history = [write('a', 0, 1), done('b', 100, { op: 'read' }, { value: 5 })];
  const { violation } = checkOperations(casRegisterModel, history);
  const minimal = minimise(casRegisterModel, history, violation!);
  return effectOfFailed(casRegisterModel, minimal, failed)?.clientId;
}

test('a failed operation is named if it alone explains what was read', () => {
  const other = write('c', 10, 4);
  expect(blamed(write('d', 20, 5), other)).toBe('d');
  expect(blamed(other)).toBeUndefined();
});

test('no failed operation is named if several would explain it', () => {
  const change = (clientId: string, from: number, to: number): Cas =>
    done(clientId, 20, { op: 'cas', from, to }, { ok: false });
  expect(blamed(write('d', 20, 5), change('e', 1, 5))).toBeUndefined();
  expect(blamed(change('d', 1, 4), change('e', 4, 5))).toBeUndefined();
});
