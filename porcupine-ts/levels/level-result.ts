import { type CheckOptions, interruptionOf } from '../check-options.ts';
import type { CheckVerdict, UnknownReason } from '../check-result.ts';
import { StepBudget } from '../order/budget.ts';
import { Edge } from '../order/graph.ts';
import type { UncheckedResults } from '../reading/unchecked.ts';
import type { Ambiguity } from '../reading/doubt.ts';

/** One reason why an operation must come before another. Both are indices into the history. */
export interface Dependency {
  readonly from: number;
  readonly to: number;
  /**
   * - `session`: the same client ran `from` before `to`.
   * - `realtime`: `from` returned before `to` was called.
   * - `wr`: `to` read what `from` wrote.
   * - `ww`: `to` overwrote what `from` wrote.
   * - `rw`: `to` overwrote what `from` read.
   */
  readonly kind: 'session' | 'realtime' | 'wr' | 'ww' | 'rw';
  /**
   * A sentence that explains the dependency, such as `the next operation read this write`. In that
   * sentence, "this" refers to the operation `from`, and "the next" to the operation `to`.
   */
  readonly reason: string;
}

/** Evidence that a history does not satisfy a consistency or isolation level. */
export interface Anomaly<Level extends string = string> {
  /** The name of the anomaly or broken guarantee, such as `G-single` or `monotonic reads`. */
  readonly kind: string;
  /** Elle's name for an anomaly of transactions, such as `G-single-item`, if Elle has one. */
  readonly elle?: string | undefined;
  /** The weakest examined level that forbids the anomaly. All stronger levels forbid it too. */
  readonly level: Level;
  /** An explanation that can be read without the other fields. */
  readonly reason: string;
  /** Indices of the operations involved, starting with the one to look at first. May be empty. */
  readonly operations: readonly number[];
  /**
   * A cycle of dependencies between operations, which proves that they have no valid order. Empty
   * if the anomaly is not based on a cycle.
   */
  readonly cycle: readonly Dependency[];
}

/**
 * Two operations that wrote the same value to the same key. If a read returns that value, the
 * checker cannot tell which of the two writes it saw.
 */
export interface DuplicateWrite {
  /**
   * The indices of the two writes. The first is undefined if the second write stored the value that
   * the key had initially.
   */
  readonly operations: readonly [first: number | undefined, second: number];
  /** The value and the key, such as `3 to key "x"`. */
  readonly description: string;
}

/**
 * The result of checking a history against consistency levels (such as causal and sequential) or
 * isolation levels (such as read committed and serializable).
 */
export interface LevelResult<Level extends string = string> {
  /** The verdict for the requested level. */
  readonly verdict: CheckVerdict;
  /**
   * The strongest level that is known to hold. It is `none` if even the weakest level is violated,
   * and `unknown` if no level was confirmed but the weakest may hold.
   */
  readonly level: Level | 'none' | 'unknown';
  /** The verdict for each level that was examined, from the strongest to the weakest. */
  readonly verdicts: Readonly<Partial<Record<Level, CheckVerdict>>>;
  /**
   * One example of each kind of anomaly that was found. Those that violate the requested level come
   * first, starting with the most severe.
   */
  readonly anomalies: readonly Anomaly<Level>[];
  /** One pair of writes for each value that was written more than once. */
  readonly duplicates: readonly DuplicateWrite[];
  /**
   * Why a consistency or isolation level could not be decided. `duplicates` means that a value or a
   * version was written twice, so it is unclear which write was seen. `untimed` means that the
   * level depends on real time, but the history does not say when its transactions were called.
   */
  readonly reason?: UnknownReason | 'duplicates' | 'untimed' | undefined;
  /** The doubt that leaves a level unknown, and its remedy, if there is one. */
  readonly ambiguity?: Ambiguity;
  /** The results that the verdicts do not cover. Absent if every needed result was checked. */
  readonly unchecked?: UncheckedResults;
  /** True if no operation could have contradicted the model. Otherwise it is absent. */
  readonly isVacuous?: true;
  /** Warnings about the model or the history that the user should see. Absent if there are none. */
  readonly warnings?: readonly string[];
  /** Number of search steps. */
  readonly steps: number;
}

/**
 * The step and time limits for checking consistency or isolation levels. The default `maxSteps` is
 * 2,000,000 plus 100 per operation.
 */
export type LevelLimits = Pick<CheckOptions, 'maxSteps' | 'timeoutMs' | 'signal' | 'onProgress'>;

/** Creates the budget for checking a history with the given number of operations. */
export function budgetOf(limits: LevelLimits, operations: number): StepBudget {
  return new StepBudget(limits.maxSteps ?? 2_000_000 + 100 * operations, interruptionOf(limits));
}

/** Maps each kind of edge in the dependency graph to the name that results use, such as `wr`. */
export const DEPENDENCY_KINDS: Readonly<Record<number, Dependency['kind']>> = {
  [Edge.session]: 'session',
  [Edge.realTime]: 'realtime',
  [Edge.writeRead]: 'wr',
  [Edge.writeWrite]: 'ww',
  [Edge.readWrite]: 'rw',
};

