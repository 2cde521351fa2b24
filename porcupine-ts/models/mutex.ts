import { ILLEGAL, type Model } from '../model/model.ts';
import { operationProblem } from '../model/shape.ts';
import { callText, type KeyField, keyOf, withKey } from './key-field.ts';
import type { LockOutput } from './lock.ts';
import { declareBuiltIn } from '../model/built-in.ts';

/** Acquires or releases a mutex. */
export type MutexInput = KeyField & { readonly op: 'acquire' | 'release' };

const SHAPES = withKey({
  acquire: { input: {}, output: {}, result: 'success' },
  release: { input: {}, output: {}, result: 'success' },
});

/**
 * Models mutexes without owners, as Knossos does: any client may release a mutex that is held. This
 * suits Jepsen histories, in which a client gets a new process number after a timeout. The state is
 * true while the mutex is held.
 */
export const mutexModel: Model<boolean, MutexInput, LockOutput> = {
  name: 'mutex',
  partitionKey: keyOf,
  init: () => false,
  step: (isHeld, { op }, output) => {
    if (isHeld === (op === 'release')) return !isHeld;
    return output === undefined ? isHeld : ILLEGAL;
  },
  validate: (input, output) => operationProblem(SHAPES, input, output),
  describeOperation: (input, output) =>
    callText(input.op, input, [], output === undefined ? '?' : undefined),
  describeState: (isHeld) => (isHeld ? 'held' : 'free'),
};
declareBuiltIn(mutexModel, SHAPES);
