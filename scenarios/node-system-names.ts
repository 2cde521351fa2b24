import { readdirSync } from 'node:fs';
import { packageFile } from '../framework/common/node-package-file.ts';

/**
 * Returns the names of the systems that a user can implement, which are those with starter code.
 */
export function systemNames(): string[] {
  const skeletons = readdirSync(packageFile('examples/skeletons'));
  return readdirSync(packageFile('systems'))
    .filter((name) => skeletons.includes(name) && !name.endsWith('.md'))
    .toSorted();
}
