/**
 * Logs how worker threads built their bundles. If a worker is killed, its source maps are lost,
 * and the main thread needs this log to build them again. The log is in shared memory, because a
 * program is loaded in the middle of an event, which may never return.
 */
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import type { BundleOptions } from './bundle.ts';

interface LoggedBundle {
  /** The bundle's name in stack traces. */
  readonly filename: string;
  readonly entry: string;
  readonly options: BundleOptions;
}

interface SharedLog {
  /** The only element is the number of bytes that writers have reserved. */
  readonly used: Int32Array;
  /** One line of JSON per bundle. */
  readonly bytes: Uint8Array;
}

const KEY = 'faultlab bundle log';

/** Enough for several thousand bundles. Further bundles are not logged. */
const MAX_BYTES = 2 ** 20;

const sharedLog = (): SharedLog | undefined => getEnvironmentData(KEY) as SharedLog | undefined;

/** Enables the log for all workers that this thread starts from now on. */
export function startBundleLog(): void {
  if (sharedLog() !== undefined) return;
  setEnvironmentData(KEY, {
    used: new Int32Array(new SharedArrayBuffer(4)),
    bytes: new Uint8Array(new SharedArrayBuffer(MAX_BYTES)),
  } satisfies SharedLog);
}

/** Appends a bundle to the log, if the log is enabled. */
export function logBundle(bundle: LoggedBundle): void {
  const log = sharedLog();
  if (log === undefined) return;
  const line = Buffer.from(`\n${JSON.stringify(bundle)}`);
  const offset = Atomics.add(log.used, 0, line.length);
  if (offset + line.length <= MAX_BYTES) log.bytes.set(line, offset);
}

/** Returns the latest bundle that was logged under a name. */
export function loggedBundle(filename: string): LoggedBundle | undefined {
  const lines = Buffer.from(sharedLog()?.bytes ?? [])
    .toString()
    .split(/[\n\0]+/);
  for (const line of lines.filter((one) => one.includes(filename)).toReversed()) {
    try {
      return JSON.parse(line) as LoggedBundle;
    } catch {
      // Another worker is still writing this line.
    }
  }
  return undefined;
}
