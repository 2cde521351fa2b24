/** The entry point of a thread that helps with a search; see node-search-threads.ts. */
import { workerData } from 'node:worker_threads';
import { adoptBundles } from '../../../framework/nodejs/load/compiled-bundle.ts';
import { loadImplementation, loadScenario } from '../code/node-loader.ts';
import { isAbandoned } from '../run/node-repeat.ts';
import { Search } from './node-search.ts';
import type { HelperData, PartReport } from './node-search-threads.ts';

const { scenarioFile, scenarioName, implementationFile, options, ...shared } =
  workerData as HelperData;

adoptBundles(shared.bundles);
const scenario = await loadScenario(scenarioFile, scenarioName);
const implementation =
  implementationFile === undefined
    ? undefined
    : await loadImplementation(implementationFile, scenario);
const warnings: string[] = [];
const search = new Search(scenario, { ...options, implementation }, (text) => warnings.push(text));

const { value: first } = await search.trials(0).next();
if (first?.result.digest !== shared.digest) {
  throw new Error(
    'its first run differs from that of the test. The files or the environment variables may ' +
      'have changed since the scenario was loaded.',
  );
}

for (let hasAbandoned = false; !hasAbandoned;) {
  const part = Atomics.add(shared.unclaimed, 0, 1);
  const all = await search.allTrials(part).catch(() => undefined);
  const trials = all?.every(({ failed }) => failed === undefined) === true ? all : undefined;
  shared.port.postMessage({ part, trials, warnings: warnings.splice(0) } satisfies PartReport);
  hasAbandoned = all?.some(({ result }) => isAbandoned(result)) === true;
}
