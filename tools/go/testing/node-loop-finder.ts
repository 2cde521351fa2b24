import type { Loop } from '../build/loops.ts';
import { loadLoopFinder } from '../build/node-loops.ts';
import { findToolchain } from '../build/node-toolchain.ts';
import { hasGo } from './node-solutions.ts';

const findLoops = hasGo ? await loadLoopFinder({ toolchain: await findToolchain('.') }) : undefined;

/** Lists the loops of one file. Call it only if {@link hasGo} is true. */
export function loopsIn(source: string): Loop[] {
  return findLoops!([source])[0]!;
}
