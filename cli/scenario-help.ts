/** The part of `run NAME --help` and `sweep NAME --help` that describes the named scenario. */
import { describeParams } from '../framework/harness/define/params.ts';
import { Registry } from '../framework/harness/pack/registry.ts';
import type { Scenario } from '../framework/harness/define/scenario.ts';
import { plannedTopology } from '../framework/harness/experiment/scenario-nodes.ts';
import { parseExperiment } from '../framework/harness/experiment/settings.ts';
import { targetChoices } from '../framework/harness/experiment/targets.ts';
import { isUsage } from '../framework/harness/judge/usage-error.ts';
import { makePlan } from '../framework/harness/run/make-plan.ts';
import { textWidth } from '../framework/report/text/node-width.ts';
import { wrap } from '../framework/report/text/words.ts';
import { packs } from '../scenarios/loaded-packs.ts';

/** The parameters that `--time` and `--rate` set in an experiment. */
const LOAD: ReadonlySet<string> = new Set(['warmUpMs', 'chaosMs', 'thinkMs', 'operations']);

/** Lists the parameters and roles of a built-in lab, system or scenario. Empty for other names. */
export function scenarioHelp(name: string): string {
  const scenario = scenarioNamed(name);
  if (scenario === undefined) return '';
  const plan =
    scenario.experiment && makePlan(scenario, '1', { experiment: parseExperiment({ loss: 0 }) });
  const params = describeParams(scenario).map(({ name: key, text }) => {
    const [usual, ...description] = text.split('  ');
    const own = JSON.stringify(plan?.params[key]) ?? usual;
    const note = LOAD.has(key)
      ? 'an experiment uses --time and --rate'
      : `in an experiment: ${own}`;
    const hasNote = plan !== undefined && (LOAD.has(key) || own !== usual);
    return [`  ${key}=${usual}  `, description.join('  ') + (hasNote ? ` (${note})` : '')] as const;
  });
  const indent = ' '.repeat(Math.min(30, Math.max(0, ...params.map(([head]) => head.length))));
  const lines = params.map(([head, text]) =>
    (head.padEnd(indent.length) + wrap(text, indent, textWidth()).join('\n').trimStart()).trimEnd(),
  );
  const targets = plan && wrap(targetChoices(plannedTopology(scenario, plan)), '  ', textWidth());
  return [
    `\nParameters of ${name} for --set and --vary, with their defaults:`,
    ...(lines.length > 0 ? lines : ['  none']),
    ...(targets
      ? ['\nNodes and roles for --crash, --partition, --loss and --latency:', ...targets]
      : []),
  ].join('\n');
}

function scenarioNamed(name: string): Scenario | undefined {
  try {
    return new Registry(packs).scenario(name);
  } catch (error) {
    if (isUsage(error)) return undefined;
    throw error;
  }
}
