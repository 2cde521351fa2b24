/** Opens the built-in scenarios and their known bugs for tests. */
import type { JsonObject } from '../../framework/definitions/define/plan.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { Fixture } from '../../framework/loader/load/node-fixture.ts';
import { packs } from '../catalogue.ts';
import { userModules } from '../node-catalogue.ts';

export const registry: Registry = new Registry(packs);

export const open = (scenario: string, bug?: string, params: JsonObject = {}): Promise<Fixture> =>
  Fixture.open(registry, { scenario, bug, overrides: { params } }, userModules);
