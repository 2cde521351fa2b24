import type { Env } from '../../../sim/index.ts';
import { fleet } from '../../definitions/define/fleet.ts';
import type { Tester } from '../../definitions/define/tester.ts';

/**
 * Adds closed-loop clients, which send their next request as soon as they get a reply.
 * @param connect returns a client's function to send one request; that function must call
 *   `answered` once per request
 * @returns a function that measures the replies per second over `answers` replies, after `warmUp`
 *   replies
 */
export function addClosedLoop(
  t: Pick<Tester<unknown, unknown>, 'addNodes' | 'sleep' | 'world'>,
  clients: number,
  connect: (env: Env) => (answered: () => void) => void,
): (warmUp: number, answers: number) => Promise<number> {
  const atMs: number[] = [];
  const program = (env: Env): void => {
    const ask = connect(env);
    const answered = (): void => {
      atMs.push(t.world.now());
      ask(answered);
    };
    ask(answered);
  };
  t.addNodes(fleet('c', clients), program, { isSynchronous: true });
  return async (warmUp, answers) => {
    while (atMs.length < warmUp + answers) await t.sleep(1000);
    return (1000 * answers) / (atMs[warmUp + answers - 1]! - atMs[warmUp - 1]!);
  };
}
