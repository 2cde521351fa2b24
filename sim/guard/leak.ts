import { LeakError } from '../kernel/failure.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { formatUs } from '../kernel/time.ts';

/** Fails the run because the running code has used a global of the host, and returns the error. */
export function failWithLeak(kernel: Kernel, globalName: string, alternative: string): Error {
  const { current, now } = kernel;
  const who = current === undefined ? 'the scenario' : `node ${current.id}#${current.incarnation}`;
  // The clock and the random numbers of `env` would differ from replica to replica.
  const advice =
    kernel.isInStateMachine && /^env\.(now|random)/.test(alternative)
      ? `all replicas of a state machine must see the same value, so let the server use ` +
        `${alternative} and put the value into the log with the request`
      : `use ${alternative} instead`;
  const error = new LeakError(
    `${who} used ${globalName} at ${formatUs(now)}, which differs from run to run; ${advice}`,
    globalName,
  );
  kernel.fail('crash', 'leak', error);
  return error;
}
