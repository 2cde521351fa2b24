import type { Raft } from '../../../raft/index.ts';
import { LaterReply } from '../../../sim/index.ts';
import type { GoProcess } from './go-process.ts';
import { wireName } from './wire-names.ts';

/**
 * Returns RPC handlers that forward requests to a Go program.
 * @param service a prefix such as `Raft.`, to select the methods of one service
 */
export function handlersOf(process: GoProcess, service: string = ''): Raft['handlers'] {
  const methods = process.methods.filter((method) => method.startsWith(service));
  const handlers = methods.map((method) => [
    wireName(method),
    (args: unknown): unknown => {
      let reply: unknown;
      let later: LaterReply | undefined;
      process.request(method, args, (answer) => {
        reply = answer;
        later?.answer(answer);
      });
      return reply ?? (later = new LaterReply());
    },
  ]);
  return Object.fromEntries(handlers) as Raft['handlers'];
}
