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
  /**
   * The index of the operation that exposes the violation, such as a stale read. It is also listed
   * in `operations`.
   */
  readonly culprit: number;
  /** The indices of the few operations that `reason` mentions, including `culprit`. */
  readonly operations: readonly number[];
}
