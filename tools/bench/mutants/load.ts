import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { build, type Plugin } from 'esbuild';
import type { Layers } from '../../../framework/definitions/define/scenario.ts';
import { packageFile } from '../../../framework/common/node-package-file.ts';
import { withChanges } from '../../../scenarios/source-changes.ts';
import { instrument, type Mutant } from './instrument.ts';
import type { Subject } from './subjects.ts';
import type { Trial, trialsOf } from './trials.ts';

interface Bundle {
  readonly trialsOf: typeof trialsOf;
  readonly layers?: Layers;
}

/**
 * Instruments the files to mutate, and bundles them with the simulator. Returns the mutants, and
 * the test runs (trials) that should detect them.
 */
export async function load(
  name: string,
  { files, labs, impl, design = [] }: Subject,
  count: number,
): Promise<{ readonly mutants: readonly Mutant[]; readonly trials: readonly Trial[] }> {
  const mutants: Mutant[] = [];
  const texts = new Map<string, string>();
  for (const file of files) {
    const path = packageFile(file);
    const source = withChanges(readFileSync(path, 'utf8'), design);
    texts.set(path, instrument(file, source, mutants));
  }
  const mutating: Plugin = {
    name: 'mutants',
    setup: ({ onLoad }) =>
      onLoad({ filter: /\.ts$/ }, ({ path }) =>
        texts.has(path) ? { contents: texts.get(path)!, loader: 'ts' } : undefined,
      ),
  };
  const theirs = impl === undefined ? '' : `export * as layers from './${impl}';`;
  const outfile = packageFile(`node_modules/.cache/mutants/${name}.mjs`);
  await build({
    stdin: {
      contents: `export * from './bench/mutants/trials.ts'; ${theirs}`,
      resolveDir: packageFile('.'),
    },
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'node',
    plugins: [mutating],
  });
  const bundle = (await import(pathToFileURL(outfile).href)) as Bundle;
  return { mutants, trials: bundle.trialsOf(labs, { ...bundle.layers }, count) };
}
