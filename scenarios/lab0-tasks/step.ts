import type { Scenario } from '../../framework/definitions/define/scenario.ts';
import type { RunState } from '../../framework/definitions/define/tester.ts';
import { Streams, type Random } from '../../sim/index.ts';

/** One step of lab 0. It is a part of the lab with a single test. */
export interface Step {
  /** The heading of the step's section in the handout, after the name of its part. */
  readonly title: string;
  readonly scenario: Scenario;
  /** The check of each numbered rule in that section, in order. */
  readonly rules: readonly string[];
  /** A question that leads from the obvious solution to a correct one. */
  readonly question: string;
}

/** Counts the operations that are in progress, so that a failure can say whether any overlapped. */
export class Overlap {
  current = 0;
  /** The most operations that were in progress at once. */
  max = 0;

  start(): void {
    this.max = Math.max(this.max, ++this.current);
  }

  end(): void {
    this.current--;
  }
}

/** Returns the sentence that names a bug if the run has shown it, for the end of a message. */
export function naming(isShown: boolean, bug: string): string {
  return isShown ? `. ${bug}` : '';
}

/** Returns the stream from which a test draws its delays and inputs. No node shares it. */
export function inputsOf({ plan }: RunState): Random {
  return new Streams(plan.streamSeed).stream('inputs');
}
