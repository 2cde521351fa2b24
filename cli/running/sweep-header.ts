import { createHash } from 'node:crypto';
import { commandSources } from '../../framework/common/node-clone.ts';
import {
  rangeText,
  type SeedRange,
  type SeedShare,
} from '../../framework/definitions/define/seed-range.ts';
import { SWEEP_FORMAT, type SweepHeader } from '../../framework/definitions/files/sweep-file.ts';
import { VERSION } from '../../framework/common/version.ts';
import { optionWords } from '../../framework/report/repro.ts';
import type { OtherTestsPlan } from './other-tests.ts';
import type { Runs } from '../runs.ts';
import { fixtureSpec } from '../options/fixture-spec.ts';

/** The seeds of one shard, and the seeds of the whole sweep. */
export interface SweepPart {
  readonly range: SeedRange;
  readonly whole: SeedRange;
  readonly shard?: SeedShare | undefined;
  /** The tests that run between the seeds. Default: none. */
  readonly otherTests?: OtherTestsPlan | undefined;
}

/** Returns true if a setting is a number that JSON would spell differently. */
function setsUnusualNumber(pair: string): boolean {
  const text = pair.slice(pair.indexOf('=') + 1);
  return text !== '' && Number.isFinite(Number(text)) && String(Number(text)) !== text;
}

/** Builds the header of a sweep file, which decides whether sweeps can be resumed or merged. */
export function sweepHeader(
  runs: Runs,
  { range, whole, shard, otherTests }: SweepPart,
): SweepHeader {
  const { info, scenario, options } = runs;
  const { overrides, isStrict = false, hasAutoFaults } = fixtureSpec(scenario, options);
  const { experiment } = overrides;
  const meant = JSON.stringify([
    // Neither the spelling of a setting nor the name of a file changes the runs.
    {
      ...overrides,
      faultsFile: undefined,
      experiment: experiment && { ...experiment, settings: undefined },
    },
    isStrict,
    options.bug,
    ...(hasAutoFaults ? ['auto'] : []),
    ...new Set(options.allow?.toSorted()),
    // As strings, 1.10 and 1.1 are different values, although they are the same as JSON.
    ...(options.set ?? []).filter(setsUnusualNumber),
  ]);
  const notes = runs.checkoutNotes.map((note) => `${options.impl}: ${note}`);
  return {
    format: SWEEP_FORMAT,
    kind: 'sweep',
    faultlab: VERSION,
    build: commandSources()?.id,
    scenario: info.name,
    target: scenario,
    code: info.codeHash,
    runtime: info.runtime,
    ...(notes.length > 0 && { notes }),
    options: optionWords(options),
    settings: createHash('sha256').update(meant).digest('hex').slice(0, 12),
    seeds: rangeText(range),
    whole: rangeText(whole),
    shard: shard && `${shard.index}/${shard.count}`,
    probes: info.probes.map(({ name, within }) => ({ name, within })),
    atLeast: runs.hasOwnSettings ? info.atLeast : {},
    otherTests: otherTests && {
      planned: [...otherTests.tests, ...(otherTests.ungraded ?? [])].map(({ name }) => name),
      skipped: otherTests.skipped,
      code: otherTests.code,
      parts: otherTests.parts,
    },
  };
}
