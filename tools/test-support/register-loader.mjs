// Prepares a thread to load the TypeScript sources without Vite. Vite wraps every imported name in
// a getter, which makes simulations a third slower.

import { enableCompileCache, registerHooks } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

// Each thread strips the types from hundreds of files, which rarely change.
enableCompileCache(join(import.meta.dirname, '../../node_modules/.cache/sources'));

registerHooks({
  /** Vitest imports a file by its path, in which Node would decode a `%`. */
  resolve(specifier, context, next) {
    const isPath = specifier.startsWith('/') && specifier.includes('%');
    const isImport = context.conditions.includes('import');
    return next(isPath && isImport ? pathToFileURL(specifier).href : specifier, context);
  },
});
