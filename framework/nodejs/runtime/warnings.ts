import { perProcess } from './current.ts';

const emitted = perProcess(() => new Set<string>());

/** Emits a warning, unless this process has done so before. */
export function warnOnce(message: string): void {
  if (emitted().has(message)) return;
  emitted().add(message);
  process.emitWarning(Object.assign(new Error(message), { name: 'Warning' }));
}
