import { expect, test } from 'vitest';
import type { Layers } from '../../framework/definitions/define/scenario.ts';
import { hintOn } from '../../tools/grade/grading.ts';
import type { Pack } from '../../framework/authoring/index.ts';
import { runScenario } from '../../tools/testing/index.ts';

/**
 * Tests that a fake, which avoids the protocol, fails an essential check in a graded scenario.
 * That caps its score at 50.
 * @param fake the exports that replace the reference implementation, such as a whole module
 */
export function testFake(pack: Pack, name: string, fake: Layers, seed: number = 1): void {
  test(`a fake fails an essential check of ${name}`, async () => {
    const scenario = pack.scenarios.find((one) => one.name === name)!;

    const { result } = await runScenario(scenario, seed, { layers: { ...fake } });

    const { check = result.verdict } = result;
    const { isEssential } = hintOn([pack], undefined, check, result) ?? {};
    expect(scenario.isGraded).not.toBe(false);
    expect({ check, isEssential }).toEqual({ check, isEssential: true });
  });
}
