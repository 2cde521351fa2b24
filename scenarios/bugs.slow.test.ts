import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { packageFile } from '../framework/common/node-package-file.ts';
import { parseRegression } from '../framework/definitions/files/regression-file.ts';
import { storedCheckName } from '../framework/definitions/define/stored-check-names.ts';
import { RAFT_CHECKS } from '../raft/checking/check-names.ts';
import { regressionFiles } from '../framework/report/store/node-find-regressions.ts';
import { observers } from './stricter.ts';
import { open, registry } from './testing/caught.ts';

const bugs = registry.bugs.filter(({ lab }) => lab !== undefined);

// The observers are off for known bugs, so the wrong solutions make those invariants fail.
const INVARIANTS = Object.values(RAFT_CHECKS).filter((name) => !observers.includes(name));

/**
 * Some Raft invariants are never the first check to fail for any known bug. This table maps each of
 * them to the ID of a bug and the name of a scenario that violate it.
 */
const TRIPPED_BY: Readonly<Record<string, readonly [string, string]>> = {
  'all servers apply the same entry at each index (State Machine Safety)': ['R8', 'raft/chaos-5'],
};

/**
 * How each known bug is caught if the servers do not expose their internal state: the scenario, the
 * number of seeds that it needs, and the check that fails. Bug R39 cannot be caught that way, as
 * docs/known-bugs.md explains.
 */
const FROM_OUTSIDE: Readonly<Record<string, readonly [string, number, RegExp]>> = {
  R1: ['raft/stale-candidates', 4, /^a leader is elected within 5 s$/],
  R2: ['raft/forgetful-voter', 2, /^a server votes at most once per term$/],
  R5: ['raft/deaf-leader', 1, /^a deposed leader steps down$/],
  R9: ['raft/late-votes', 2, /^at most one leader is elected per term$/],
  R10: ['raft/late-replies', 1, /^nothing is committed without a quorum$/],
  R13: ['raft/figure-8-by-hand', 1, /^all servers apply the same commands$/],
  R27: ['raft/forgotten-term', 1, /^a server's term never decreases$/],
  R37: ['raft/snapshot-overtaken', 2, /^a command is committed within 10 s$/],
  R41: ['raft/slow-service', 1, /^a command is committed within 10 s$/],
};

describe('the known bugs', () => {
  const hidden = Object.entries(FROM_OUTSIDE).map(([id, [scenario, within, check]]) => ({
    id,
    scenario,
    within,
    check,
  }));
  test.each(hidden)('$id is also caught by $scenario with black-box checks only', async (row) => {
    const target = await open(row.scenario, row.id, { view: false });
    const found: (string | undefined)[] = [];
    for (let seed = 1; seed <= row.within; seed++) {
      const { result } = await target.run({ from: { seed: String(seed) }, isTraced: false });
      found.push(result.checkTitle);
    }

    expect(found.find((check) => check !== undefined)).toMatch(row.check);
  });

  test('every Raft invariant catches at least one bug', async () => {
    const signatures = regressionFiles(packageFile('scenarios/regressions')).map(
      (file) => parseRegression(readFileSync(file, 'utf8'), file).expected.signature,
    );
    const isSaved = (name: string): boolean =>
      signatures.some((signature) => signature.startsWith(`${storedCheckName(name)}:`));
    const tripped = new Set<string>(INVARIANTS.filter(isSaved));
    for (const [name, [id, scenario]] of Object.entries(TRIPPED_BY)) {
      const target = await open(scenario, id);
      for (let seed = 1; seed <= 40 && !tripped.has(name); seed++) {
        const { result } = await target.run({ from: { seed: String(seed) }, isTraced: false });
        if (result.checkTitle !== undefined) tripped.add(result.checkTitle);
      }
    }

    expect(INVARIANTS).toHaveLength(11);
    expect(INVARIANTS.filter((name) => !tripped.has(name))).toEqual([]);
  });

  test.each(bugs.map((bug) => ({ id: bug.id, bug })))(
    '$id names the guarantee that it violates, and replaces exactly one part',
    ({ bug }) => {
      const { layers, edit, scenarios, title, guarantee, lesson } = bug;

      expect([layers, edit].filter((change) => change !== undefined)).toHaveLength(1);
      expect(Object.keys(layers ?? { edited: 1 })).toHaveLength(1);
      expect(scenarios.length).toBeGreaterThan(0);
      for (const name of scenarios) expect(registry.scenario(name).lab).toBe(bug.lab);
      for (const text of [title, guarantee, lesson]) expect(text.length).toBeGreaterThan(10);
    },
  );

  test('each source edit matches exactly once and changes the code', () => {
    for (const { edit } of bugs) {
      if (edit === undefined) continue;
      const source = readFileSync(packageFile(edit.file), 'utf8');

      expect(source.split(edit.find)).toHaveLength(2);
      expect(edit.replace).not.toBe(edit.find);
    }
  });

  test('bug IDs are case-insensitive', () => {
    expect(registry.bug('lk3').id).toBe('LK3');
  });
});
