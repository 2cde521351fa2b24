/**
 * An exact algorithm's verdict on one partition of a history, such as one key. Operation indices
 * refer to that partition's operations.
 */
export type Decision =
  | {
      readonly verdict: 'ok';
      /**
       * A linearization with every completed operation, and the pending ones whose effect is
       * needed. The checker verifies it.
       */
      readonly order: ArrayLike<number>;
    }
  | ({ readonly verdict: 'illegal' } & Evidence);

/** The reason why some operations are not linearizable. */
export interface Evidence {
  /**
   * The category of the violation, without keys, values, versions or clients, such as `two puts at
   * one version`. Used to group violations with the same cause.
   */
  readonly kind: string;
  /** A short explanation, such as `two OK puts at version 50 of key "k"`. */
  readonly reason: string;
  /** The operation to look at first. It is one of `operations`. */
  readonly culprit: number;
  /** The few operations that the reason refers to, including the culprit. */
  readonly operations: readonly number[];
}
