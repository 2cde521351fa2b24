import { UsageError } from '../../framework/common/usage-error.ts';

/** Rejects the call of a clerk's method that the history would lack. */
export function rejectUndeclared(op: string): never {
  throw new UsageError(
    `${op} is not a declared operation, so its results cannot be checked. In a clone, declare it ` +
      'in kvsrv/operations.ts; see docs/extending.md',
  );
}
