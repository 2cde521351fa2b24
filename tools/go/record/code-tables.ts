/**
 * The tables in which the instrumenter describes a solution. The running program reports only which
 * sites ran and which values the expressions had. These tables say how the values flow.
 */
import type { Recording } from '../../../framework/definitions/recording/recording.ts';

/** An index into {@link RecordedCode.expressions}. 0 is an expression that is not followed. */
export type ExpressionId = number;

/**
 * - `constant`: `text` is the value.
 * - `variable`, `global`: `text` identifies the declaration.
 * - `field`: the field `text` of the struct `of`.
 * - `element`: the element `key` of the array or referent `of`. `text` is the code of the key.
 * - `referent`: the variable, or the elements, that the pointer, slice or map `of` refers to.
 * - `address`, `allocation`: a pointer to `of`. An allocation points to a whole object. For an
 *   explicit address, `text` is the code of `of`.
 * - `same`: the value of `of`, as in a conversion.
 * - `length`, `clone`, `receive`: `len(of)`, `slices.Clone(of)` and `<-of`.
 * - `slice`: `of[key:]`.
 * - `list`, `append`, `concatenation`: a slice of `operands`, `append(of, operands)` and
 *   `append(of, operand...)`.
 * - `struct`: a literal with one of `sites` per field.
 * - `call`, `rpc`: the result of the call at the only one of `sites`.
 * - `encoding`, `decoding`, `decoded`: the bytes of the buffer `of`, a buffer with the bytes `of`,
 *   and the next value in the buffer `of`. A buffer is modelled as a channel of encoded values.
 * - `other`: a newly computed value.
 */
type ExpressionKind =
  | ('constant' | 'variable' | 'global' | 'field' | 'element' | 'referent' | 'address')
  | ('allocation' | 'same' | 'length' | 'clone' | 'receive' | 'slice' | 'list' | 'append')
  | ('concatenation' | 'struct' | 'call' | 'rpc' | 'encoding' | 'decoding' | 'decoded' | 'other');

export interface Expression {
  readonly kind: ExpressionKind;
  readonly text: string;
  readonly of: ExpressionId;
  readonly key: ExpressionId;
  readonly operands?: readonly ExpressionId[];
  readonly sites?: readonly number[];
  /** The expression as the user wrote it. Set only if its evaluation counts as a read. */
  readonly label?: string;
  /** The names of the constants that the expression can have, by their value. */
  readonly constants?: Readonly<Record<string, string>>;
}

/** A variable, field, element or parameter that an operation sets. */
export interface Target {
  /** The target as the user wrote it. Empty if the write is not shown. */
  readonly name: string;
  readonly place: ExpressionId;
  /** The expressions under which the program reports the old and the new value. */
  readonly before: ExpressionId;
  readonly after: ExpressionId;
  /** True if the operation creates the variable. */
  readonly isDeclared?: boolean;
}

/** The effect of one site. */
export interface Operation {
  /** The site contains the expressions from `first` up to, but not including, `end`. */
  readonly first: ExpressionId;
  readonly end: ExpressionId;
  /** The values that are assigned, passed, returned, sent or compared. */
  readonly values?: readonly ExpressionId[];
  readonly targets?: readonly Target[];
  /** The channel on which the value is sent, or the encoder to which it is passed. */
  readonly channel?: ExpressionId;
  /** The lock that is awaited or acquired. */
  readonly lock?: ExpressionId;
  /** The receiver that a call passes, or the variable in which a method gets it. */
  readonly receiver?: ExpressionId;
  /** The name of the function, of the called function, of a literal's field or of a lock. */
  readonly name?: string;
  /** True for a function whose variables a closure may use after it has returned. */
  readonly hasClosure?: boolean;
  readonly isVariadic?: boolean;
}

/** The part of a recording that is known before the run. */
export interface RecordedCode extends Pick<Recording, 'files' | 'sites'> {
  /** The folder of each of `files`, relative to the root of the labs. */
  readonly packages: readonly string[];
  /** One entry for each of `sites`. */
  readonly operations: readonly Operation[];
  readonly expressions: readonly Expression[];
}

export const NO_CODE: RecordedCode = {
  files: [],
  packages: [],
  sites: [],
  operations: [],
  expressions: [],
};
