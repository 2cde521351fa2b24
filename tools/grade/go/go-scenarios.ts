/** Adapts Faultlab's scenarios to a Go solution and its edition. */
import { labNumberIn, type Edition } from '../../go/build/edition.ts';
import type { Pack } from '../../../framework/pack/pack.ts';
import { rowName, type TestRow } from '../../../framework/pack/test-table.ts';
import type { GradedTest } from '../grading.ts';

/** Selects the tests that apply to a Go solution of an edition, with the settings that Go needs. */
export function scenariosForGo(
  packs: readonly Pack[],
  tests: readonly GradedTest[],
  edition: Edition,
): GradedTest[] {
  // Before 2025, groups poll the controller throughout the outages of `shardkv/each-rpc`. One run
  // can then use up the time of a quick grade, so the other scenarios go first.
  const rank = ({ scenario }: GradedTest): number =>
    Number(edition < 2025 && scenario === 'shardkv/each-rpc');
  return tests
    .toSorted((a, b) => rank(a) - rank(b))
    .flatMap((test) => {
      const [, , , use = 'none', { goScenarios, goSet = [] } = {}] =
        rowInEdition(packs, test, edition) ?? [];
      if (use === 'none') return [];
      const adapted: GradedTest = {
        ...test,
        set: [...test.set, ...goSet],
        schedule: test.schedule && 'switches',
        ...(!test.isOfficial && { unscored: use === 'scored' ? 'observers' : 'all' }),
      };
      const weight = Math.max(1, test.weight);
      return goScenarios?.map((name) => ({ ...adapted, name, scenario: name, weight })) ?? adapted;
    });
}

/** Returns the official tests of an edition whose ports do not apply to Go. */
export function unportedTests(
  packs: readonly Pack[],
  tests: readonly GradedTest[],
  edition: Edition,
): GradedTest[] {
  return tests.filter((test) => {
    const [, , , use] = rowInEdition(packs, test, edition) ?? [];
    return test.isOfficial && use === 'none';
  });
}

/** Returns the row of a test in its lab's table, or undefined if the edition lacks the test. */
function rowInEdition(
  packs: readonly Pack[],
  test: GradedTest,
  edition: Edition,
): TestRow | undefined {
  const name = test.isOfficial ? test.scenario : test.name;
  const rows = packs.flatMap(({ gradedTests = [] }) => gradedTests);
  const row = rows.find((one) => rowName(one) === name);
  const [, , , , { goSince = edition, goUntil = edition } = {}] = row ?? [];
  return goSince <= edition && edition <= goUntil ? row : undefined;
}

/**
 * Converts the current name of a lab or part to the name that an edition uses. Before 2025, the
 * key/value lab had no part for the replicated state machine, and the sharded lab had no part C.
 */
export function editionPartName(part: string, edition: Edition): string {
  if (edition >= 2025) return part;
  const renamed = { '4B': '4A', '4C': '4B', '5C': '5B' }[part] ?? part;
  return `${labNumberIn(edition, Number.parseInt(part))}${renamed.slice(1)}`;
}

/** Converts the name that an edition uses for a part to the current name. */
export function currentPartName(part: string, edition: Edition): string {
  const current = ['2', '3A', '3B', '3C', '3D', '4B', '4C', '5A', '5B', '3', '4', '5'];
  const candidates = edition < 2024 ? current.slice(1) : current;
  return candidates.find((name) => editionPartName(name, edition) === part) ?? part;
}
