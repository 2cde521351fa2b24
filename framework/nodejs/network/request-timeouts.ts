/** Follows the requests on a server's connection, for idle connections and for timeouts. */
import type { IncomingMessage, Server } from 'node:http';
import { currentProcess } from '../runtime/current.ts';
import { codedError } from '../runtime/errors.ts';
import type { Scheduled } from '../runtime/event-loop.ts';
import { socketsOf } from './server.ts';
import type { Socket } from './socket.ts';

/** Members of the host's HTTP parser. The function at index 0 is called when a message starts. */
interface Parser {
  0: () => void;
  onIncoming(request: IncomingMessage, ...rest: unknown[]): unknown;
}

/** The latest request of a connection. `request` is undefined until its head is complete. */
interface Progress {
  readonly startedMs: number;
  request?: IncomingMessage;
}

const progress = new WeakMap<Socket, Progress>();
const checks = new WeakMap<Server, Scheduled>();

/** Returns true if a connection is new, or has received only a part of a request. */
export function isReceiving(socket: Socket): boolean {
  const latest = progress.get(socket);
  return latest !== undefined && latest.request?.complete !== true;
}

/** Call this for each new connection of an HTTP server, after the host has given it a parser. */
export function followRequests(server: Server, socket: Socket & { parser?: Parser }): void {
  const { parser } = socket;
  if (!parser) return;
  const owner = currentProcess();
  const start = (): void => void progress.set(socket, { startedMs: owner.monotonicMs });
  const { onIncoming } = parser;
  start();
  parser[0] = start;
  parser.onIncoming = (request, ...rest) => {
    const latest = progress.get(socket);
    if (latest !== undefined) latest.request = request;
    return onIncoming.call(parser, request, ...rest);
  };
  if (!checks.has(server)) scheduleCheck(server);
}

/** Enforces `headersTimeout` and `requestTimeout` periodically while the server has connections. */
function scheduleCheck(server: Server): void {
  const owner = currentProcess();
  const { connectionsCheckingInterval } = server as unknown as Record<string, number>;
  const check = (): void => {
    checks.delete(server);
    if (owner.hasEnded || !server.listening || socketsOf(server).size === 0) return;
    scheduleCheck(server);
    for (const socket of socketsOf(server)) {
      if (!isReceiving(socket) || !Reflect.get(socket, 'parser')) continue;
      const { startedMs, request } = progress.get(socket)!;
      const limitMs = (!request && server.headersTimeout) || server.requestTimeout || Infinity;
      if (owner.monotonicMs - startedMs <= limitMs) continue;
      progress.delete(socket);
      // The host's listener replies with status 408, or emits `clientError`.
      socket.emit('error', codedError('ERR_HTTP_REQUEST_TIMEOUT', 'Request timeout'));
    }
  };
  checks.set(server, owner.loop.schedule(connectionsCheckingInterval || 30_000, check));
}
