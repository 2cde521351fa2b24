import type { Binding } from '../app/keys.ts';
import type { HistoryApp } from './history-app.ts';

/** The keyboard shortcuts of a history page, in addition to those of all pages. */
export const HISTORY_KEYS: readonly Binding<HistoryApp>[] = [
  {
    keys: ['n', 'p', '→', '←'],
    does: 'go to the next or previous step of the linearization',
    run: (app, key) => app.stepBy(key === 'n' || key === '→' ? 1 : -1),
  },
  {
    keys: ['PgDn', 'PgUp'],
    does: 'go ten steps forward or back in the linearization',
    run: (app, key) => app.stepBy(key === 'PgDn' ? 10 : -10),
  },
  {
    keys: ['Home', 'End'],
    does: 'go to the start or the end',
    run: (app, key) => app.goTo(key === 'Home' ? 0 : Infinity),
  },
  {
    keys: ['o'],
    does: 'next partial linearization',
    run: (app) => {
      const { order, part } = app.state;
      app.showOrder((order + 1) % Math.max(1, app.data.ordersOf(part).length));
    },
  },
  {
    keys: [']', '['],
    does: 'select the next or previous key of the history',
    run: (app, key) => app.stepPart(key === ']' ? 1 : -1),
  },
  {
    keys: ['k'],
    does: 'show the operations of only the selected key, or of all keys',
    run: (app) => {
      const { isOnly } = app.state;
      app.store.set({ isOnly: !isOnly && app.data.keys.length > 1, scroll: 0 });
    },
  },
  {
    keys: ['t'],
    does: 'space calls and returns equally, or by their times',
    run: (app) => app.setAxis(app.state.axis === 'time' ? 'rank' : 'time'),
  },
];
