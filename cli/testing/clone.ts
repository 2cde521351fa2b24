import { join } from 'node:path';
import { copyPath } from '../../framework/common/node-copy.ts';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { folders } from '../folders.mjs';

const SETTINGS = [
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  'tsconfig.build.json',
  'vitest.config.ts',
];

/**
 * Copies this repository to `root`, without its tests and dependencies.
 * @param names the files and folders to copy. Default: all sources, and their build
 */
export function copySources(
  root: string,
  names: readonly string[] = [...folders(), ...SETTINGS, 'tools/test-support', 'dist'],
): void {
  const filter = (file: string): boolean => !/node_modules$|\.claim-|\.test\.ts$/.test(file);
  for (const name of names) copyPath(packageFile(name), join(root, name), filter);
}
