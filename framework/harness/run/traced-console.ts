import type { Trace, TraceRecord } from '../../../sim/index.ts';
import { nodeLogLine } from '../../common/introspection.ts';
import { valueText } from '../../common/value-text.ts';

/** Every platform has a console, although the language does not define one. */
declare const console: object;

const METHODS = ['log', 'info', 'debug', 'warn', 'error'] as const;

/** A browser abbreviates a printed value that is longer than this. */
const VALUE_ROOM = 2000;

function argumentText(value: unknown): string {
  return typeof value === 'string' ? value : valueText(value, VALUE_ROOM);
}

/** Formats the arguments of `console.log` in one line. */
export function consoleText(args: readonly unknown[]): string {
  return nodeLogLine(args) ?? args.map(argumentText).join(' ');
}

/** While `work` runs, writes what is printed to the console into the trace instead. */
export async function withConsoleIn<T>(trace: Trace, work: () => Promise<T>): Promise<T> {
  /** The first record of the current event. It is cached, because a loop can print many lines. */
  let running: TraceRecord | undefined;
  const write = (...args: unknown[]): void => {
    if (trace.level === 'off') return;
    const last = trace.length === 0 ? undefined : trace.at(trace.length - 1).event;
    if (last !== running?.event) running = last === undefined ? undefined : trace.of(last)[0];
    const { event = 0, timeUs = 0, node, incarnation } = running ?? {};
    const text = consoleText(args);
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
