/** The availability of a service during the faults of a run. */

/**
 * The outcomes of a period in which the faults did not change, in the order of a report:
 * - `served`: every client that asked, and could reach the survivors, was served;
 * - `unserved`: some were not, but they did not wait for as long as the limit;
 * - `waived`: a client waited while its server was cut off or paused, which its contract allows;
 * - `excused`: the service is not declared to tolerate the faults.
 */
export const periodOutcomes = ['served', 'unserved', 'waived', 'excused'] as const;

export type PeriodOutcome = (typeof periodOutcomes)[number];

/** An example of a run's periods with one outcome. */
export interface FaultPeriod {
  readonly outcome: PeriodOutcome;
  /** The number of periods with this outcome. */
  readonly count: number;
  /** The total length of the periods with this outcome, in ms. */
  readonly totalMs?: number | undefined;
  readonly fromMs: number;
  readonly untilMs: number;
  /** Says what was wrong, as in `s4 was down`. */
  readonly condition: string;
  /** Says why the period was not checked, usually by naming a promise that the service lacks. */
  readonly reason?: string | undefined;
  /** The number of nodes that were down, cut off or paused. */
  readonly lostNodes: number;
  /** The longest wait of a client that was then answered, in ms. */
  readonly longestWaitMs: number;
  /** The clients that asked, but were not served. */
  readonly waiting: readonly string[];
  /** The number of operations that each group served, if the cluster can tell. */
  readonly servedBy?: Readonly<Record<string, number>> | undefined;
}

/** The result of checking progress during faults. */
export interface Availability {
  /** The time within which a waiting client had to be served on a good network, in ms. */
  readonly limitMs: number;
  /** One entry per outcome. Periods without a fault have none. */
  readonly periods: readonly FaultPeriod[];
  /** The time in ms for which outages filled most of a long fault, despite enough servers. */
  readonly stalledMs?: number | undefined;
}
