/**
 * Simulates `node:http`. The parser, the messages and the connection pool are the host's own. This
 * file connects them to simulated sockets and to the node's clock.
 */
import { EventEmitter } from 'node:events';
import host from 'node:http';
import hostHttps from 'node:https';
import { createRequire } from 'node:module';
import { atRunEnd, runningNode } from '../running-node.ts';
import { parseEndpoint } from '../network/endpoint.ts';
import { followRequests, isReceiving } from '../network/request-timeouts.ts';
import { Server as NetServer, socketsOf } from '../network/server.ts';
import type { Socket } from '../network/socket.ts';
import { perProcess } from '../runtime/current.ts';
import { allowType, validInteger } from '../runtime/errors.ts';
import { rejectUse, simulateModule, unsupported } from '../runtime/unsupported.ts';
import { now } from '../runtime/date.ts';
import { connect } from './net.ts';

/** The fields that the host's HTTP implementation adds to a socket. */
interface HttpSocket extends Socket {
  parser?: { close(): void } | null;
  _httpMessage?: host.ServerResponse | null;
}

/** The host's unused parsers. */
const { parsers: parserPool } = createRequire(import.meta.url)('_http_common') as {
  parsers?: { list: { close(): void }[] };
};

/** The sockets that may have a parser. A parser that is in use is never collected. */
const parsing = perProcess(() => {
  const sockets = new Set<HttpSocket>();
  if (runningNode() === undefined) return sockets;
  atRunEnd(() => {
    for (const { parser } of sockets) parser?.close();
    // A program may have changed a parser, so no later run must get that parser from the pool.
    for (const parser of parserPool?.list.splice(0) ?? []) parser.close();
  });
  return sockets;
});

function freeParserAtRunEnd(socket: HttpSocket): void {
  const sockets = parsing();
  if (sockets.has(socket)) return;
  // Closed sockets are removed here, because programs can see the listeners of a socket.
  if (sockets.size % 64 === 63) {
    for (const other of sockets) if (other.destroyed && !other.parser) sockets.delete(other);
  }
  sockets.add(socket);
}

interface ResponseInternals extends host.ServerResponse {
  _header: string;
  _storeHeader(firstLine: string, headers: unknown): void;
}

/** Writes the head of a response, with a `Date` header from the node's clock. */
function storeHeader(this: ResponseInternals, firstLine: string, headers: unknown): void {
  const { sendDate } = this;
  this.sendDate = false;
  (host.ServerResponse.prototype as ResponseInternals)._storeHeader.call(this, firstLine, headers);
  this.sendDate = sendDate;
  if (!sendDate || /\r\ndate:/i.test(this._header)) return;
  const head = this._header;
  // Node.js puts the date after the program's headers, and before those that it adds itself.
  const given: unknown[] = Array.isArray(headers) ? headers.flat() : Object.keys(headers ?? {});
  const added = ['Connection', 'Content-Length', 'Transfer-Encoding']
    .filter((name) => !given.some((own) => String(own).toLowerCase() === name.toLowerCase()))
    .map((name) => head.indexOf(`\r\n${name}: `));
  const at = added.find((index) => index !== -1) ?? head.length - '\r\n\r\n'.length;
  this._header = `${head.slice(0, at)}\r\nDate: ${httpDate()}${head.slice(at)}`;
}

let cachedDate = { second: NaN, text: '' };

function httpDate(): string {
  const second = Math.floor(now() / 1000);
  if (second !== cachedDate.second) {
    cachedDate = { second, text: new Date(second * 1000).toUTCString() };
  }
  return cachedDate.text;
}

/**
 * Returns a subclass of one of the host's classes. Like its parent, it is a plain function, because
 * libraries call it without `new` and inherit from it with `Parent.call(this)`.
 * @param construct initializes an instance, and calls the parent's constructor
 */
function subclass<T>(
  parent: { prototype: T; name: string },
  construct: (self: T, args: unknown[]) => void,
  methods: object = {},
): new (...args: unknown[]) => T {
  function Subclass(this: unknown, ...args: unknown[]): unknown {
    const self = this instanceof Subclass ? this : (Object.create(Subclass.prototype) as unknown);
    construct(self as T, args);
    return self;
  }
  const { constructor: _own, ...members } = Object.getOwnPropertyDescriptors(methods) as never as {
    constructor: unknown;
  };
  Object.setPrototypeOf(Subclass, parent);
  Object.setPrototypeOf(Subclass.prototype, parent.prototype as object);
  Object.defineProperties(Subclass.prototype, members);
  Object.defineProperty(Subclass, 'name', { value: parent.name });
  return Subclass as never;
}

const ServerResponse = subclass(
  host.ServerResponse,
  (self, args) => void Reflect.apply(host.ServerResponse, self, args),
  { _storeHeader: storeHeader },
);

