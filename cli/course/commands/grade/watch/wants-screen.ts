import { isGoCode } from '../../../../../tools/go/wasm/node-loader.ts';
import { exportsBelow } from '../../../../../framework/loader/user-code/node-source-folder.ts';
import { courseLayers } from '../../../../../scenarios/lab-components.ts';

/** The options of `grade` that the screen supports. Any other one asks for the full report. */
const SUPPORTED = new Set(
  'watch impl lab reference seed seeds count timeout jobs shrink'.split(' '),
);

/** Returns true if `grade --watch` shows one screen instead of repeating the full report. */
export async function wantsScreen(
  solution: string,
  labs: readonly string[],
  options: object,
): Promise<boolean> {
  return (
    process.stdout.isTTY &&
    Object.keys(options).every((name) => SUPPORTED.has(name)) &&
    labs.every((lab) => /^\d/.test(lab)) &&
    !isGoCode(solution) &&
    (await exportsBelow(solution)).some(({ name }) => courseLayers.includes(name))
  );
}
