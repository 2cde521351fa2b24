/**
 * Lets a user's file import the sources of the running clone, such as the helpers in `scenarios/`
 * that start a lab. The file then shares the simulator and the harness with the command, because
 * the classes of a second copy would be foreign to the run.
 */
import { realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { relative, resolve, sep } from 'node:path';
import type { Plugin } from 'esbuild';
import { commandSources } from '../../../common/node-clone.ts';
import { packageFile } from '../../../common/node-package-file.ts';
import { UserCodeError } from '../../../common/user-code-error.ts';
import type { UserModules } from '../compile.ts';
import { LABS } from '../node-checkout.ts';

/** The start of the name under which a bundle imports one of the command's own modules. */
const SHARED = 'faultlab/shared/';

/** Matches the name under which a lab is imported from the package. */
const LAB_MODULE = new RegExp(`^faultlab/(${LABS.join('|')})$`);

/** Returns the modules that the labs' scenarios import. Only a clone's command has them. */
export function sharedModules(): UserModules {
  // cli/build/command.mjs generates this entry point next to the running script.
  return commandSources()
    ? (createRequire(import.meta.url)('./shared-modules.js') as UserModules)
    : {};
}

/** Returns a file's path from the root of the clone. It starts with `..` if the file is outside. */
export function fromRoot(file: string): string {
  return relative(realpathSync(packageFile('.')), file).replaceAll(sep, '/');
}

/** Leaves the imports of {@link sharedModules} external, wherever the importing file is. */
export const runningHarness: Plugin = {
  name: 'running-harness',
  setup({ onResolve }) {
    onResolve({ filter: /^zod$|\/(sim|porcupine-ts|framework)\// }, ({ path, resolveDir }) => {
      // A user's own files keep the version of Zod that they have installed.
      if (path === 'zod' && !fromRoot(resolveDir).startsWith('scenarios')) return undefined;
      const name = path === 'zod' ? path : fromRoot(resolve(resolveDir, path));
      return name in sharedModules() ? { path: SHARED + name, external: true } : undefined;
    });
  },
};

/** Returns the modules that {@link runningHarness} has left external in a bundle. */
export function harnessModules(imported: readonly string[]): UserModules {
  const names = imported.filter((name) => name.startsWith(SHARED));
  return Object.fromEntries(
    names.map((name) => [name, sharedModules()[name.slice(SHARED.length)]!]),
  );
}

/** Resolves an import such as `faultlab/raft` to the sources of the clone's lab. */
export const labSources: Plugin = {
  name: 'lab-sources',
  setup({ onResolve }) {
    onResolve({ filter: LAB_MODULE }, ({ path }) => ({
      path: realpathSync(packageFile(`${path.slice('faultlab/'.length)}/index.ts`)),
    }));
  },
};

/**
 * Returns the files of a bundle that a replay records, or undefined for all. The helpers that start
 * a lab belong to the test harness, and would bury the steps of the lab.
 * @param files the paths from `folder`
 */
export function recordedFilesOf(files: readonly string[], folder: string): string[] | undefined {
  const recorded = files.filter((file) => !isHelper(fromRoot(resolve(folder, file))));
  return recorded.length < files.length ? recorded : undefined;
}

/** Returns true for a file of the harness, given its path from the root. */
export function isHelper(file: string): boolean {
  const isBuilt = Object.hasOwn(commandSources()?.hashes ?? {}, file);
  return isBuilt && /^(scenarios|framework|sim|porcupine-ts)\//.test(file);
}

/**
 * Rejects a bundle for simulated Node.js that has a lab and its own copy of the simulator.
 * @param files the absolute paths of the bundled files
 */
export function rejectSecondSimulator(name: string, files: readonly string[]): void {
  const own = files.map(fromRoot);
  const lab = LABS.find(
    (one) => own.includes(`${one}/index.ts`) || own.includes(`${one}/public.ts`),
  );
  if (lab === undefined || !own.includes('sim/index.ts')) return;
  const hasHelper = own.some((file) => file.startsWith('scenarios/') && isHelper(file));
  const imported = hasHelper ? 'the helpers in scenarios/' : 'a lab by its path';
  throw new UserCodeError(
    `cannot load ${name}: code that uses a module or a global of Node.js cannot import ` +
      `${imported}. Remove that use, or import only from 'faultlab/${lab}'`,
  );
}
