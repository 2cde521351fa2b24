import { expect, test } from 'vitest';
import { Streams } from '../sim/index.ts';
import { paxos } from './paxos/system.ts';
import { runScenario } from '../tools/testing/index.ts';
import { drawReplacements } from '../framework/authoring/workload/awkward-inputs.ts';
import { keysOf } from '../framework/authoring/workload/keyed.ts';

test('replacements are distinct and legal, and include inherited names and prefixes', () => {
  const random = new Streams('1').stream('inputs');
  const inputs = { names: ['k0', 'k1', 'k2'], legal: /^[^/]+$/ };
  const draws = Array.from({ length: 30 }, () =>
    drawReplacements(random, inputs).intents.map((intent) => intent['to'] as string),
  );

  expect(draws.filter((names) => new Set(names).size < names.length)).toEqual([]);
  expect(draws.flat().filter((name) => !inputs.legal.test(name))).toEqual([]);
  expect(draws.flat()).toEqual(expect.arrayContaining(['__proto__', 'constructor']));
  expect(draws.some(([first, second]) => second!.startsWith(first!))).toBe(true);
});

test("a user's code gets awkward inputs only on request", async () => {
  const chaos = paxos.scenarios[0]!;
  const name = chaos.contract!.exports[0]!;
  const layers = { [name]: (Reflect.get(chaos.layers, name) as () => unknown).bind(undefined) };
  const keysWith = async (options: object): Promise<string[]> =>
    keysOf((await runScenario(chaos, 5, { ...options, repeat: false })).history);

  const awkward = await keysWith({});

  expect(awkward).not.toContain('k0');
  expect(await keysWith({ layers })).toEqual(['k0', 'k1']);
  expect(await keysWith({ layers, params: { awkwardInputs: true } })).toEqual(awkward);
});
