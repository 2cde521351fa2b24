import { UserCodeError } from '../../framework/common/user-code-error.ts';
import { HANG_MS } from '../../framework/loader/workers/node-limits.ts';
import { formatUs, type Monitor } from '../../sim/index.ts';

/** The CPU time limit of one run, in ms. The main thread has validated the variable. */
const MAX_RUN_MS = 2 * (Number(process.env['FAULTLAB_HANG_MS']) || HANG_MS);

/** Reading the CPU time takes longer than a typical event, so most events skip it. */
const EVENTS_PER_CHECK = 16;

// Keep the real function, because the host's clocks are off limits during a run.
const cpuUsage = process.cpuUsage.bind(process);

/**
 * Returns a monitor for one run, which ends the run with a UserCodeError if it takes too much CPU
 * time. The hang limit does not cover a run whose events all return, such as one in which clients
 * retry forever. Such a run can take many minutes to reach its limit of virtual time.
 */
export function withRunLimit(monitor: Monitor): Monitor {
  const start = cpuUsage();
  let events = 0;
  return (owner, timeUs, event) => {
    monitor(owner, timeUs, event);
    if (++events % EVENTS_PER_CHECK !== 0) return;
    const { user, system } = cpuUsage(start);
    if ((user + system) / 1000 < MAX_RUN_MS) return;
    throw new UserCodeError(
      `the run was stopped after ${MAX_RUN_MS} ms of CPU time, at event ${event} and ` +
        `${formatUs(timeUs)} of virtual time. Look for work that repeats forever, such as ` +
        'retries of a request that always fails. The limit is twice FAULTLAB_HANG_MS.',
    );
  };
}
