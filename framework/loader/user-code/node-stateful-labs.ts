/**
 * Loads the labs of a clone like the file of `--impl`, if an edit has given them module-level
 * state. Each incarnation of a node then has its own variables. Otherwise all nodes share the built
 * labs, which is faster.
 */
import { listVariables } from '../../common/module-variable.ts';
import { labVariables } from '../../common/node-clone.ts';
import { packageFile } from '../../common/node-package-file.ts';
import { UserCodeError } from '../../common/user-code-error.ts';
import type { Scenario } from '../../definitions/define/scenario.ts';
import type { UserModules } from './compile.ts';
import { compile } from './internal/node-compile.ts';
import { LABS } from './node-checkout.ts';
import { sourcesBeside } from './node-user-code.ts';
import { userCodeOf, type UserCode } from './user-code.ts';

/** The labs that a scenario runs instead of the built ones, or the warning that it cannot. */
export interface StatefulLabs {
  readonly code?: UserCode;
  readonly warnings: readonly string[];
}

/** The name of the labs in reports. */
const NAME = "this clone's labs";

/** The loaded labs, by the source of their entry. */
const loaded = new Map<string, Promise<UserCode>>();

/** @param hasOtherCode true if a known bug or the user's code replaces some of the layers */
export async function loadStatefulLabs(
  scenario: Scenario,
  hasOtherCode: boolean,
  modules: UserModules,
): Promise<StatefulLabs> {
  if (labVariables().length === 0) return { warnings: [] };
  const warning =
    `a lab appears to keep state in module-level variables: ${listVariables(labVariables())}. ` +
    'In this test, that state survives a simulated crash, so the test can pass although the lab ' +
    'loses data. Create the state in the function that starts the node.';
  if (hasOtherCode || scenario.lab === undefined || scenario.referenceOnlyReason !== undefined)
    return { warnings: [warning] };
  const layers = await layersByLab(scenario, modules);
  // The shard groups are built from the rules of the key/value server.
  const used = [...layers.keys(), ...(layers.has('shardkv') ? ['kvsrv'] : [])];
  if (!labVariables().some(({ where }) => used.includes(where.split('/')[0]!)))
    return { warnings: [] };
  const source = [...layers]
    .map(([lab, names]) => `export { ${names.join(', ')} } from './${lab}/index.ts';`)
    .join('\n');
  const bundling = loaded.getOrInsertComputed(source, () => bundleLabs(source, modules));
  try {
    return { code: await bundling, warnings: [] };
  } catch (error) {
    // A lab that imports a module of Node.js can be built, but not loaded in this way.
    if (error instanceof UserCodeError) return { warnings: [warning] };
    throw error;
  }
}

/** Returns the names of those layers of a scenario that the labs export. */
async function layersByLab(
  { layers }: Scenario,
  modules: UserModules,
): Promise<Map<string, string[]>> {
  const byLab = new Map<string, string[]>();
  for (const lab of LABS) {
    const load = modules[`faultlab/${lab}`]!;
    const exported = (await load({ code: '', folder: '' })) as Record<string, unknown>;
    const own = Object.entries(layers).filter(([name, layer]) => layer && exported[name] === layer);
    if (own.length > 0)
      byLab.set(
        lab,
        own.map(([name]) => name),
      );
  }
  return byLab;
}

async function bundleLabs(source: string, modules: UserModules): Promise<UserCode> {
  const entry = { file: packageFile('<stdin>'), source };
  // Like the built labs, this bundle gets no simulated Node.js.
  const options = { edit: undefined, isStrict: true, includesLabs: true };
  const compiled = await compile(entry, NAME, modules, options);
  return { ...userCodeOf(compiled, NAME, sourcesBeside(entry.file)), isClonesLabs: true };
}
