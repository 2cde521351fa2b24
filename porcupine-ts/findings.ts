// Collects the verdicts for the independent parts of a history, such as its keys, and builds the
// result of the check.

import { certify } from './certify.ts';
import type {
  Bottleneck,
  CheckResult,
  PartResult,
  UnknownReason,
  Violation,
} from './check-result.ts';
import type { Evidence } from './model/decision.ts';
import { bottleneckOf } from './explain/bottleneck.ts';
import { provenViolation, searchedViolation } from './explain/violation.ts';
import type { Part } from './history/partition.ts';
import { ModelError } from './model/model-error.ts';
import type { Model } from './model/model.ts';
import { MemoryBudget } from './search/memory-budget.ts';
import { PartitionSearch, type SearchOutcome } from './search/partition-search.ts';
import { StepProbe } from './reading/step-probe.ts';

/**
 * With the `verbose` option, the result shows the longest legal order for each partition that is
 * not linearizable. Model-specific algorithms do not compute that order, so the general search runs
 * for this many steps (about 10 ms) to find it.
 */
const STEPS_TO_SHOW = 200_000;

/** The result so far for one part of the history, such as one key. */
type Finding<I, O> = Pick<PartResult<I, O>, 'verdict' | 'violation' | 'partialLinearizations'>;

/** Collects the results for the parts of a history during a check. */
export class Findings<S, I, O> {
  readonly probe: StepProbe | undefined;
  private readonly model: Model<S, I, O>;
  private readonly parts: readonly Part<I, O>[];
  private readonly verbose: boolean;
  private readonly found: Finding<I, O>[];
  /** The indices of the partitions that a model-specific algorithm proved not linearizable. */
  private readonly proved: number[] = [];
  private violation: Violation<I, O> | undefined;
  private isOutOfMemory = false;
  private bottleneck: Bottleneck | undefined;

  constructor(model: Model<S, I, O>, parts: readonly Part<I, O>[], verbose: boolean) {
    this.model = model;
    this.probe = StepProbe.of(model);
    this.parts = parts;
    this.verbose = verbose;
    this.found = parts.map(() => ({ verdict: 'unknown', partialLinearizations: [] }));
  }

  /** True if the check can stop, because it has found a violation and is not verbose. */
  get settled(): boolean {
    return this.violation !== undefined && !this.verbose;
  }

  /**
   * Verifies and records the linearization of the partition with index `number`. The elements of
   * `order` are indices into that partition's operations.
   */
  ok(number: number, order: ArrayLike<number>): void {
    const part = this.parts[number]!;
    certify(this.model, part, order, this.probe);
    const linearization = globalOrder(part, order);
    this.found[number] = { verdict: 'ok', partialLinearizations: [linearization] };
  }

  /**
   * Records that a model-specific algorithm proved the partition with index `number` not
   * linearizable.
   */
  provenIllegal(number: number, evidence: Evidence): void {
    this.illegal(number, provenViolation(this.parts[number]!, evidence), []);
    this.proved.push(number);
  }

  /**
   * Records the outcome of the search for one partition, after the search has finished or run out
   * of budget.
   */
  searched(number: number, search: PartitionSearch<S, I, O>, outcome: SearchOutcome): void {
    search.assertPure();
    if (outcome === 'ok') {
      this.ok(number, search.linearization);
      return;
    }
    const partials = this.partialsOf(number, search);
    if (outcome === 'illegal') {
      const violation = searchedViolation(this.model, this.parts[number]!, search);
      this.illegal(number, violation, partials);
      return;
    }
    if (outcome === 'exhausted') this.isOutOfMemory = true;
    this.bottleneck ??= bottleneckOf(this.model, this.parts[number]!, search.states);
    this.found[number] = { verdict: 'unknown', partialLinearizations: partials };
  }

  /**
   * Searches for the longest legal orders in the partitions that a model-specific algorithm proved
   * not linearizable, so that a verbose result can show those orders.
   */
  *findLongestLegalOrders(): Generator<undefined, void, UnknownReason | undefined> {
    for (const number of this.proved) {
      if ((yield) !== undefined) return;
      const part = this.parts[number]!;
      const search = new PartitionSearch(this.model, part, new MemoryBudget(), { verbose: true });
      if (search.advance(STEPS_TO_SHOW) === 'ok') {
        const message = 'decide reported a part as illegal, but the search found a linearization';
        throw new ModelError(this.model.name, message);
      }
      search.assertPure();
      const partialLinearizations = this.partialsOf(number, search);
      this.found[number] = { ...this.found[number]!, partialLinearizations };
    }
  }

  /** Builds the final result. `stopped` is the reason why the check ended early, if it did. */
  result(
    size: Pick<CheckResult<I, O>, 'steps' | 'partitions' | 'operations' | 'unchecked'>,
    stopped: UnknownReason | undefined,
  ): CheckResult<I, O> {
    const { found, verbose, violation, bottleneck } = this;
    const parts = verbose ? { parts: this.partResults() } : {};
    if (violation !== undefined) return { verdict: 'illegal', ...size, violation, ...parts };
    if (found.some(({ verdict }) => verdict !== 'ok')) {
      const reason = stopped ?? (this.isOutOfMemory ? 'memory' : 'steps');
      return { verdict: 'unknown', ...size, reason, ...(bottleneck && { bottleneck }), ...parts };
    }
    const linearization = found.map(({ partialLinearizations: [only] }) => only!);
    return { verdict: 'ok', ...size, linearization, ...parts };
  }

  private illegal(
    number: number,
    violation: Violation<I, O>,
    partialLinearizations: readonly (readonly number[])[],
  ): void {
    this.violation ??= violation;
    this.found[number] = { verdict: 'illegal', violation, partialLinearizations };
  }

  private partResults(): PartResult<I, O>[] {
    return this.parts.map(({ key, indices, leftOut = [] }, number) => ({
      key,
      operations: [...indices, ...leftOut].toSorted((a, b) => a - b),
      ...this.found[number]!,
    }));
  }

  private partialsOf(number: number, search: PartitionSearch<S, I, O>): number[][] {
    if (!this.verbose) return [];
    const { indices } = this.parts[number]!;
    return search.partialLinearizations.map((order) => order.map((local) => indices[local]!));
  }
}

/**
 * Converts operation indices within one partition to indices into the whole history. It uses a
 * plain loop, which is ten times as fast as `Array.from`.
 */
function globalOrder({ indices }: Part<unknown, unknown>, order: ArrayLike<number>): number[] {
  const global: number[] = [];
  for (let place = 0; place < order.length; place++) global.push(indices[order[place]!]!);
  return global;
}
