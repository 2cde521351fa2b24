/**
 * Declares the operations of the key/value labs. The workload, the guard of a clerk, the history,
 * its model and a property's client all follow this table. See docs/extending.md.
 */
import { z } from 'zod';
import type { VersionedKvState } from '../../../porcupine-ts/index.ts';
import { UsageError } from '../../common/usage-error.ts';

export type KvLab = 'kv' | 'kvraft' | 'shardkv';

/**
 * The arguments that an operation can have. The workload passes a value that no other operation
 * has, and the last version of the key that the client has seen.
 */
export interface KvArgs {
  readonly key: string;
  readonly value: string;
  readonly version: number;
}

/** A result as the history has it. */
export interface KvOutput {
  readonly err: string;
  readonly [field: string]: unknown;
}

export interface KvOperation {
  /** The labs whose clerks have a method of this name. */
  readonly labs: readonly KvLab[];
  /** The method's arguments, in order. */
  readonly args: readonly ['key', ...(keyof KvArgs)[]];
  /** Whether the method returns a code such as `OK`, or a reply that has one as `err`. */
  readonly returns: 'code' | 'reply';
  /**
   * Returns a key's next state, and the result that a correct service gives. A key that does not
   * exist has the value `''` and the version 0. Only get and put may omit this function.
   */
  step?(state: VersionedKvState, args: KvArgs): readonly [VersionedKvState, KvOutput];
}

export const KV_OPERATIONS: Readonly<Record<string, KvOperation>> = {
  get: { labs: ['kv', 'kvraft', 'shardkv'], args: ['key'], returns: 'reply' },
  put: { labs: ['kv', 'kvraft', 'shardkv'], args: ['key', 'value', 'version'], returns: 'code' },
};

export const KV_ARGS: Readonly<Record<keyof KvArgs, z.ZodType>> = {
  key: z.string(),
  value: z.string(),
  version: z.int().min(0),
};

export function operationsOf(lab: KvLab): string[] {
  return Object.keys(KV_OPERATIONS).filter((op) => KV_OPERATIONS[op]!.labs.includes(lab));
}

/** Names the arguments of a call. */
function namedArgs({ args }: KvOperation, values: readonly unknown[]): KvArgs {
  return Object.fromEntries(args.map((name, i) => [name, values[i]])) as unknown as KvArgs;
}

export function outputOf({ returns }: KvOperation, result: unknown): KvOutput {
  return (returns === 'code' ? { err: result } : result) as KvOutput;
}

/** A clerk, as a table of its operations. */
export type KvMethods = Readonly<Record<string, (...args: unknown[]) => Promise<unknown>>>;

/** Returns a wrapper for each declared operation that a clerk has. */
export function wrapOperations(
  clerk: object,
  wrap: (op: string, args: KvArgs, call: () => Promise<unknown>) => Promise<unknown>,
): KvMethods {
  const methods = clerk as KvMethods;
  const declared = Object.entries(KV_OPERATIONS).filter(([op]) => methods[op] !== undefined);
  return Object.fromEntries(
    declared.map(([op, operation]) => [
      op,
      (...values: unknown[]) =>
        wrap(op, namedArgs(operation, values), () => methods[op]!(...values)),
    ]),
  );
}

/** Rejects the call of an operation that the history would lack. */
export function rejectUndeclared(op: string): never {
  throw new UsageError(
    `${op} is not a declared operation, so its results cannot be checked. In a clone, add it to ` +
      'KV_OPERATIONS in framework/definitions/define/kv-operations.ts. A declared operation has ' +
      'one key; see docs/extending.md for an operation on several keys',
  );
}
