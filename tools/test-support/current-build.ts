/** Fails every test file after a failed build in watch mode, because dist/ still has older code. */
import { inject } from 'vitest';

declare module 'vitest' {
  interface ProvidedContext {
    /** Set by cli/bootstrap.mjs, in the projects that need a build. */
    buildFailure?: string | undefined;
  }
}

const failure = inject('buildFailure');
if (failure !== undefined) throw new Error(failure);
