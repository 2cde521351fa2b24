import { ILLEGAL, type Model } from '../model/model.ts';
import { CLIENT_ID, operationProblem, type OperationShape, TEXT } from '../model/shape.ts';
import { declareBuiltIn } from '../model/built-in.ts';
import { isSameValue } from '../model/same-value.ts';

/** Acquires or releases the lock `name` on behalf of `owner`. */
export interface LockInput {
  readonly op: 'acquire' | 'release';
  readonly name: string;
  readonly owner: string | number;
}

/** Lock operations have no result. Returning means that they succeeded. */
export type LockOutput = Readonly<Record<string, never>>;

/** The lock's holder, or null if it is free. */
export type LockState = string | number | null;

const FIELDS: OperationShape = {
  input: { name: TEXT, owner: CLIENT_ID },
  output: {},
  result: 'success',
};
// The reader of results tells the kinds of operations apart by the identity of their shapes.
const SHAPES: Readonly<Record<string, OperationShape>> = {
  acquire: FIELDS,
  release: { ...FIELDS },
};

/**
 * Models named locks without leases or re-entrance.
 *
 * A completed acquire took the lock while it was free, and a completed release freed a lock that
 * its owner held. A pending acquire may or may not have taken the lock.
 */
export const lockModel: Model<LockState, LockInput, LockOutput> = {
  name: 'lock',
  partitionKey: (input) => input.name,
  init: () => null,
  step: (holder, { op, owner }, output) => {
    const legal = op === 'acquire' ? holder === null : isSameValue(holder, owner);
    if (legal) return op === 'acquire' ? owner : null;
    return output === undefined ? holder : ILLEGAL;
  },
  simplifyPending: (operations) => {
    const released = new Set(
      operations.flatMap(({ input, return: end }) => {
        return input.op === 'release' && end !== undefined ? input.owner : [];
      }),
    );
    return (input) => (input.op === 'acquire' && !released.has(input.owner) ? undefined : input);
  },
  validate: (input, output) => operationProblem(SHAPES, input, output),
  describeOperation: ({ op, name, owner }, output) => {
    const result = output === undefined ? ' -> ?' : '';
    return `${op}(${JSON.stringify(name)}) by ${JSON.stringify(owner)}${result}`;
  },
  describeState: (holder) => (holder === null ? 'free' : `held by ${JSON.stringify(holder)}`),
};
declareBuiltIn(lockModel, SHAPES);
