import { describeClient } from '../explain/describe.ts';
import type { Part } from '../history/partition.ts';
import { valueJson } from '../model/excerpt.ts';
import { calledAt, returnedAt } from '../history/format-time.ts';

/** Maximum number of characters, and of list elements, that an explanation shows in full. */
const TEXT_SHOWN = 40;
const ELEMENTS_SHOWN = 8;

/** The words that describe one operation, such as `wrote`, `written` and `"a"`. */
export interface OperationText {
  /** The verb in the past tense, as in `client 1 wrote "a"`. */
  readonly did: string;
  /** The past participle, as in `client 1 had written "a"`. */
  readonly done: string;
  readonly what: string;
  /** True if the operation can change the object's state, as a write can. */
  readonly changes: boolean;
}

/** Builds phrases such as `client 1 wrote "a"`, from which explanations are composed. */
export class OperationPhrases {
  private readonly part: Part<unknown, unknown>;
  private readonly textOf: (operation: number) => OperationText;

  constructor(part: Part<unknown, unknown>, textOf: (operation: number) => OperationText) {
    this.part = part;
    this.textOf = textOf;
  }

  /** The start of an explanation, such as `key "x": `. Empty if the history has no keys. */
  get keyPrefix(): string {
    const { key } = this.part;
    return key === undefined || key === '' ? '' : `key ${JSON.stringify(key)}: `;
  }

  /** Returns true if the operation can change the state. */
  changes(operation: number): boolean {
    return this.textOf(operation).changes;
  }

  /** Returns the operation's value, for example `"a"`. */
  what(operation: number): string {
    return this.textOf(operation).what;
  }

  /** Returns a phrase like `client 1`. */
  client(operation: number): string {
    return describeClient(this.part.operations[operation]!);
  }

  /** Returns a phrase like `client 1 wrote "a"`. */
  did(operation: number): string {
    const { did, what } = this.textOf(operation);
    return `${this.client(operation)} ${did} ${what}`;
  }

  /** Returns a phrase like `client 1 had written "a"`. */
  hadDone(operation: number): string {
    const { done, what } = this.textOf(operation);
    return `${this.client(operation)} had ${done} ${what}`;
  }

  /** Returns a phrase like `called at 10`. */
  calledAt(operation: number): string {
    return `called at ${this.callStamp(operation)}`;
  }

  /** Returns a phrase like `returned at 20`. */
  returnedAt(operation: number): string {
    return `returned at ${this.returnStamp(operation)}`;
  }

  callStamp(operation: number): string {
    return calledAt(this.part.operations[operation]!);
  }

  returnStamp(operation: number): string {
    return returnedAt(this.part.operations[operation]!);
  }
}

/** Formats a value as JSON, keeping only both ends of a long string and the end of a long list. */
export function formatValue(value: unknown): string {
  if (Array.isArray(value) && value.length > ELEMENTS_SHOWN) {
    const last = value.slice(-ELEMENTS_SHOWN / 2).map(formatValue);
    return `[..., ${last.join(', ')}] (${value.length} elements)`;
  }
  if (Array.isArray(value)) return `[${value.map(formatValue).join(', ')}]`;
  if (typeof value !== 'string' || value.length <= TEXT_SHOWN) {
    return value === undefined ? 'nothing' : valueJson(value);
  }
  const half = TEXT_SHOWN / 2;
  const ends = `${value.slice(0, half)} ... ${value.slice(-half)}`;
  return `${JSON.stringify(ends)} (${value.length} characters)`;
}
