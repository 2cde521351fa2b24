import type { View } from '../../framework/pack/view.ts';
import { mapReduceClusters } from './cluster-view.ts';
import { mapReduceWords } from './message-labels.ts';

/** The viewer's panels for a job. */
export const mapReduceViews: readonly View[] = [
  { kind: 'timeline', title: 'Workers' },
  {
    kind: 'fields',
    title: 'Coordinator',
    fields: [
      { name: 'maps', title: 'maps done' },
      { name: 'reduces', title: 'reduces done' },
    ],
  },
  {
    kind: 'table',
    name: 'tasks',
    title: 'Tasks',
    key: 'task',
    columns: [{ name: 'state' }, { name: 'worker' }, { name: 'attempts' }],
  },
  mapReduceWords,
  ...mapReduceClusters,
];
