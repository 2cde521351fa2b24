/** Chooses the parameters without which the code under test cannot run in a scenario. */
import { existsSync } from 'node:fs';
import { parseParams } from '../../../definitions/define/params.ts';
import { notWritten } from '../../../harness/sweep/other-tests.ts';
import type { LoadedFixture } from '../../user-code/bind-fixture.ts';
import { findStubs } from '../../user-code/node-stubs.ts';
import type { NeededParam, UserCode } from '../../user-code/user-code.ts';
import type { FixtureSpec } from '../../../harness/job/job.ts';
import type { Stub } from '../../user-code/stubs.ts';

/** Returns the parameters that the code needs, except for those that the user has set. */
export function neededParams(spec: FixtureSpec, loaded: LoadedFixture): NeededParam[] {
  const { scenario, underTest } = loaded;
  return [underTest?.needs, withoutSnapshots(spec, loaded)].filter(
    (needs): needs is NeededParam =>
      needs !== undefined &&
      needs.param in scenario.params.shape &&
      !(needs.param in (spec.overrides.params ?? {})) &&
      parseParams(scenario, {})[needs.param] !== needs.value,
  );
}

function stubsOf(code: UserCode): readonly Stub[] {
  if (!code.faultlabImports?.includes('NotImplemented')) return code.stubs ?? [];
  // The entry of a folder is generated, and has no file.
  return findStubs((code.files?.() ?? []).filter((file) => existsSync(file)));
}

/** Turns off the snapshots of an experiment on a lab, while they are not written. */
function withoutSnapshots(
  spec: FixtureSpec,
  { scenario, underTest, pack }: LoadedFixture,
): UserCode['needs'] {
  const { snapshots } = pack?.components?.[0] ?? {};
  if (!snapshots || !underTest) return undefined;
  // A scenario that the user has named runs as it is.
  if ([scenario.name, scenario.test].includes(spec.scenario)) return undefined;
  const parts = stubsOf(underTest).map(({ part }) => part);
  const part = snapshots.parts.find((one) => parts.includes(one));
  if (part === undefined) return undefined;
  // A lab's own mix of faults needs all earlier parts, so turning off snapshots would not help.
  if (spec.overrides.experiment === undefined && parts.some((one) => one < part)) return undefined;
  return { ...snapshots.off, why: `${notWritten(part)}, so the run takes no snapshots` };
}
