/** Fails every test file after a failed build in watch mode, because dist/ still has older code. */
import { inject } from 'vitest';

declare module 'vitest' {
  interface ProvidedContext {
    /** Set by cli/bootstrap.mjs, in the projects that need a build. */
    hasBuildFailed?: boolean;
  }
}

if (inject('hasBuildFailed') === true) throw new Error('The build failed; see its error above.');
