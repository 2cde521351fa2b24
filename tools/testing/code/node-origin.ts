/** Finds the files in which a test's scenario was defined. */
import { fileURLToPath } from 'node:url';
import { originOf } from '../../../framework/definitions/define/origin.ts';
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import { stackPlaces } from '../../../framework/definitions/recording/stack-places.ts';
import { isInBundle } from '../../../framework/loader/user-code/user-code.ts';
import { bundlesOf } from './node-loader.ts';

/** The folders of Faultlab's own scenarios and of the functions that define scenarios. */
const OWN = ['framework', 'scenarios', 'systems'].map((folder) =>
  fileURLToPath(new URL(`../../../${folder}/`, import.meta.url)),
);

export const pathOf = (at: string): string => (at.startsWith('file:') ? fileURLToPath(at) : at);
export const isOwn = (file: string): boolean => OWN.some((folder) => file.startsWith(folder));

/** Returns the user's files that were on the stack when a scenario was defined, innermost first. */
export function originFilesOf(scenario: Scenario): string[] {
  if (scenario.isBuiltIn === true || scenario.lab !== undefined) return [];
  const [bundle] = bundlesOf(scenario);
  const frames = originOf(scenario).split('\n').filter(isInBundle);
  const files = bundle
    ? stackPlaces(bundle.mapStack(frames.join('\n'))).map(({ path }) => path)
    : framesOf(scenario);
  return files.filter((file) => !isOwn(file) && !/[/\\]node_modules[/\\]/.test(file));
}

/** Like {@link originFilesOf}, but with Faultlab's files, and only for an imported scenario. */
export function framesOf(scenario: Scenario): string[] {
  const frames = originOf(scenario).matchAll(/(?:\(|at (?:async )?)((?:file:|\/|\w:).*?):\d+:\d+/g);
  return Array.from(frames, ([, at = '']) => pathOf(at));
}
