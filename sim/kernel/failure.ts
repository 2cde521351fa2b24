import { formatUs } from './time.ts';

/**
 * Describes a violation in one sentence that includes the relevant values. The violations of one
 * check are the same failure, unless their `kind` differs. Saved regressions contain the `kind`, so
 * it must never change, whereas `message` can be reworded.
 */
export type Problem =
  | string
  | {
      readonly kind?: string | undefined;
      readonly message: string;
      readonly subject?: Subject | undefined;
    };

/** The result of a check: true or nothing if it holds, and otherwise false or a description. */
export type Outcome = Problem | boolean | undefined;

/** Returns the problem that a check has found, or undefined if it holds. */
export function problemIn(outcome: Outcome): Problem | undefined {
  if (outcome === false) return 'it returned false; return a message to say what is wrong';
  return outcome === true ? undefined : outcome;
}

/**
 * The data that a violation is about, such as `{ key: 'x', value: 'c1-7' }` or
 * `{ index: 137, node: ['s0', 's2'] }`. The report's timeline prefers the changes and requests that
 * contain these values, and its excerpt is the statement that destroyed or stored one of them. A
 * number counts only under its own name, or as a position in a list if its name is `index`.
 *
 * Four names have a fixed meaning:
 * - `request`: the methods or message types that are involved.
 * - `node`: the nodes that are involved.
 * - `field`: the field of a node's state whose change broke the rule, such as `commitIndex`.
 * - `event`: the number of the event that broke the rule, or those of two conflicting events.
 *   For two events of one node, a report also shows how `field` has lost its value between them.
 *   Default: the event in which the check failed.
 */
export type Subject = Readonly<Record<string, string | number | readonly (string | number)[]>>;

/** The failure that ended a run early. */
export interface Failure {
  /**
   * `crash` if node code threw or rejected. `violation` if an invariant or a rule of the simulator
   * was broken.
   */
  readonly kind: 'crash' | 'violation';
  /** Name of the failed check, used to group failures. For example `uncaught error` or `leak`. */
  readonly rule: string;
  readonly message: string;
  /** A fixed string that is used instead of the message to group failures. See {@link Problem}. */
  readonly problemKind?: string | undefined;
  readonly subject?: Subject | undefined;
  /** Node and incarnation whose code was running, if any. */
  readonly node?: string | undefined;
  readonly incarnation?: number | undefined;
  /** Virtual time, in µs. */
  readonly timeUs: number;
  /** Number of the event in which the failure was detected. */
  readonly event: number;
  readonly stack?: string | undefined;
}

/**
 * Thrown by invariants and by assertions in protocol code when a required property does not hold.
 * The step loop adds the node, incarnation, virtual time and event number.
 */
export class InvariantViolation extends Error {
  readonly rule: string;
  /** A fixed string that is used instead of the message to group failures. See {@link Problem}. */
  readonly kind: string | undefined;
  readonly subject: Subject | undefined;
  constructor(rule: string, problem: Problem) {
    super(typeof problem === 'string' ? problem : problem.message);
    this.name = 'InvariantViolation';
    this.rule = rule;
    this.kind = typeof problem === 'string' ? undefined : problem.kind;
    this.subject = typeof problem === 'string' ? undefined : problem.subject;
  }
}

/** Throws an {@link InvariantViolation} if the condition is false. */
export function invariant(condition: boolean, rule: string, problem: () => Problem): void {
  if (!condition) throw new InvariantViolation(rule, problem());
}

/** Thrown when node code uses something outside the simulation, such as the host's clock. */
export class LeakError extends Error {
  /** The host's global that the code used, if that was the leak. */
  declare readonly global?: string | undefined;
  constructor(message: string, global?: string) {
    super(message);
    this.name = 'LeakError';
    Object.defineProperty(this, 'global', { value: global });
  }
}

/** Formats the node, incarnation and time of a failure: `n2#3 at 6.412000 s`. */
export function placeOf({ node, incarnation, timeUs }: Failure): string {
  const who = node === undefined ? '' : `${node}#${incarnation ?? 0} `;
  return `${who}at ${formatUs(timeUs)}`;
}
