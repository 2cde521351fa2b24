import { describe, expect, test } from 'vitest';
import { packs } from '../../catalogue.ts';
import { Registry } from '../../../framework/pack/registry.ts';
import type { Plan } from '../../../framework/definitions/define/plan.ts';
import { userModules } from '../../node-catalogue.ts';
import { makePlan } from '../../../framework/harness/run/make-plan.ts';
import { Fixture } from '../../../framework/loader/load/node-fixture.ts';
import { runScenario } from '../../../tools/testing/index.ts';
import { ADVERSARY, round, type Round } from './shifting-majority-plan.ts';

const registry = new Registry(packs);
const scenario = registry.scenario('raft/hunt-5');
const roundsOf = ({ clients }: Plan): Round[] =>
  clients
    .filter(({ id }) => id === ADVERSARY)
    .flatMap(({ intents }) => intents.map((intent) => round.parse(intent)));

/**
 * Pairs of a known bug and the number of seeds within which black-box checks alone must catch it.
 */
const HIDDEN = [
  ['R2', 8],
  ['R7', 8],
  ['R13', 8],
] as const;

describe('raft/hunt-5', () => {
  test('does not wait for a snapshot if they are disabled, as in part 3C', async () => {
    const params = { snapshotEvery: 0, chaosMs: 1000 };
    const { result } = await runScenario(scenario, 1, { params });

    expect(result.awaited).toEqual(['a server crashed', 'an entry was overwritten']);
  });

  test.each(HIDDEN)('catches %s with black-box checks within %d seeds', async (bug, within) => {
    const overrides = { params: { view: false } };
    const fixture = await Fixture.open(
      registry,
      { scenario: scenario.name, bug, overrides },
      userModules,
    );
    const checks: (string | undefined)[] = [];
    for (let seed = 1; seed <= within && checks.length === 0; seed++) {
      const { result } = await fixture.run({ from: { seed: String(seed) }, isTraced: false });
      if (result.verdict !== 'pass') checks.push(result.check);
    }

    expect(checks).toHaveLength(1);
    expect(checks[0]).toMatch(/^(one vote a term|agreement|apply order)$/);
  });

  test('removing one round leaves the other rounds unchanged', () => {
    const plan = makePlan(scenario, '1');
    const longer = makePlan(scenario, '1', { params: { chaosMs: 40_000 } });
    const rounds = roundsOf(plan);

    expect(rounds.length).toBeGreaterThan(100);
    expect(roundsOf(longer).slice(0, rounds.length)).toEqual(rounds);
    expect(new Set(rounds.map(({ order }) => order.toSorted((a, b) => a - b).join('')))).toEqual(
      new Set(['01234']),
    );
  });

  test('different seeds generate different kinds of rounds', () => {
    const moves = [1, 2, 3, 4, 5, 6, 7, 8].map((seed) => {
      const drawn = roundsOf(makePlan(scenario, String(seed)));
      return [...new Set(drawn.map(({ move }) => move))].toSorted().join(' ');
    });

    expect(new Set(moves).size).toBeGreaterThan(2);
  });

  test.each([3, 4, 7])(
    'a correct Raft with %d servers passes despite many leader changes',
    async (servers) => {
      const overrides = { params: { servers } };
      const fixture = await Fixture.open(
        registry,
        { scenario: scenario.name, overrides },
        userModules,
      );
      for (const seed of ['1', '2', '3']) {
        const { result } = await fixture.run({ from: { seed }, isTraced: false });

        expect([result.verdict, result.reason]).toEqual(['pass', undefined]);
        expect(result.activity['rounds']).toBeGreaterThan(5);
      }
    },
  );
});
