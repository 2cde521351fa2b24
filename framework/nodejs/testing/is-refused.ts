import { unsupported } from '../runtime/unsupported.ts';

/** Returns true for a function that ends the run when it is called. */
export const isRefused = (value: unknown): boolean =>
  typeof value === 'function' && String(value) === String(unsupported(''));
