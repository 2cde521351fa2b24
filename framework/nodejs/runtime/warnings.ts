import { perProcess } from './current.ts';

const emitted = perProcess(() => new Set<string>());

/** Emits a warning, unless this process has done so before. A `code` makes it a deprecation. */
export function warnOnce(message: string, code?: string): void {
  if (emitted().has(message)) return;
  emitted().add(message);
  const fields = code === undefined ? { name: 'Warning' } : { name: 'DeprecationWarning', code };
  process.emitWarning(Object.assign(new Error(message), fields));
}
