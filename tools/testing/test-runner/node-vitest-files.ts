/**
 * Reports the files that Faultlab has bundled to Vitest's watch mode and coverage. Vitest does not
 * know them, because no test imports them.
 */
import { isBuiltin } from 'node:module';
import { relative, resolve } from 'node:path';
import { describeThrown } from '../../../sim/index.ts';
import { onInputs } from '../../../framework/nodejs/runtime/inputs.ts';
import { packageOf } from '../../../framework/nodejs/runtime/call-sites.ts';
import { measureBundles } from './node-vitest-coverage.ts';
import { mockedModules, vitestWorker } from './node-vitest.ts';
import { warnOnce } from './node-warning.ts';

/** The inputs of all bundles of this thread. A later test file may reuse a bundle. */
const inputs = new Set<string>();

/** The pairs of test file and input that Vitest knows. */
const watched = new Set<string>();

/** Returns the name of Vitest's coverage provider, or undefined if coverage is off. */
export function coverageProvider(): string | undefined {
  const coverage = vitestWorker()?.config.coverage;
  return coverage?.enabled === true ? coverage.provider : undefined;
}

/** Waits for work that may bundle files, and then reports them, even if the work has failed. */
export async function reportingFiles<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } finally {
    await reportBundledFiles();
  }
}

async function reportBundledFiles(): Promise<void> {
  const worker = vitestWorker();
  if (worker?.filepath === undefined || inputs.size === 0) return;
  const { filepath, config, rpc } = worker;
  for (const id of mockedModules().filter((one) => isBuiltin(one) || inputs.has(resolve(one)))) {
    warnOnce(
      `vi.mock of ${relative('.', id)} does not apply to the code that loadScenario, ` +
        'loadImplementation, nodeProgram or the faultlab command loads.',
    );
  }
  if (!config.watch) return;
  const added = [...inputs].filter(
    (file) => packageOf(file) === undefined && !watched.has(`${filepath}\n${file}`),
  );
  for (const file of added) watched.add(`${filepath}\n${file}`);
  await Promise.all(added.map((file) => rpc.ensureModuleGraphEntry(file, filepath))).catch(
    (error: unknown) => warnOnce(`Loaded files are not watched: ${describeThrown(error).message}`),
  );
}

if (vitestWorker() !== undefined) onInputs((paths) => paths.forEach((path) => inputs.add(path)));
if (coverageProvider() !== undefined) measureBundles(vitestWorker()!);
