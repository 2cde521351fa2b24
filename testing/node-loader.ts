/** Loads code for tests as the `faultlab` command does: bundled, with simulated Node.js. */
import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { withBug, type Implementation } from '../harness/define/implementation.ts';
import type { Pack } from '../harness/define/pack.ts';
import type { Plan } from '../harness/define/plan.ts';
import { Registry } from '../harness/define/registry.ts';
import type { Scenario } from '../harness/define/scenario.ts';
import { packageFile } from '../harness/files/node-package-file.ts';
import { loadUserCode, type UserModules } from '../harness/user-code/node-user-code.ts';
import { scenarioOf } from '../harness/user-code/node-exported-scenario.ts';
import { loadUserPack } from '../harness/user-code/node-user-packs.ts';

const FOLDERS = 'sim|raft|mapreduce|kvsrv|shardkv|porcupine-ts|systems|scenarios|nodejs';
const MODULE = new RegExp(`^faultlab/(?:(${FOLDERS})|(systems/[\\w-]+))$`);

function importerOf(name: string | symbol): (() => Promise<unknown>) | undefined {
  if (name === 'faultlab') return () => import('../harness/core.ts');
  const [, folder, system] = MODULE.exec(String(name)) ?? [];
  if (folder === undefined && system === undefined) return undefined;
  const file = folder === undefined ? `${system}/contract` : `${folder}/index`;
  return () => import(new URL(`../${file}${extname(import.meta.url)}`, import.meta.url).href);
}

/** Resolves `faultlab/*` to the copy of Faultlab that the test uses. */
const modules: UserModules = new Proxy(
  Object.fromEntries(
    FOLDERS.split('|').map((folder) => [`faultlab/${folder}`, undefined]),
  ) as never,
  {
    get: (_target, name) => importerOf(name),
    has: (_target, name) => importerOf(name) !== undefined,
  },
);

export const pathOf = (file: string | URL): string =>
  file instanceof URL ? fileURLToPath(file) : file;

/** The functions that map stack traces to source files, by the implementation or scenario. */
const stackMappers = new WeakMap<object, (stack: string) => string>();

/** The file of each implementation and scenario that was loaded here. */
const files = new WeakMap<object, string>();

export function loadedFileOf(loaded: object): string | undefined {
  return files.get(loaded);
}

/**
 * Loads a file and its dependencies as the code under test, like `--impl FILE`. Each incarnation of
 * each node evaluates it afresh, and gets simulated timers, clocks, randomness, sockets and files.
 * @param file a path relative to the working directory, or a URL
 * @throws UserCodeError if the file cannot be compiled, or throws while it is loaded
 * @example
 * await overSeeds(scenario, { seeds: 50, implementation: await loadImplementation('lock.js') });
 */
export async function loadImplementation(file: string | URL): Promise<Implementation> {
  const code = await loadUserCode(pathOf(file), modules);
  code.load();
  const implementation = { name: code.name, evaluate: () => code.evaluate() };
  stackMappers.set(implementation, (stack) => code.mapStack(stack));
  files.set(implementation, pathOf(file));
  return implementation;
}

/**
 * Loads the default export of a scenario file, like `faultlab run FILE`. Unlike a scenario that a
 * test imports, its nodes get simulated globals such as `fetch` and `setTimeout`.
 * @param file a path relative to the working directory, or a URL
 * @param name chooses one of several scenarios that the file exports
 * @throws UserCodeError if the file cannot be loaded, or does not export a scenario
 */
export async function loadScenario(file: string | URL, name?: string): Promise<Scenario> {
  const code = await loadUserCode(pathOf(file), modules);
  const scenario = scenarioOf(code, name);
  files.set(scenario, pathOf(file));
  stackMappers.set(scenario, (stack) => code.mapStack(stack));
  return scenario;
}

/**
 * Loads the scenario and the code that a plan names, as the command does.
 * @param given the scenario, if the caller already has it
 * @throws UserCodeError, UnknownNameError
 */
export async function loadCode(
  { scenario: name, code = {} }: Plan,
  given?: Scenario,
): Promise<{ scenario: Scenario; implementation: Implementation | undefined }> {
  const { scenarioFile, impl, specimen } = code;
  const registry = async (): Promise<Registry> => {
    const { packs } = (await importerOf('faultlab/scenarios')!()) as { packs: readonly Pack[] };
    const own = await Promise.all((code.packs ?? []).map((file) => loadUserPack(file, modules)));
    return new Registry([...packs, ...own.map(({ pack }) => pack)]);
  };
  const scenario =
    given ??
    (scenarioFile === undefined
      ? (await registry()).scenario(name)
      : await loadScenario(scenarioFile, name));
  if (impl !== undefined) return { scenario, implementation: await loadImplementation(impl) };
  if (specimen === undefined) return { scenario, implementation: undefined };
  const bug = (await registry()).bug(specimen);
  if (bug.edit === undefined) return { scenario, implementation: withBug(bug) };
  const edited = await loadUserCode(packageFile(bug.edit.file), modules, bug.edit);
  return { scenario, implementation: { name: bug.id, evaluate: () => edited.evaluate() } };
}

/** Maps the frames of a stack trace to the sources of whichever of `loaded` were loaded here. */
export function mapLoadedStack(stack: string, loaded: readonly object[]): string {
  return loaded.reduce<string>((text, code) => stackMappers.get(code)?.(text) ?? text, stack);
}
