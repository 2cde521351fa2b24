import type { Bug } from '../../../framework/pack/define-pack.ts';
import type { Edit } from '../../../framework/definitions/define/known-bug.ts';

/**
 * Defines a bug as a text replacement in `examples/kvraft-async.ts`, a second solution to lab 4.
 * The clerk also loses its timeout, which would otherwise let it avoid a server that is stuck.
 */
function edited(find: string, replace: string): { readonly edit: Edit } {
  const further = [{ find: ', { timeoutMs: RPC_TIMEOUT_MS }', replace: '' }];
  return { edit: { file: 'examples/kvraft-async.ts', find, replace, further } };
}

const SCENARIOS = ['kvraft/chaos-3'];

/**
 * Known bugs in the use of a mutex. Each is a source edit to `examples/kvraft-async.ts`, because
 * that solution has concurrent tasks that share a mutex.
 */
export const edits: readonly Bug[] = [
  {
    id: 'K5',
    title: 'The mutex stays locked when leadership is lost',
    seam: 'contract',
    guarantee: 'a deposed server continues to serve',
    class: 'liveness',
    lesson:
      'One rarely taken return path does not unlock the mutex. Nothing fails until a leader ' +
      'is deposed with requests in flight. After that, the server never again applies an ' +
      'entry or replies to a request.',
    scenarios: SCENARIOS,
    ...edited(
      '      // The server lost its leadership while the request ' +
        'was pending.\n      this.mu.unlock();\n',
      '',
    ),
  },
  {
    id: 'K8',
    title: 'The lock is released between starting a command and registering for its result',
    seam: 'contract',
    guarantee: 'every applied request gets a reply',
    class: 'liveness',
    lesson:
      'Starting a command and registering for its result must be atomic. If the lock is ' +
      'released in between, the command can be applied first. Its result is then dropped, and ' +
      'the handler waits forever.',
    scenarios: SCENARIOS,
    ...edited(
      '    // committed commands could apply this one first, and this task would never wake.\n',
      '    this.mu.unlock();\n' +
        '    await this.env.sleep(this.env.random.between(0, 3));\n' +
        '    await this.mu.lock();\n',
    ),
  },
  {
    id: 'K9',
    title: 'The service lock is held while waiting for the applier',
    seam: 'contract',
    guarantee: 'the service always makes progress',
    class: 'liveness',
    lesson:
      'Holding a lock while waiting for a task that needs the lock is a deadlock. In Go, the ' +
      'cycle often has four parts and appears only under load: the service lock, the apply ' +
      "channel, Raft's lock and Start. A condition variable releases its lock while waiting, " +
      'but a sleep loop does not.',
    scenarios: SCENARIOS,
    ...edited('await operation.ended.wait();', 'await this.env.sleep(1);'),
  },
];
