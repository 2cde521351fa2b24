import { readFileSync } from 'node:fs';
import { decodeText } from '../../nodejs/load/decode-text.ts';

/** Reads a user's file, and decodes it as the bundler does. */
export function readSource(file: string): string {
  return decodeText(readFileSync(file), 'source');
}
