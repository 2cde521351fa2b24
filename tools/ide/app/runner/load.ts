/** Loads the student's bundles in a worker. */
import { Registry } from '../../../../framework/pack/registry.ts';
import { CodeRecorder } from '../../../../framework/loader/record/code-recorder.ts';
import type { FixtureSpec } from '../../../../framework/harness/job/job.ts';
import {
  ScenarioFixture,
  type FixturePlatform,
} from '../../../../framework/loader/load/fixture.ts';
import { bindFixture } from '../../../../framework/loader/user-code/bind-fixture.ts';
import { compileBundle, type Bundle } from '../../../../framework/loader/user-code/compile.ts';
import { scenarioOf } from '../../../../framework/loader/user-code/exported-scenario.ts';
import { userCodeOf, type UserCode } from '../../../../framework/loader/user-code/user-code.ts';
import { packs } from '../../packs.ts';
import { browserHost } from '../../../viewer/live/browser-host.ts';
import { EXERCISE_SCENARIO } from '../../page-data.ts';
import { projectPath } from '../paths.ts';
import { evaluateGuarded, resetLoopGuard } from './loop-guard.ts';
import { modules } from '../modules.ts';

/** A scenario and the code to run in it. A worker can load it from these fields alone. */
export interface FixtureCode {
  readonly spec: FixtureSpec;
  readonly bundle: Bundle;
}

/** The number of loaded scenarios and bundles that a worker keeps. */
const MAX_LOADED = 100;

export const registry = new Registry(packs);

const host = browserHost();
const platform: FixturePlatform = {
  host: () => host,
  clockMs: performance.now.bind(performance),
  newRecorder: async (job) => new CodeRecorder(job, { pathOf: projectPath, read: () => '' }),
};

const loaded = new Map<string, UserCode | ScenarioFixture>();

async function cached<T extends UserCode | ScenarioFixture>(
  key: string,
  load: () => Promise<T>,
): Promise<T> {
  if (loaded.size > MAX_LOADED) loaded.clear();
  if (!loaded.has(key)) loaded.set(key, await load());
  return loaded.get(key) as T;
}

export function loadCode(bundle: Bundle, name: string): Promise<UserCode> {
  return cached(`${name}\n${bundle.folder}\n${bundle.map}`, async () => {
    const runnerFor = (_: unknown, filename: string) => (source: string) =>
      evaluateGuarded(source, filename);
    const compiled = await compileBundle(bundle, name, modules, runnerFor);
    const code = userCodeOf(compiled, name, (source) => projectPath(bundle.folder, source));
    return { ...code, mapStack: (stack) => code.mapStack(withV8Frames(stack)) };
  });
}

export function loadFixture({ spec, bundle }: FixtureCode): Promise<ScenarioFixture> {
  resetLoopGuard();
  return cached(`${JSON.stringify(spec)}\n${bundle.map}`, async () => {
    const isFile = spec.scenario === EXERCISE_SCENARIO;
    const code = await loadCode(bundle, isFile ? spec.scenario : 'your code');
    const scenario = isFile ? scenarioOf(code) : registry.scenario(spec.scenario);
    const bound = bindFixture(registry, scenario, isFile ? undefined : code, spec.reference);
    const reloadScenario = isFile ? () => scenarioOf(code) : () => scenario;
    return new ScenarioFixture(spec, { ...bound, code: [code], reloadScenario }, platform);
  });
}

/** Rewrites the stack frames of Firefox and Safari, such as `start@file:1:2`, as V8 prints them. */
function withV8Frames(stack: string): string {
  return stack.replaceAll(
    /^(?:async\*)?([^\s@]*)@(\S+:\d+:\d+)$/gm,
    (_, name: string, place: string) =>
      name === '' ? `    at ${place}` : `    at ${name} (${place})`,
  );
}