/** Collects the verdicts for a set of levels, of which some imply others. */
export class LevelVerdicts<Level extends string> {
  readonly anomalies: Anomaly<Level>[] = [];
  private readonly levels: readonly Level[];
  private readonly verdicts = new Map<Level, CheckVerdict>();
  private readonly reasons = new Map<Level, LevelResult['reason']>();
  private readonly implies: (stronger: Level, weaker: Level) => boolean;

  /**
   * @param levels - the consistency or isolation levels, from the strongest to the weakest
   * @param implies - Default: each level implies itself and all later ones.
   */
  constructor(levels: readonly Level[], implies?: (stronger: Level, weaker: Level) => boolean) {
    this.levels = levels;
    this.implies = implies ?? ((a, b) => levels.indexOf(a) <= levels.indexOf(b));
  }

  /** Returns true if the level is known to hold or known to be violated. */
  isDecided(level: Level): boolean {
    return (this.verdicts.get(level) ?? 'unknown') !== 'unknown';
  }

  holds(level: Level): boolean {
    return this.verdicts.get(level) === 'ok';
  }

  /** Replaces the verdict for a level with `unknown`. */
  withdraw(level: Level, reason: LevelResult['reason']): void {
    this.verdicts.delete(level);
    this.leaveUnknown(level, reason);
  }

  /** Records that a level holds, and therefore all weaker levels. */
  confirm(level: Level): void {
    for (const each of this.levels) if (this.implies(level, each)) this.verdicts.set(each, 'ok');
  }

  /** Records that a level is violated, and therefore all stronger levels. */
  refute(level: Level): void {
    for (const each of this.levels) {
      if (this.implies(each, level)) this.verdicts.set(each, 'illegal');
    }
  }

  /** Records an anomaly, unless one of the same kind already rules out its level. */
  addAnomaly(anomaly: Anomaly<Level>): void {
    this.refute(anomaly.level);
    const place = this.anomalies.findIndex(({ kind }) => kind === anomaly.kind);
    const known = this.anomalies[place];
    if (known === undefined) this.anomalies.push(anomaly);
    else if (!this.implies(anomaly.level, known.level)) this.anomalies[place] = anomaly;
  }

  /**
   * Records that the check of a consistency or isolation level ended without a verdict, and why.
   */
  leaveUnknown(level: Level, reason: LevelResult['reason']): void {
    if (this.isDecided(level)) return;
    this.verdicts.set(level, 'unknown');
    if (!this.reasons.has(level)) this.reasons.set(level, reason);
  }

  toResult(
    requested: Level,
    duplicates: readonly DuplicateWrite[],
    steps: number,
    unchecked: UncheckedResults | undefined,
  ): LevelResult<Level> {
    const { levels, verdicts } = this;
    const examined = levels.filter((level) => verdicts.has(level));
    const isNone = verdicts.get(levels.at(-1)!) === 'illegal';
    const undecided = [...this.reasons.keys()].filter((level) => !this.isDecided(level));
    const rankOf = ({ level }: Anomaly<Level>): number =>
      levels.indexOf(level) + (this.implies(requested, level) ? levels.length : 0);
    return {
      verdict: verdicts.get(requested) ?? 'unknown',
      level: levels.find((each) => verdicts.get(each) === 'ok') ?? (isNone ? 'none' : 'unknown'),
      verdicts: Object.fromEntries(
        examined.map((level) => [level, verdicts.get(level)]),
      ) as LevelResult<Level>['verdicts'],
      anomalies: this.anomalies.toSorted((a, b) => rankOf(b) - rankOf(a)),
      duplicates,
      reason: this.reasons.get(undecided.includes(requested) ? requested : undecided[0]!),
      steps,
      ...(unchecked && { unchecked }),
    };
  }
}

/**
 * Makes some levels unknown that were found to hold.
 * @param cause - replaces the result's own, unless that explains the requested level
 */
export function withoutLevels<R extends LevelResult>(
  result: R,
  requested: string,
  isLost: (level: string) => boolean,
  cause: Pick<LevelResult, 'reason' | 'ambiguity'>,
): R {
  const levels = Object.keys(result.verdicts);
  const lost = levels.filter((one) => result.verdicts[one] === 'ok' && isLost(one));
  if (lost.length === 0) return result;
  const verdicts = {
    ...result.verdicts,
    ...Object.fromEntries(lost.map((one) => [one, 'unknown'])),
  };
  return {
    ...result,
    ...(result.verdict !== 'unknown' && cause),
    verdict: verdicts[requested] ?? 'unknown',
    level: levels.find((one) => verdicts[one] === 'ok') ?? 'unknown',
    verdicts,
  };
}

/** Throws a RangeError unless `level` is one of `levels`. */
export function assertLevel(level: string, levels: readonly string[]): void {
  if (levels.includes(level)) return;
  throw new RangeError(`level must be one of ${levels.join(', ')}, not "${level}"`);
}
