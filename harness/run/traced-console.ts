import type { Trace } from '../../sim/index.ts';
import { formatLogLine } from '../introspection.ts';

/** Every platform has a console, although the language does not define one. */
declare const console: object;

const METHODS = ['log', 'info', 'debug', 'warn', 'error'] as const;

/** While `work` runs, writes what is printed to the console into the trace instead. */
export async function withConsoleIn<T>(trace: Trace, work: () => Promise<T>): Promise<T> {
  const write = (...args: unknown[]): void => {
    const [running] = trace.length === 0 ? [] : trace.of(trace.at(trace.length - 1).event);
    const { event = 0, timeUs = 0, node, incarnation } = running ?? {};
    const text = formatLogLine(args);
    trace.record({
      event,
      cause: event,
      timeUs,
      kind: 'log',
      node,
      incarnation,
      label: 'log',
      text,
    });
  };
  const real = Object.fromEntries(
    METHODS.map((name) => [name, Reflect.get(console, name) as unknown]),
  );
  Object.assign(console, Object.fromEntries(METHODS.map((name) => [name, write])));
  try {
    return await work();
  } finally {
    Object.assign(console, real);
  }
}
