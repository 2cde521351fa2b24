import type { Binding } from '../app/keys.ts';
import type { RunApp } from './run-app.ts';

/** The key bindings of the run page, in addition to the common ones. */
export const RUN_KEYS: readonly Binding<RunApp>[] = [
  {
    keys: ['→', '←'],
    does: 'go to the next or previous event',
    run: (app, key) => app.stepBy(key === '→' ? 1 : -1),
  },
  {
    keys: ['n', 'p'],
    does: 'go to the next or previous event in the Story tab',
    run: (app, key) => app.stepStory(key === 'n' ? 1 : -1),
  },
  {
    keys: [']', '['],
    does: 'go to the next or previous event that explains the failure',
    run: (app, key) => app.stepMoment(key === ']' ? 1 : -1),
  },
  {
    keys: ['m'],
    does: 'dim the events that do not explain the failure',
    run: (app) => app.store.set({ isDimmed: !app.state.isDimmed }),
  },
  {
    keys: ['o'],
    does: 'show or hide your source code',
    run: (app) => app.store.set({ hasSource: !app.state.hasSource }),
  },
  { keys: ['u'], does: 'go to the cause of the selected event', run: toCause },
  { keys: ['e'], does: 'go to the first effect of the selected event', run: toEffect },
  {
    keys: ['c'],
    does: 'highlight the causal past and future of the selected event',
    run: toggleCone,
  },
  {
    keys: ['f'],
    does: 'filter messages and nodes',
    run: (app) => app.store.set({ open: app.state.open === 'filter' ? 'none' : 'filter' }),
  },
  {
    keys: ['i'],
    does: 'shorten idle time, or draw it to scale',
    run: (app) => app.toggleShort(),
  },
  { keys: ['l'], does: 'show node state over time', run: (app) => app.toggleExpanded() },
  {
    keys: ['g'],
    does: 'show graphs of messages and operations',
    run: (app) => app.store.set({ hasGraphs: !app.state.hasGraphs }),
  },
];

function toCause(app: RunApp): void {
  const { causality, data } = app.model;
  if (app.state.selected < 0) return;
  const cause = causality.causeOf(data.event[app.state.selected] as number);
  if (cause !== undefined && cause > 0) app.select(causality.recordOf[cause] ?? -1, 'Event');
}

function toEffect(app: RunApp): void {
  const { causality, data } = app.model;
  if (app.state.selected < 0) return;
  const [effect] = causality.effectsOf(data.event[app.state.selected] as number);
  if (effect !== undefined) app.select(causality.recordOf[effect] ?? -1, 'Event');
}

function toggleCone(app: RunApp): void {
  if (app.state.selected >= 0) app.store.set({ hasCone: !app.state.hasCone });
}
