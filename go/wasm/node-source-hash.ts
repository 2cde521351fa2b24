import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { importsIn } from '../build/imports.ts';
import { sourcesOf, type LabModule } from '../build/node-module.ts';
import { goFilesBelow, goFilesIn } from '../build/node-sources.ts';

/**
 * Hashes all source files that a build of the module can read. The hash does not depend on the
 * module's location or on the toolchain.
 */
export function hashSources(module: LabModule): string {
  const hash = createHash('sha256');
  const { root, modFolder = root } = module;
  for (const file of ['go.mod', 'go.sum', ...sourcesOf(module), ...sourcesOutsideRoot(module)]) {
    const absolute = path.resolve(file.endsWith('.go') ? root : modFolder, file);
    if (existsSync(absolute)) hash.update(`${file}\0`).update(readFileSync(absolute)).update('\0');
  }
  return hash.digest('hex').slice(0, 12);
}

/** Lists the local Go files outside the module's root that the labs depend on, relative to it. */
export function sourcesOutsideRoot(module: LabModule): string[] {
  const { root, modFolder } = module;
  if (modFolder === undefined) return [];
  const goMod = readFileSync(path.join(modFolder, 'go.mod'), 'utf8');
  const replaced = [...goMod.matchAll(/=>\s*"?([./][^\s"]*)/g)].map(([, folder]) => folder!);
  const trees = [...replaced, 'vendor'].flatMap((folder) => {
    const absolute = path.resolve(modFolder, folder);
    return goFilesBelow(absolute).map((file) => path.join(absolute, file));
  });
  return [...importedSiblings(module, modFolder), ...trees]
    .map((file) => path.relative(root, file).replaceAll(path.sep, '/'))
    .filter((file) => file.startsWith('../'))
    .toSorted();
}

/**
 * Lists the files of the packages that the labs import from their own Go module, directly or
 * indirectly, if go.mod is above the root. It follows imports instead of listing the folder of
 * go.mod, which may contain much else.
 */
function importedSiblings(module: LabModule, modFolder: string): string[] {
  const { root, name } = module;
  if (modFolder === root) return [];
  const depth = path.relative(modFolder, root).split(path.sep).length;
  const prefix = `${name.split('/').slice(0, -depth).join('/')}/`;
  // Iterating over a Set also visits the elements that are added during the loop.
  const files = new Set(sourcesOf(module).map((file) => path.join(root, file)));
  for (const file of files) {
    for (const imported of importsIn(readFileSync(file, 'utf8'))) {
      if (!`${imported.path}/`.startsWith(prefix)) continue;
      for (const source of goFilesIn(modFolder, imported.path.slice(prefix.length))) {
        if (!source.endsWith('_test.go')) files.add(path.join(modFolder, source));
      }
    }
  }
  return [...files];
}
