/** Lets a page change a finished run of a user's code. */
import { namesFiles, type Plan } from '../../framework/definitions/define/plan.ts';
import type { CodePage } from './serve-code.ts';

/** Returns true if a plan runs code that a browser does not have. */
export function hasUserCode({ code }: Plan): boolean {
  return namesFiles(code);
}

/** Describes the page that starts with a plan's run, and runs the same code for each change. */
export function forkable(
  { code = {}, ...plan }: Plan,
  hidesSource: boolean,
): Pick<CodePage, 'code' | 'wanted' | 'opening'> {
  const { impl, reference, packs, invariants, scenarioFile, specimen: bug, isStrict } = code;
  const { scenario, seed, params, faults, experiment } = plan;
  const choices = experiment === undefined ? { params } : { experiment };
  return {
    code: {
      hidesSource,
      isStrict,
      impl,
      reference,
      packs,
      invariants,
      scenarioFile,
      scenarioName: scenario,
    },
    wanted: scenario,
    opening: () => ({ recorded: { wish: { scenario, seed, bug, ...choices, plan }, faults } }),
  };
}
