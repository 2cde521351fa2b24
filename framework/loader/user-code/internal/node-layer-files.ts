/** Reads the source of a reference layer in a clone. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import type { ReferenceLayer } from '../../../definitions/define/reference-layer.ts';
import { packageFile } from '../../../common/node-package-file.ts';

/** Returns the current text of each of a layer's files, and the hash of them all. */
export function readLayer({ paths }: ReferenceLayer): { texts: Map<string, string>; hash: string } {
  const files = paths
    .filter((path) => existsSync(packageFile(path)))
    .flatMap((path) =>
      path.endsWith('/') ? readdirSync(packageFile(path)).map((name) => path + name) : path,
    )
    .filter((file) => /\/[\w-]+\.ts$/.test(file))
    .toSorted();
  const texts = new Map(
    files.map((file) => [
      file,
      readFileSync(packageFile(file), 'utf8').replaceAll(/^\uFEFF|\r/g, ''),
    ]),
  );
  const json = JSON.stringify([...texts]);
  return { texts, hash: createHash('sha256').update(json).digest('hex').slice(0, 12) };
}
