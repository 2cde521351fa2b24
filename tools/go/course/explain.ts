/** Describes a run that did not pass, for the student. */
import { describeFrame, type Frame } from './stacks.ts';
import { AWAITED, STUCK_MS, type BlockedGoroutines, type TestOutcome } from './test-output.ts';

const MAX_FRAMES = 4;
const MAX_BLOCKED_GROUPS = 5;
const MAX_HOLDERS = 3;
const MAX_SERVERS = 5;
const MAX_REASON_LENGTH = 300;

/** See `faultlabBusySpins` in library/runtime/hooks.go. */
const BUSY = 'over 50,000 iterations without a sleep.';

/** Matches the packages through which every RPC passes. Their calls say nothing about a failure. */
const PLUMBING = /^(labrpc|tester1)\//;

/** Plain descriptions of the states that Go prints for blocked goroutines. */
const WAITS: Readonly<Record<string, string>> = {
  'chan send': 'sending on a channel',
  'chan receive': 'receiving from a channel',
  select: 'in a select',
  sleep: 'sleeping',
  RPC: 'waiting for an RPC',
  'sync.Cond.Wait': 'waiting on a condition variable',
  'sync.Mutex.Lock': 'waiting for a lock',
  'sync.RWMutex.Lock': 'waiting for a lock',
  'sync.RWMutex.RLock': 'waiting for a read lock',
};

/** Returns why a test did not pass, truncated because the tester may print whole values or logs. */
export function shortReason({ reason = '' }: TestOutcome): string {
  return reason.length > MAX_REASON_LENGTH ? `${reason.slice(0, MAX_REASON_LENGTH)} ...` : reason;
}

/** Returns the lines that show where a test failed, and which lock or loop is in its way. */
export function explainOutcome(outcome: TestOutcome): string[] {
  const { stack, busyLoop } = outcome;
  const outer = stack.filter(({ file }) => !PLUMBING.test(file));
  return [
    ...(outer.length > 0 ? outer : stack)
      .slice(0, MAX_FRAMES)
      .map((frame) => `at ${describeFrame(frame)}`),
    ...(outcome.workerPanic === undefined ? [] : [outcome.workerPanic]),
    ...describeHolders(outcome),
    ...(busyLoop === undefined ? [] : [`Busy loop at ${describeFrame(busyLoop)}: ${BUSY}`]),
  ];
}

/**
 * Returns true for a background goroutine, such as an applier, that waits for work in its main
 * function. It may also have missed a signal. RPC handlers and constructors have exported names.
 */
function mayBeIdle({ reason, stack }: BlockedGoroutines): boolean {
  const name = stack.length === 1 ? stack[0]!.function : '';
  const isBackground = /(^|\.)[a-z]\w*$/.test(name) && !AWAITED.test(name);
  return isBackground && ['chan receive', 'select', 'sync.Cond.Wait'].includes(reason);
}

/** Lists where goroutines are blocked, and then where others wait for work. */
export function describeBlocked(all: readonly BlockedGoroutines[]): string[] {
  const blocked = all.filter((group) => !mayBeIdle(group));
  const omitted = blocked.length - MAX_BLOCKED_GROUPS;
  const idle = all
    .filter(mayBeIdle)
    .slice(0, Math.max(0, -omitted))
    .map(({ stack, servers }) => describeCalls(stack) + describeServers(servers));
  return [
    ...(blocked.length > 0 ? ['Goroutines blocked in your code:'] : []),
    ...blocked.slice(0, MAX_BLOCKED_GROUPS).map((group) => `  ${describeGroup(group)}`),
    ...(omitted > 0
      ? [`  and more goroutines at ${omitted} other ${omitted === 1 ? 'line' : 'lines'}`]
      : []),
    ...(idle.length > 0 ? [`Waiting, but possibly just idle: ${idle.join('; ')}`] : []),
  ];
}

/** Returns the stacks at which the locks were taken that stuck goroutines wait for. */
export function stuckHolders({ blocked, stop }: TestOutcome): (readonly Frame[])[] {
  // If no goroutine can run, even the shortest wait lasts forever.
  const minMs = stop === 'deadlock' ? 0 : STUCK_MS;
  return blocked.flatMap(({ holder = [], waitedMs }) =>
    holder.length === 0 || waitedMs < minMs ? [] : [holder],
  );
}

function describeHolders(outcome: TestOutcome): string[] {
  const lines = stuckHolders(outcome).map(
    (holder) => `A lock has not been released. It was taken at ${describeCalls(holder)}`,
  );
  return [...new Set(lines)].slice(0, MAX_HOLDERS);
}

function describeCalls(stack: readonly Frame[]): string {
  return stack.slice(0, 2).map(describeFrame).join(', called from ');
}

function describeGroup({ count, servers, reason, waitedMs, stack }: BlockedGoroutines): string {
  const bound = count > 1 ? 'up to ' : '';
  const where = describeServers(servers);
  const duration = waitedMs < 1000 ? '' : ` for ${bound}${Math.round(waitedMs / 1000)} s`;
  const calls = describeCalls(stack);
  return `${count}${where} ${WAITS[reason] ?? `in ${reason}`}${duration} at ${calls}`;
}

function describeServers(servers: readonly string[] | undefined): string {
  if (servers === undefined) return '';
  return ` on ${servers.length > MAX_SERVERS ? `${servers.length} servers` : servers.join(', ')}`;
}
