/**
 * Compares the files that Faultlab has bundled with those that the test runner would import. The
 * bundler does not take over the runner's aliases and export conditions, because the `faultlab`
 * command must load the same code without a runner.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';
import { relative } from 'node:path';
import { UserCodeError } from '../../../framework/common/user-code-error.ts';
import { onImports, type BundledImport } from '../../../framework/nodejs/runtime/inputs.ts';
import { packageOf } from '../../../framework/nodejs/runtime/call-sites.ts';
import { vitestWorker } from '../test-runner/node-vitest.ts';

/** Thrown if the test runner and the bundler disagree about an import. */
export class ImportMismatch extends UserCodeError {}

/**
 * Calls a function that bundles code.
 * @throws ImportMismatch if the test runner resolves an import of that code to another file
 */
export async function withRunnerImports<T>(load: () => Promise<T>): Promise<T> {
  // Code that needs Node.js is bundled twice, and the second build counts.
  const imports = new Map<string, BundledImport>();
  const stop = onImports((one) => imports.set(`${one.importer}\n${one.specifier}`, one));
  const loading = load().finally(stop);
  await loading.catch(() => {});
  const own = [...imports.values()].filter(({ importer }) => packageOf(importer) === undefined);
  for (const [i, resolved] of (await resolveAsRunner(own)).entries()) {
    if (resolved && existsSync(resolved)) compare(own[i]!, realpathSync(resolved));
  }
  return await loading;
}

function compare({ importer, specifier, file }: BundledImport, wanted: string): void {
  if (file !== undefined) {
    // An installed package may have one build per module format, and none of them is stale.
    const isSamePackage = packageOf(file) !== undefined && packageOf(file) === packageOf(wanted);
    if (isSamePackage || !existsSync(file) || realpathSync(file) === wanted) return;
  }
  const bundled = file === undefined ? 'cannot resolve it' : `would load ${relative('.', file)}`;
  throw new ImportMismatch(
    `${relative('.', importer)} imports "${specifier}", which the test runner resolves to ` +
      `${relative('.', wanted)}, but Faultlab ${bundled}. Import that file by its relative path, ` +
      'or map the name in "paths" of tsconfig.json.',
  );
}

const RESOLVE_SCRIPT = `
  import { readFileSync } from 'node:fs';
  import { fileURLToPath, pathToFileURL } from 'node:url';
  console.log(JSON.stringify(JSON.parse(readFileSync(0, 'utf8')).map(({ specifier, importer }) => {
    try {
      return fileURLToPath(import.meta.resolve(specifier, pathToFileURL(importer).href));
    } catch {
      return '';
    }
  })));`;

/** Returns the runner's file for each import, or no files if the runner has no rules of its own. */
async function resolveAsRunner(imports: readonly BundledImport[]): Promise<(string | undefined)[]> {
  const worker = vitestWorker();
  if (worker !== undefined) {
    const { name, viteEnvironment = name } = worker.environment;
    const resolved = await Promise.allSettled(
      imports.map((one) => worker.rpc.resolve(one.specifier, one.importer, viteEnvironment)),
    );
    return resolved.map((one) => (one.status === 'fulfilled' ? one.value?.file : undefined));
  }
  const flags = [...process.execArgv, process.env['NODE_OPTIONS']].join(' ');
  const conditions = [...flags.matchAll(/(?:^| )(?:-C|--conditions)[ =]"?([^\s"]+)/g)];
  if (conditions.length === 0 || imports.length === 0) return [];
  // Node.js resolves on behalf of another module only in a process that has this flag.
  const args = ['--experimental-import-meta-resolve', '--input-type=module', '-e', RESOLVE_SCRIPT];
  args.push(...conditions.map(([, name]) => `--conditions=${name}`));
  const options = { input: JSON.stringify(imports), env: { ...process.env, NODE_OPTIONS: '' } };
  return JSON.parse(String(execFileSync(process.execPath, args, options))) as string[];
}
