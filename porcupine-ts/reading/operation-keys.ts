// Finds operations that lack a key although others have one. Such an operation falls into a
// partition of its own, where nothing can contradict it.

import { shown } from '../model/excerpt.ts';
import type { AnyModel } from '../model/model.ts';
import { type Ambiguity, ambiguityAt, evidenceOf } from './doubt.ts';

type Fields = Readonly<Record<string, unknown>>;

/** The results of a `partitionKey` that reads a missing field, or converts one to a string. */
const MISSING_KEYS: ReadonlySet<unknown> = new Set([undefined, null, 'undefined']);

/** Records which operations of one history name their partition. */
export class OperationKeys {
  private readonly model: AnyModel;
  private readonly isBuiltIn: boolean;
  private hasKeys = false;
  private keyless = 0;
  /** The description of the first operation without a partition key. */
  private firstKeyless = '';
  /** The first completed operation of each kind that has no key. */
  private readonly completedKeyless = new Map<unknown, Ambiguity>();
  /** The kinds of a custom model's operations that have had a key. */
  private readonly keyedKinds = new Set<unknown>();

  constructor(model: AnyModel, isBuiltIn: boolean) {
    this.model = model;
    this.isBuiltIn = isBuiltIn;
  }

  /** The first completed operation that lacks its key, if there is one. */
  get gap(): Ambiguity | undefined {
    // A custom model may have operations that need no key, so only those of one name are compared.
    const needsKey = (kind: unknown): boolean =>
      this.isBuiltIn ? this.hasKeys : this.keyedKinds.has(kind);
    return [...this.completedKeyless].find(([kind]) => needsKey(kind))?.[1];
  }

  /** The warning about all operations without a key, if others have one. */
  get warning(): string | undefined {
    if (!this.hasKeys || this.keyless === 0) return undefined;
    return (
      `${this.firstKeyless} has no key${inAll(this.keyless)}, although other operations have ` +
      'one, so it was not checked against them. Record its key'
    );
  }

  /**
   * Takes note of whether an input names its partition.
   * @param input - has the model's name for its operation
   * @param completed - the index of the operation, if it has returned
   */
  note(input: unknown, metadata?: unknown, completed?: number): void {
    if (this.model.partitionKey === undefined) return;
    const key: unknown = this.model.partitionKey(input);
    const isStated = typeof key === 'string' && key === (input as Fields | undefined)?.['key'];
    // A built-in model uses the empty string as the key of its only object.
    const isDefault = key === '' && this.isBuiltIn;
    const hasKey = isStated || (!isDefault && !MISSING_KEYS.has(key));
    this.hasKeys ||= hasKey;
    const name = this.isBuiltIn ? undefined : (input as Fields | undefined)?.['op'];
    const kind = typeof name === 'string' ? name : undefined;
    if (hasKey && kind !== undefined) this.keyedKinds.add(kind);
    if (hasKey) return;
    if (completed !== undefined && !this.completedKeyless.has(kind)) {
      const problem = `${shown(input)} has no key, although other operations have one`;
      const message = `${problem}. Record its key`;
      this.completedKeyless.set(kind, ambiguityAt(completed, { metadata }, message));
    }
    if (this.keyless++ === 0) {
      const { line } = evidenceOf({ metadata });
      this.firstKeyless = typeof line === 'number' ? `line ${line}: the operation` : shown(input);
    }
  }
}

/** Returns the suffix that gives the number of operations, if a warning is about several. */
export function inAll(operations: number): string {
  return operations === 1 ? '' : ` (${operations} operations in all)`;
}
