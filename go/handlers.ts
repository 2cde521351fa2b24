import type { Raft } from '../raft/index.ts';
import { LaterReply } from '../sim/index.ts';
import { wireName, type Life } from './life.ts';

/**
 * The remote methods of a program.
 * @param service those of this one alone
 */
export function handlersOf(life: Life, service: string = ''): Raft['handlers'] {
  const methods = life.methods.filter((method) => method.startsWith(service));
  const handlers = methods.map((method) => [
    wireName(method),
    (args: unknown): unknown => {
      let reply: unknown;
      let later: LaterReply | undefined;
      life.request(method, args, (answer) => {
        reply = answer;
        later?.answer(answer);
      });
      return reply ?? (later = new LaterReply());
    },
  ]);
  return Object.fromEntries(handlers) as Raft['handlers'];
}
