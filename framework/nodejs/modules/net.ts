/** Simulates `node:net` over the simulated network. */
import host from 'node:net';
import { isServer, Server } from '../network/server.ts';
import { parseEndpoint } from '../network/endpoint.ts';
import { Socket } from '../network/socket.ts';
import { callable } from '../runtime/callbacks.ts';
import { perProcess } from '../runtime/current.ts';
import { validInteger } from '../runtime/errors.ts';
import { simulateModule } from '../runtime/unsupported.ts';

export function connect(...args: unknown[]): Socket {
  const [options] = parseEndpoint(args);
  return new Socket(options).connect(...args);
}

// `http.Server` inherits from the host's class, but must still be an instance of `net.Server`.
Object.defineProperty(Server, Symbol.hasInstance, {
  value(this: { prototype: object }, value: object): boolean {
    const isBase = this.prototype === Server.prototype;
    return isBase ? isServer(value) : Object.prototype.isPrototypeOf.call(this.prototype, value);
  },
});

/** These defaults have no effect, because each node has one address. */
const familySelection = perProcess(() => ({ isOn: true, timeoutMs: 500 }));

export const net: object = simulateModule(
  'net',
  host,
  {
    Socket: callable(Socket),
    Stream: callable(Socket),
    Server: callable(Server),
    connect,
    createConnection: connect,
    createServer: (options: unknown, listener: unknown) => new Server(options, listener),
    getDefaultAutoSelectFamily: () => familySelection().isOn,
    setDefaultAutoSelectFamily: (isOn: boolean) => void (familySelection().isOn = isOn),
    getDefaultAutoSelectFamilyAttemptTimeout: () => familySelection().timeoutMs,
    setDefaultAutoSelectFamilyAttemptTimeout(ms: number) {
      validInteger(ms, 'value', 1);
      familySelection().timeoutMs = Math.max(ms, 10);
    },
  },
  ['isIP', 'isIPv4', 'isIPv6', 'BlockList', 'SocketAddress'],
);
