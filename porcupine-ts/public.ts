/**
 * A checker for linearizability, weaker consistency levels and transaction isolation, which can be
 * used on its own with any history.
 *
 * @module
 */
// A deprecated name keeps working. The mark makes editors and the reference list it last.
export * from './index.ts';
export {
  /** @deprecated Use `parseHistory`. */
  parseJepsenLog,
  /** @deprecated Use `parseHistory`. */
  parseJsonl,
  /** @deprecated Use `parseHistory`. */
  parsePorcupineKv,
  /** @deprecated Use `parseHistory`. */
  siftJsonl,
  /** @deprecated Use `describeOperation`. */
  describeCall,
  /** @deprecated Use `describeOperation`. */
  describeMetadata,
  /** @deprecated Internal to Faultlab. */
  effectOfFailed,
  /** @deprecated Internal to Faultlab. */
  parseJsonExactly,
  /** @deprecated Internal to Faultlab. */
  stateOfKey,
  /** @deprecated Internal to Faultlab. */
  transactionModelOf,
} from './index.ts';
