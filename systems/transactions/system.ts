import { asCourseScenario, definePack, type Pack } from '../../framework/authoring/index.ts';
import { compare } from './compare.ts';

export const transactions: Pack = definePack({
  name: 'transactions',
  file: 'systems/transactions/system.ts',
  isBuiltIn: true,
  title: 'Transaction systems, compared',
  topic: 'Transactions',
  summary:
    'One bank workload runs on five transaction systems, to show what each design costs in ' +
    'latency, aborts and messages.',
  scenarios: [asCourseScenario(compare)],
  mainScenario: compare.name,
});
