import { readFileSync } from 'node:fs';
import { decodeSource } from '../../nodejs/load/build-sources.ts';

/** Reads a user's file, and decodes it as the bundler does. */
export function readSource(file: string): string {
  return decodeSource(readFileSync(file));
}
