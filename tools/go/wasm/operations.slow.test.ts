/** Checks a user's invariants on a solution in Go. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import { loaders, packs, userModules } from '../../../scenarios/node-catalogue.ts';
import { Fixture } from '../../../framework/loader/load/node-fixture.ts';
import { Registry } from '../../../framework/pack/registry.ts';
import { hasGo, unlockedServer } from '../testing/node-solutions.ts';
import { temporaryFolder } from '../testing/node-temporary.ts';

function openWith(source: string): Promise<Fixture> {
  const file = path.join(temporaryFolder(), 'invariants.ts');
  writeFileSync(file, source);
  const spec = { scenario: 'kv/in-memory', impl: unlockedServer, invariants: [file] };
  return Fixture.open(new Registry(packs), { ...spec, overrides: {} }, userModules, loaders);
}

describe.skipIf(!hasGo)('for a solution in Go', () => {
  test('an invariant of operations reads the fields of the requests', async () => {
    const fixture = await openWith(`import { operationInvariant } from 'faultlab';
      export const shown = operationInvariant('shown', ({ operation: { input, requests } }) => {
        const { method, args, reply } = requests.at(-1);
        if (method !== 'put' || reply?.err !== 'OK') return true;
        return \`the keys are \${args.key} and \${input.key}\`;
      });`);
    const { result } = await fixture.run({ from: { seed: '1' }, isTraced: false });
    expect(result.reason).toMatch(/^the keys are (\w+) and \1;/);
  });

  test('an invariant of state is refused', async () => {
    const opening = openWith(`import { kvInvariant } from 'faultlab/kvsrv';
      export const small = kvInvariant('small', () => true);`);
    await expect(opening).rejects.toThrow(/"small" reads the state .* operationInvariant/);
  });

  test('an invariant of state in a scenario file is refused', async () => {
    const scenario = path.join(temporaryFolder(), 'scenario.ts');
    writeFileSync(
      scenario,
      `import { defineScenario } from 'faultlab';
      import { kvInvariant } from 'faultlab/kvsrv';
      const labInvariants = [kvInvariant('small', () => true)];
      export default defineScenario({ name: 'own', description: 'x', labInvariants, setup() {} });`,
    );
    const spec = { scenario, impl: unlockedServer, overrides: {} };
    const opening = Fixture.open(new Registry(packs), spec, userModules, loaders);
    await expect(opening).rejects.toThrow(/"small" reads the state .* operationInvariant/);
  });
});