const Server = subclass(
  host.Server,
  (self, [first, second]) => {
    const [options, listener] = typeof first === 'function' ? [{}, first] : [first, second];
    allowType(options ?? undefined, 'options', 'object');
    Reflect.apply(host.Server, self, [{ ServerResponse, ...(options as object) }, listener]);
    // The host's listener would start a real timer that checks `headersTimeout`.
    self.removeAllListeners('listening');
    self.on('connection', (socket) => {
      freeParserAtRunEnd(socket as never);
      followRequests(self, socket as never);
    });
  },
  NetServer.prototype,
);

Object.assign(Server.prototype as object, {
  [EventEmitter.captureRejectionSymbol]: Reflect.get(
    host.Server.prototype,
    EventEmitter.captureRejectionSymbol,
  ) as unknown,
  close(this: host.Server, callback?: () => void) {
    this.closeIdleConnections();
    return NetServer.prototype.close.call(this as never, callback);
  },
  closeAllConnections(this: host.Server) {
    for (const socket of socketsOf(this)) if ((socket as HttpSocket).parser) socket.destroy();
  },
  closeIdleConnections(this: host.Server) {
    for (const socket of socketsOf(this) as ReadonlySet<HttpSocket>) {
      const { parser, _httpMessage: response } = socket;
      if (parser && !isReceiving(socket) && (response?.writableEnded ?? true)) socket.destroy();
    }
  },
});

/** The host's reading of the option `proxyEnv`, which it stores in the agent. */
interface ProxyConfig {
  readonly protocol: string;
  readonly proxyConnectionOptions: object;
  shouldUseProxy(host: string, port: unknown): boolean;
}

/** Connects to the server, or to the agent's proxy. The host has already adapted the request. */
function createConnection(this: object | undefined, ...args: unknown[]): Socket {
  const key = Object.getOwnPropertySymbols(this ?? {}).find(
    (s) => s.description === 'kProxyConfig',
  );
  const proxy = key && (Reflect.get(this!, key) as ProxyConfig | null);
  const [{ host: name, port, path }, callback] = parseEndpoint(args);
  if (!proxy || path || !proxy.shouldUseProxy(name || 'localhost', port)) return connect(...args);
  if (proxy.protocol !== 'http:') rejectUse('TLS (a proxy with an https: URL)');
  return connect({ ...proxy.proxyConnectionOptions }, callback);
}

const Agent = subclass(host.Agent, (self, args) => void Reflect.apply(host.Agent, self, args), {
  createConnection,
});

const globalAgent = perProcess(() => ({
  agent: new Agent({ keepAlive: true, scheduling: 'lifo', timeout: 5000 }),
}));

const ClientRequest = subclass(
  host.ClientRequest,
  (self, args) => {
    const isUrl = typeof args[0] === 'string' || (args[0] as URL | undefined)?.href !== undefined;
    const [url, rest] =
      isUrl && !('path' in Object(args[0])) ? [[args[0]], args.slice(1)] : [[], args];
    const [options, callback] = typeof rest[0] === 'function' ? [{}, rest[0]] : rest;
    const withAgent = { ...(options as object), _defaultAgent: globalAgent().agent };
    Reflect.apply(host.ClientRequest, self, [...url, withAgent, callback]);
  },
  {
    onSocket(this: host.ClientRequest, socket?: HttpSocket, error?: Error) {
      if (socket) freeParserAtRunEnd(socket);
      Reflect.apply(host.ClientRequest.prototype.onSocket, this, [socket, error]);
    },
  },
);

export function request(...args: unknown[]): host.ClientRequest {
  return new ClientRequest(...args);
}

export const createAgent = (options: host.AgentOptions): host.Agent => new Agent(options);

export const http: object = Object.defineProperty(
  simulateModule(
    'http',
    host,
    {
      Agent,
      ClientRequest,
      Server,
      ServerResponse,
      request,
      get: (...args: unknown[]) => request(...args).end(),
      createServer: (...args: unknown[]) => new Server(...args),
      setMaxIdleHTTPParsers: (max: number) => void validInteger(max, 'max', 1),
      globalAgent: undefined,
    },
    [
      ...[
        'IncomingMessage',
        'OutgoingMessage',
        'maxHeaderSize',
        'websocketMask',
        'websocketUnmask',
      ],
      ...['validateHeaderName', 'validateHeaderValue', 'isValidHeaderName', 'isValidHeaderValue'],
    ],
  ),
  'globalAgent',
  {
    get: () => globalAgent().agent,
    set(agent: host.Agent) {
      globalAgent().agent = agent;
    },
  },
);

/** Clients create an HTTPS agent in advance, so only its use is rejected. */
const SecureAgent = subclass(
  host.Agent,
  (self, args) => {
    Reflect.apply(host.Agent, self, args);
    Object.assign(self, { protocol: 'https:', defaultPort: 443 });
  },
  { createConnection: () => rejectUse('TLS (https.Agent)') },
);

export const https: object = simulateModule('https', hostHttps, {
  ...Object.fromEntries(
    ['request', 'get', 'createServer', 'Server'].map((name) => [
      name,
      unsupported(`TLS (https.${name})`),
    ]),
  ),
  Agent: SecureAgent,
  globalAgent: new SecureAgent(),
});
