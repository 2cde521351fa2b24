/** Simulates the signals of Linux, as a Node.js process sees them. */
import { currentProcess } from '../runtime/current.ts';
import { codedError, socketError } from '../runtime/errors.ts';
import type { SimulatedProcess } from '../runtime/simulated-process.ts';
import { rejectUse } from '../runtime/unsupported.ts';

/** The signals in the order of their numbers, which start at 1. */
const SIGNALS = (
  'HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP ' +
  'TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS'
)
  .split(' ')
  .map((name) => `SIG${name}`);
/** The signals that do not end Node.js, even without a handler. */
const IGNORED = /^SIG(USR1|PIPE|CHLD|CONT|URG|XFSZ|WINCH)$/;
const STOPPING = /^SIG(STOP|TSTP|TTIN|TTOU)$/;

function hasHandler({ events }: SimulatedProcess, signal: string): boolean {
  return signal !== 'SIGKILL' && events.listenerCount(signal) > 0;
}

function takeDefaultAction(owner: SimulatedProcess, signal: string): void {
  if (IGNORED.test(signal)) return;
  owner.events.removeAllListeners('exit');
  owner.exitNow(128 + 1 + SIGNALS.indexOf(signal));
}

/** Calls the handlers of a signal in a later event. Without handlers, the process may end. */
export function deliverSignal(owner: SimulatedProcess, signal: string): void {
  owner.loop.operation(() => {
    if (hasHandler(owner, signal)) owner.events.emit(signal, signal, 1 + SIGNALS.indexOf(signal));
    else takeDefaultAction(owner, signal);
  });
}

/** Implements `process.kill`. A fatal signal to the process itself acts before the call returns. */
export function kill(pid: number | string, signal: string | number = 'SIGTERM'): true {
  const owner = currentProcess();
  // Signal 0 asks whether a process exists. The only other process on a machine is the parent.
  if (signal === 0) {
    if (Number(pid) > 1 && Number(pid) !== owner.pid) throw socketError('ESRCH', 'kill');
    return true;
  }
  if (Number(pid) !== owner.pid) rejectUse('process.kill for another process');
  const name = nameOf(signal);
  if (hasHandler(owner, name)) deliverSignal(owner, name);
  else if (STOPPING.test(name)) rejectUse(`stopping a process with ${name}`);
  else takeDefaultAction(owner, name);
  return true;
}

function nameOf(signal: string | number): string {
  const name = SIGNALS.find((one, i) => signal === one || signal === i + 1);
  if (name !== undefined) return name;
  if (typeof signal === 'number') throw socketError('EINVAL', 'kill');
  throw codedError('ERR_UNKNOWN_SIGNAL', `Unknown signal: ${signal}`, TypeError);
}

/** Implements `process.abort`. */
export function abort(): void {
  const owner = currentProcess();
  takeDefaultAction(owner, 'SIGABRT');
}
