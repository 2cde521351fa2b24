/**
 * Registers Faultlab's matchers with Vitest. Add `import 'faultlab/testing/matchers'` to a test or
 * a setup file.
 *
 * @module
 */
import { expect } from 'vitest';
import type { Model } from '../../porcupine-ts/index.ts';
import { faultlabMatchers } from './run/faultlab-matchers.ts';

expect.extend({ ...faultlabMatchers });

declare global {
  // Extend Chai's assertions, which Vitest inherits. Vitest's own matcher interface has different
  // type parameters in each supported major version.
  // oxlint-disable-next-line typescript/no-namespace -- that is how chai declares it
  namespace Chai {
    interface Assertion {
      /**
       * Asserts that a run or result ended as its scenario expects, which is usually a pass. If
       * given a promise, the assertion must be awaited. A failure shows the check, the reason, the
       * seed and the command to reproduce it.
       */
      // oxlint-disable-next-line typescript/no-explicit-any -- a promise only if it is given one
      toPass(): any;
      /**
       * Asserts that a run's history, or a list of checker operations, is linearizable for the
       * model. Fails if the search exceeds `maxSteps` (default: 5,000,000).
       */
      toBeLinearizable<S, I, O>(
        model: Model<S, I, O>,
        options?: { readonly maxSteps?: number | undefined },
      ): void;
    }
  }
}
