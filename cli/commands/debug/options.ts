import { durationUs } from '../../../framework/harness/experiment/amounts.ts';
import type { SubjectOptions } from '../../options/subject.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';

/** The options of `replay` that `--debug` reads. */
export interface DebugOptions extends SubjectOptions {
  readonly debug?: boolean;
  readonly stopAt?: string;
  readonly event?: string;
  readonly server?: string;
  readonly listen?: string;
}

/** Where the user wants to stop. With no time and no event, it is the run's failure. */
export interface StopRequest {
  readonly timeUs?: number | undefined;
  readonly event?: number | undefined;
  readonly server?: string | undefined;
  /** True if the user asked for the failure, so that a run without one is an error. */
  readonly needsFailure: boolean;
}

/** The port on which VS Code and Chrome look for Node.js by default. */
export const DEFAULT_PORT = 9229;

/** The values of `--stop-at` for the failure. The second is its name in `test --debug`. */
const FAILURE = ['failure', 'wrong-step'];

/** The options of `replay` that select or export the trace, which `--debug` does not print. */
const INCOMPATIBLE = [
  ...['from', 'until', 'node', 'topic', 'why', 'state', 'all', 'lines'],
  ...['step', 'metrics', 'perfetto', 'shiviz', 'json', 'field', 'function', 'grep'],
];

/** @throws UsageError that names the invalid option */
export function parseStopRequest(options: DebugOptions): StopRequest {
  const { debug, stopAt, event, server } = options;
  if (debug !== true) throw new UsageError('--stop-at, --server and --listen need --debug');
  const conflict = INCOMPATIBLE.find((name) => name in options);
  if (conflict !== undefined) {
    throw new UsageError(
      `--${conflict} cannot be combined with --debug. Choose where to stop with --stop-at, ` +
        '--event or --server.',
    );
  }
  if (event !== undefined) {
    if ((stopAt ?? server) !== undefined) {
      throw new UsageError('--event cannot be combined with --stop-at or --server');
    }
    if (/^[1-9]\d*$/.test(event)) return { event: Number(event), needsFailure: false };
    throw new UsageError(`--event: expected the number of one event, not "${event}"`);
  }
  if (stopAt === undefined || FAILURE.includes(stopAt)) {
    return { server, needsFailure: stopAt !== undefined };
  }
  const timeUs = stopAt === '0' ? 0 : durationUs(stopAt);
  if (timeUs !== undefined) return { timeUs, server, needsFailure: false };
  throw new UsageError(`--stop-at: expected a time such as 4.2s, or "failure", not "${stopAt}"`);
}

/** @throws UsageError if `--listen` is not a port */
export function parsePort({ listen }: DebugOptions): number {
  if (listen === undefined) return DEFAULT_PORT;
  if (/^\d+$/.test(listen) && Number(listen) < 2 ** 16) return Number(listen);
  throw new UsageError(`--listen: expected a port such as ${DEFAULT_PORT}, not "${listen}"`);
}
