import { join } from 'node:path';
import { FileError } from '../../framework/common/file-error.ts';
import { readText } from '../../framework/common/node-read-text.ts';

/** The fields of a project's package.json that `init` changes. */
export interface Manifest {
  scripts?: Record<string, string>;
  dependencies?: Record<string, string>;
  devDependencies?: Record<string, string>;
}

/** @throws FileError if the folder's package.json is missing or invalid */
export function readManifest(folder: string): Manifest {
  const file = join(folder, 'package.json');
  const text = readText(file);
  try {
    return { ...(JSON.parse(text) as Manifest) };
  } catch (error) {
    throw new FileError(file, `is not valid JSON: ${(error as Error).message}`);
  }
}
