import type { Raft } from '../raft/index.ts';
import { LaterReply } from '../sim/index.ts';
import { wireName, type Life } from './life.ts';

/**
 * Returns RPC handlers that forward requests to a Go program.
 * @param service a prefix such as `Raft.`, to select the methods of one service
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
