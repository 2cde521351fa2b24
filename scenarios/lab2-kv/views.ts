import type { View } from '../../framework/pack/view.ts';

/** The viewer's table of a store's keys. */
export const keysView: View = {
  kind: 'table',
  name: 'keys',
  title: 'Keys',
  key: 'key',
  columns: [{ name: 'version' }, { name: 'value' }],
};
