import { definePack, type Pack } from '../../harness/index.ts';
import { compare } from './compare.ts';

export const transactions: Pack = definePack({
  name: 'transactions',
  file: 'systems/transactions/system.ts',
  title: 'Transaction systems, compared',
  scenarios: [compare],
});
