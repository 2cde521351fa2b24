/** Finds the files from which the command line can load a test's scenario and code. */
import { existsSync } from 'node:fs';
import { Session } from 'node:inspector';
import { resolve } from 'node:path';
import type { Plan, PlanCode } from '../../../framework/definitions/define/plan.ts';
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import type { Run } from '../../../framework/harness/run/run-plan.ts';
import { fromHere } from '../../../framework/loader/load/node-code-paths.ts';
import { isTestFile } from '../../../framework/loader/load/node-moved-scenario.ts';
import { userFile } from '../../../framework/loader/user-code/node-user-code.ts';
import { loadCode, loadedFileOf, specOf } from '../code/node-loader.ts';
import { framesOf, isOwn, pathOf } from '../code/node-origin.ts';
import { isAbandoned } from './node-repeat.ts';
import { partsOf, type CodeUnderTest } from '../code/node-code-under-test.ts';
import { runInTest } from './node-run-plan.ts';
import { ImportMismatch } from '../code/node-runner-imports.ts';
import { vitestWorker } from '../test-runner/node-vitest.ts';
import { warnOnce } from '../test-runner/node-warning.ts';

const known = new WeakMap<
  Scenario,
  { parts: object[]; code: PlanCode | undefined; check: string | undefined }
>();

/**
 * Returns the files of the scenario and the code, or undefined if the command cannot load them.
 * Files are inferred from where functions were defined. An inferred file is used only if loading
 * it reproduces the run, because a test may have wrapped or configured what the file exports.
 */
export async function locateCode(
  scenario: Scenario,
  options: CodeUnderTest,
  run: Run,
): Promise<PlanCode | undefined> {
  const parts = partsOf(options);
  const before = known.get(scenario);
  const isSame =
    before?.parts.length === parts.length && parts.every((p, i) => p === before.parts[i]);
  // A file's exports may reproduce one failure, but lack the check of another.
  if (isSame && options.code === undefined && before.check === run.result.check) return before.code;
  const code = await search(scenario, options, run);
  if (options.code === undefined) known.set(scenario, { parts, code, check: run.result.check });
  return code;
}

async function search(
  scenario: Scenario,
  options: CodeUnderTest,
  run: Run,
): Promise<PlanCode | undefined> {
  const { code: given = {} } = options;
  const parts = partsOf(options);
  const hasCode = parts.length === 0 || (given.impl ?? given.specimen) !== undefined;
  const impl = hasCode ? undefined : fileOfCode(parts[0]!);
  if (!hasCode && !isLoadable(impl)) return undefined;
  const isGiven = (given.scenarioFile ?? given.packs) !== undefined;
  for (const place of isGiven ? [{}] : placesOf(scenario)) {
    const code = { ...given, ...place, ...(impl !== undefined && { impl: fromHere(impl) }) };
    const isInferred = impl !== undefined || Object.keys(place).length > 0;
    if (!isInferred || (await reproduces({ ...run.plan, code }, run, hasCode ? options : {})))
      return code;
  }
  return undefined;
}

function fileOfCode(code: object): string | undefined {
  const loaded = loadedFileOf(code);
  return loaded === undefined ? fileOfFunction(code) : userFile(loaded.name);
}

/** Returns the places that may define a scenario. An empty place means that it is built in. */
function placesOf(scenario: Scenario): PlanCode[] {
  const loaded = loadedFileOf(scenario);
  if (loaded !== undefined) return [{ scenarioFile: fromHere(loaded.name) }];
  const files = framesOf(scenario);
  const isBuiltIn = files.length > 0 && files.every((file) => isOwn(file) && !isTestFile(file));
  if (isBuiltIn || scenario.lab !== undefined) return [{}];
  return [...new Set(files)]
    .filter((file) => !isOwn(file) && isLoadable(file))
    .map((file) => fromHere(file))
    .flatMap((file) => [{ scenarioFile: file }, { packs: [file] }]);
}

async function reproduces(plan: Plan, { result }: Run, options: CodeUnderTest): Promise<boolean> {
  try {
    const { scenario, implementation } = await loadCode(specOf(plan.scenario, plan.code!));
    if (scenario.name !== plan.scenario) return false;
    if (isAbandoned(result)) return true;
    const code = partsOf(options).length > 0 ? options : { implementation };
    const again = await runInTest(scenario, plan, { ...code, repeat: false });
    return again.result.digest === result.digest && again.result.verdict === result.verdict;
  } catch (error) {
    if (error instanceof ImportMismatch)
      warnOnce(`The faultlab command cannot replay ${plan.scenario}: ${error.message}`);
    // The file does not export the scenario, or the command cannot bundle it.
    return false;
  }
}

/**
 * Returns false for the files that run the test, which must not be evaluated again. Any other file
 * that defines a test fails to load.
 */
export function isLoadable(file: string | undefined): file is string {
  if (file === undefined || !existsSync(file) || /node_modules[/\\]@?vite/.test(file)) return false;
  return ![process.argv[1], vitestWorker()?.filepath].some(
    (own) => own && resolve(own) === resolve(file),
  );
}

/** The URLs of the scripts that the inspector has listed so far, by their IDs. */
const scriptUrls = new Map<string, string>();

/** Returns a script's URL. Listing the scripts takes up to a second, so the list is cached. */
function urlOfScript(session: Session, id: string): string | undefined {
  if (!scriptUrls.has(id)) {
    session.on('Debugger.scriptParsed', ({ params }) =>
      scriptUrls.set(params.scriptId, params.url),
    );
    session.post('Debugger.enable');
  }
  return scriptUrls.get(id);
}

/** Asks the inspector for the file that defines a function. The replies are synchronous. */
export function fileOfFunction(layer: object): string | undefined {
  const session = new Session();
  const key = Symbol.for('faultlab.layer');
  let scriptId: string | undefined;
  session.connect();
  Reflect.set(globalThis, key, layer);
  const expression = "globalThis[Symbol.for('faultlab.layer')]";
  session.post('Runtime.evaluate', { expression }, (_, evaluated) => {
    const { objectId = '' } = evaluated.result;
    session.post('Runtime.getProperties', { objectId, ownProperties: true }, (error, found) => {
      if (error !== null) return;
      const place = found.internalProperties?.find(({ name }) => name === '[[FunctionLocation]]');
      scriptId = (place?.value?.value as { scriptId: string } | undefined)?.scriptId;
    });
  });
  Reflect.deleteProperty(globalThis, key);
  const url = scriptId === undefined ? undefined : urlOfScript(session, scriptId);
  session.disconnect();
  const file = url === undefined ? undefined : pathOf(url);
  return file === undefined || isOwn(file) ? undefined : file;
}
