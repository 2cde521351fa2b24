/** The state that a scenario reports for timelines and views, next to the trace. */

/** One state change that a scenario reported with {@link Tester.reveal}. */
export interface Revealed {
  /** Number of the event in which the change happened. */
  readonly event: number;
  readonly timeUs: number;
  /** Name of the view. */
  readonly view: string;
  /** The node's ID, or '' for state that belongs to no node. */
  readonly node: string;
  readonly change: unknown;
}

/**
 * The name under which a scenario reveals fields that its checks read, but that the node does not
 * publish. The timeline of a failure shows those that the failure's subject names.
 */
export const CHECKED_FIELDS = 'checked fields';

/** The checked field that sums up a node's log, such as `[1..5:t1 6:t3]`, for the node's state. */
export const LOG_TERMS = 'logTerms';

/**
 * The name under which a test reveals what it does next, such as `disconnect s3`. The viewer lists
 * these strings in its Test tab.
 */
export const TEST_STEPS = 'test steps';

/** Describes a test's next step for the viewer. `text` is called only for a page. */
export function describeStep(
  t: { reveal(view: string, node: string, change: () => unknown): void },
  text: () => string,
): void {
  t.reveal(TEST_STEPS, '', text);
}
