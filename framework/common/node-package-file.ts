import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Returns the absolute path of a file in the Faultlab package, wherever that is installed. */
export function packageFile(path: string): string {
  // Walk up to Faultlab's package.json, which works from both the sources and dist/.
  for (let url = new URL('.', import.meta.url); ; url = new URL('..', url)) {
    const candidate = fileURLToPath(new URL('package.json', url));
    try {
      const { name } = JSON.parse(readFileSync(candidate, 'utf8')) as { name?: string };
      if (name === 'faultlab') return resolve(dirname(candidate), path);
    } catch {
      if (new URL('..', url).href === url.href)
        throw new Error("cannot find Faultlab's package.json; reinstall the package");
    }
  }
}
