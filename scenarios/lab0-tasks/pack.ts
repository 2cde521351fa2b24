import { definePack } from '../../framework/pack/define-pack.ts';
import type { Pack } from '../../framework/pack/pack.ts';
import { withRules } from '../handout-rules.ts';
import { atLeastOnce, atMostOnce, timeouts } from './messages.ts';
import { asking, crawler, votes } from './parallel-calls.ts';
import { boxOffice, counter, workQueue } from './shared-state.ts';

const steps = [
  ...[asking, boxOffice, counter, workQueue, crawler, votes],
  ...[timeouts, atLeastOnce, atMostOnce],
].map((step, i) => {
  const part = `0${'ABCDEFGHI'[i]}`;
  const anchor = `${part} ${step.title}`.toLowerCase().replaceAll(' ', '-');
  return { ...step, part, handout: `handouts/lab0-tasks.md#${anchor}` };
});

/** Lab 0: tasks and RPC. The course has no tests for it. */
export const lab0: Pack = definePack({
  name: 'lab0-tasks',
  file: 'scenarios/lab0-tasks/pack.ts',
  title: 'Tasks and RPC',
  topic: 'The labs',
  summary: 'Nine small steps lead from concurrent tasks to calls that happen at most once.',
  lab: 0,
  components: [
    {
      name: 'tasks',
      layers: steps.flatMap(({ scenario }) => Object.keys(scenario.layers)),
      builders: [],
    },
  ],
  labParts: steps.map(({ part, title, handout }) => ({ name: part, title, handout })),
  scenarios: steps.flatMap(({ scenario, part, handout, rules }) => {
    const numbered = Object.fromEntries(rules.map((check, i) => [i + 1, [check]]));
    return withRules([scenario], [{ name: `lab ${part}`, part, handout, rules: numbered }]);
  }),
  gradedTests: steps.map(({ scenario, part }) => [scenario.name, part, 3, 'none']),
  contracts: {
    makeBoxOffice: ['sell'],
    makeStoredCounter: ['add'],
    makeWorkQueue: ['put', 'take'],
    makeTimedCaller: ['call'],
    makeRetryingCaller: ['call'],
  },
  hints: steps.flatMap(({ scenario, part, rules, question }) =>
    rules.map((check) => ({
      checks: [check],
      scenarios: [scenario.name],
      guarantee: `${check}.`,
      source: `the handout of lab ${part}`,
      tests: [],
      questions: [question],
    })),
  ),
});
