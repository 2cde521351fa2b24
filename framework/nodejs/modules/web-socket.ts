/**
 * Simulates the global `WebSocket` with the simulated `http`. It follows Node.js where that departs
 * from the standard, except that it offers no compression.
 */
import { isUtf8 } from 'node:buffer';
import { createHash } from 'node:crypto';
import type { ClientRequest, IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { types } from 'node:util';
import { CLOSE_CODE, encodeFrame, MessageReader, OPCODE } from '../network/web-socket-frames.ts';
import type { Message } from '../network/web-socket-frames.ts';
import { random } from '../runtime/random.ts';
import { rejectUse } from '../runtime/unsupported.ts';
import { fetchClasses } from './fetch-classes.ts';
import {
  CONNECT_TIMEOUT_MS,
  defaultHeaders,
  PROBE_AFTER_MS,
  RESPONSE_TIMEOUT_MS,
} from './fetch.ts';
import { http, request as startRequest } from './http.ts';

const { MessageEvent, CloseEvent, ErrorEvent, Headers } = fetchClasses;

const STATE = { CONNECTING: 0, OPEN: 1, CLOSING: 2, CLOSED: 3 };
const MAX_REASON_BYTES = 123;
const HTTP_TOKEN = /^[\w!#$%&'*+.^`|~-]+$/;

/** The text that a server appends to the client's key before it hashes the key. */
const KEY_SUFFIX = '258EAFA5-E914-47DA-95CA-C5AB0DC85B11';

type Protocols = string | Iterable<string>;

interface Options {
  readonly protocols?: Protocols;
  readonly headers?: RequestInit['headers'];
  readonly dispatcher?: unknown;
}

export class WebSocket extends EventTarget {
  readonly #url: URL;
  #state: number = STATE.CONNECTING;
  #protocol = '';
  #binaryType = 'blob';
  #bufferedAmount = 0;
  #isReferenced = true;
  #request: ClientRequest | undefined;
  #socket: Socket | undefined;
  /** The code and the reason of the server's close frame. */
  #closing: { code: number; reason: string } | undefined;
  /** Set while a `Blob` is being read, because later messages must not overtake it. */
  #queue: Promise<void> | undefined;
  readonly #handlers = new Map<string, () => void>();

  static {
    Object.assign(this, STATE);
    Object.assign(this.prototype, STATE);
    // `process.ref` and `process.unref` call these methods.
    for (const name of ['ref', 'unref'] as const) {
      Reflect.set(this.prototype, Symbol.for(`nodejs.${name}`), function (this: WebSocket) {
        this.#isReferenced = name === 'ref';
        this.#socket?.[name]();
      });
    }
    const tag = { value: 'WebSocket', configurable: true };
    Object.defineProperty(this.prototype, Symbol.toStringTag, tag);
    for (const type of ['open', 'message', 'error', 'close']) {
      Object.defineProperty(this.prototype, `on${type}`, {
        configurable: true,
        get(this: WebSocket) {
          return this.#handlers.get(type) ?? null;
        },
        // A new handler runs after the other listeners, instead of taking the old one's place.
        set(this: WebSocket, handler: () => void) {
          const previous = this.#handlers.get(type);
          if (previous) this.removeEventListener(type, previous);
          this.#handlers.delete(type);
          if (Object(handler) !== handler) return;
          this.#handlers.set(type, handler);
          if (typeof handler === 'function') this.addEventListener(type, handler);
        },
      });
    }
  }

  constructor(address: string | URL, given: Protocols | Options = []) {
    super();
    if (arguments.length === 0) throw missingArgument('WebSocket constructor');
    const isOptions = Object(given) === given && !(Symbol.iterator in Object(given));
    const options = (isOptions ? given : { protocols: given }) as Options;
    if (options.dispatcher !== undefined) rejectUse('the option "dispatcher" of WebSocket');
    const url = httpUrl(address);
    this.#url = new URL(url.href.replace(/^http/, 'ws'));
    const offered = protocolList(options.protocols);
    const key = Buffer.from(Array.from({ length: 16 }, () => 256 * random())).toString('base64');
    const { host: _ignored, ...own } = Object.fromEntries(new Headers(options.headers ?? {}));
    const headers = {
      ...defaultHeaders(own, { mode: 'websocket', cache: 'no-store' }),
      ...own,
      ...{ connection: 'upgrade', upgrade: 'websocket' },
      ...{ 'sec-websocket-key': key, 'sec-websocket-version': '13' },
      ...(offered.length > 0 && { 'sec-websocket-protocol': offered.join(', ') }),
    };
    this.#connect(url, headers, (reply) => acceptsHandshake(reply, key, offered), [401, 421]);
  }

  get url(): string {
    return this.#url.href;
  }

  get readyState(): number {
    return this.#state;
  }

  get protocol(): string {
    return this.#protocol;
  }

  get extensions(): string {
    return '';
  }

  /** The bytes of the messages that the connection has not accepted yet. */
  get bufferedAmount(): number {
    return this.#bufferedAmount;
  }

  get binaryType(): string {
    return this.#binaryType;
  }

  set binaryType(type: string) {
    this.#binaryType = type === 'arraybuffer' ? type : 'blob';
  }

  send(data: unknown): void {
    if (arguments.length === 0) throw missingArgument('WebSocket.send');
    if (this.#state === STATE.CONNECTING)
      throw new DOMException('Sent before connected.', 'InvalidStateError');
    if (this.#state !== STATE.OPEN) return;
    const binary = data instanceof Blob ? data : copyOfBytes(data);
    const payload = binary ?? Buffer.from(String(data));
    const size = payload instanceof Blob ? payload.size : payload.length;
    this.#bufferedAmount += size;
    const write = (bytes: Uint8Array): void =>
      this.#write(
        binary ? OPCODE.binary : OPCODE.text,
        bytes,
        () => (this.#bufferedAmount -= size),
      );
    if (this.#queue === undefined && !(payload instanceof Blob)) return write(payload);
    const queue = (this.#queue = Promise.resolve(this.#queue).then(async () => {
      write(payload instanceof Blob ? new Uint8Array(await payload.arrayBuffer()) : payload);
      if (this.#queue === queue) this.#queue = undefined;
    }));
  }

  close(givenCode?: unknown, givenReason: unknown = ''): void {
    const code = givenCode === undefined ? undefined : Math.round(Number(givenCode));
    const reason = String(givenReason);
    if (code !== undefined && code !== CLOSE_CODE.normal && !isApplicationCode(code))
      throw new DOMException('invalid code', 'InvalidAccessError');
    if (Buffer.byteLength(reason) > MAX_REASON_BYTES)
      throw new DOMException(`Reason must be less than ${MAX_REASON_BYTES} bytes`, 'SyntaxError');
    if (this.#state !== STATE.CONNECTING)
      return this.#sendClose(code ?? (reason === '' ? CLOSE_CODE.none : CLOSE_CODE.normal), reason);
    // Node.js fires `error` and `close` inside this call, and then stays in the state CLOSING.
    this.#request!.destroy();
    this.#closed();
    this.#state = STATE.CLOSING;
  }

  /** @param retried the status codes after which Node.js sends the handshake once more */
  #connect(
    url: URL,
    headers: Readonly<Record<string, string>>,
    accepts: (reply: IncomingMessage) => boolean,
    retried: readonly number[],
  ): void {
    // Node.js sends the credentials of the URL only after the status 401.
    const hasCredentials = `${url.username}${url.password}` !== '' && !retried.includes(401);
    const auth = hasCredentials ? `${url.username}:${url.password}` : null;
    const keepAlive = { keepAlive: true, keepAliveInitialDelay: PROBE_AFTER_MS };
    const request = startRequest(url, { headers, auth, agent: false, ...keepAlive });
    this.#request = request;
    // Every failure of the handshake ends with the event `close`.
    request.on('error', () => {});
    request.on('response', ({ statusCode = 0 }) => {
      request.destroy();
      const others = retried.filter((status) => status !== statusCode);
      if (retried.includes(statusCode)) this.#connect(url, headers, accepts, others);
    });
    request.on('close', () => {
      if (this.#request === request && this.#state === STATE.CONNECTING) this.#closed();
    });
    request.on('socket', (socket) => socket.connecting && socket.setTimeout(CONNECT_TIMEOUT_MS));
    request.setTimeout(RESPONSE_TIMEOUT_MS, () => request.destroy());
    request.on('upgrade', (reply, socket, head) => {
      socket.setTimeout(0).on('error', () => {});
      // After a wrong reply, Node.js leaves the connection open.
      if (accepts(reply)) this.#open(reply, socket, head);
    });
    request.end();
  }

  #open({ headers }: IncomingMessage, socket: Socket, head: Buffer): void {
    this.#socket = this.#isReferenced ? socket : socket.unref();
    this.#protocol = headers['sec-websocket-protocol'] ?? '';
    this.#state = STATE.OPEN;
    socket.on('error', () => (this.#state = STATE.CLOSING)).on('close', () => this.#closed());
    const messages = new MessageReader();
    if (head.length > 0) socket.unshift(head);
    const read = (chunk: Buffer): void => {
      for (const message of messages.read(chunk)) {
        if (socket.destroyed || this.#closing !== undefined) return;
        if ('closeCode' in message) this.#fail(message.closeCode);
        else this.#receive(message);
      }
    };
    // As in Node.js, code that awaits the event `open` continues before the first message arrives.
    void Promise.resolve().then(() => socket.on('data', read));
    this.dispatchEvent(new Event('open'));
  }

  #receive({ opcode, payload }: Message): void {
    if (opcode === OPCODE.ping) return this.#write(OPCODE.pong, payload);
    if (opcode === OPCODE.close) return this.#receiveClose(payload);
    if (opcode === OPCODE.pong || this.#state !== STATE.OPEN) return;
    const isText = opcode === OPCODE.text;
    if (isText && !isUtf8(payload)) return this.#fail(CLOSE_CODE.notUtf8);
    const binary = (): unknown => {
      const bytes = new Uint8Array(payload);
      return this.#binaryType === 'blob' ? new Blob([bytes]) : bytes.buffer;
    };
    const data = isText ? textOf(payload) : binary();
    this.dispatchEvent(new MessageEvent('message', { data, origin: this.#url.origin }));
  }

  #receiveClose(payload: Buffer): void {
    const code = payload.length < 2 ? CLOSE_CODE.none : payload.readUInt16BE();
    if (payload.length > 0 && !isCodeOfFrame(code)) return this.#fail(CLOSE_CODE.protocolError);
    if (!isUtf8(payload.subarray(2))) return this.#fail(CLOSE_CODE.notUtf8);
    this.#closing = { code, reason: textOf(payload.subarray(2)) };
    this.#sendClose(code);
  }

  #write(opcode: number, payload: Uint8Array, done?: () => void): void {
    this.#socket!.write(encodeFrame(opcode, payload), done);
  }

  /**
   * Sends the close frame, unless it has been sent. The server then ends the connection. As in
   * Node.js, the frame overtakes the messages that wait for a `Blob`.
   */
  #sendClose(code: number, reason: string = ''): void {
    if (this.#state !== STATE.OPEN) return;
    this.#state = STATE.CLOSING;
    const status = code === CLOSE_CODE.none ? [] : [code >> 8, code & 0xff];
    this.#write(OPCODE.close, Buffer.concat([Buffer.from(status), Buffer.from(reason)]));
  }

  #fail(code: number): void {
    this.#sendClose(code);
    this.#socket!.destroy();
  }

  #closed(): void {
    this.#state = STATE.CLOSED;
    const wasClean = this.#closing !== undefined;
    if (!wasClean) this.dispatchEvent(new ErrorEvent('error', { error: new TypeError() }));
    const closing = this.#closing ?? { code: CLOSE_CODE.abnormal };
    this.dispatchEvent(new CloseEvent('close', { ...closing, wasClean }));
  }
}

Object.assign(http, { WebSocket, MessageEvent, CloseEvent });

const missingArgument = (caller: string): Error =>
  new TypeError(`${caller}: 1 argument required, but 0 found.`);

const isApplicationCode = (code: number): boolean => code >= 3000 && code <= 4999;

/** Returns true for a code that a close frame may contain (RFC 6455, section 7.4). */
function isCodeOfFrame(code: number): boolean {
  const isReserved = code >= CLOSE_CODE.reserved && code <= CLOSE_CODE.abnormal;
  return (code >= CLOSE_CODE.normal && code <= 1014 && !isReserved) || isApplicationCode(code);
}

/** Decodes UTF-8, and drops a byte order mark. */
const textOf = (bytes: Buffer): string => bytes.toString().replace(/^\uFEFF/, '');

/** Returns the URL of the handshake, and ends the run if it needs TLS. */
function httpUrl(address: string | URL): URL {
  const url = URL.parse(String(address).replace(/^ws/i, 'http'));
  if (url?.protocol === 'https:') rejectUse(`TLS (WebSocket to ${url.host})`);
  if (url?.protocol !== 'http:' || url.href.includes('#'))
    throw new DOMException(`Invalid URL of a WebSocket: ${String(address)}`, 'SyntaxError');
  return url;
}

function protocolList(protocols: Protocols = []): string[] {
  // Node.js converts any other value to a string, even null.
  const names = Array.from(Object(protocols) === protocols ? protocols : [protocols], String);
  const distinct = new Set(names.map((name) => name.toLowerCase()));
  if (distinct.size < names.length || !names.every((name) => HTTP_TOKEN.test(name)))
    throw new DOMException('Invalid Sec-WebSocket-Protocol value', 'SyntaxError');
  return names;
}

function acceptsHandshake({ headers }: IncomingMessage, key: string, offered: string[]): boolean {
  const protocol = headers['sec-websocket-protocol'];
  const accept = createHash('sha1').update(`${key}${KEY_SUFFIX}`).digest('base64');
  return (
    headers.upgrade?.toLowerCase() === 'websocket' &&
    headers.connection?.toLowerCase() === 'upgrade' &&
    headers['sec-websocket-accept'] === accept &&
    (headers['sec-websocket-extensions']?.includes('permessage-deflate') ?? true) &&
    (protocol === undefined ? offered.length === 0 : offered.includes(protocol))
  );
}

/** Returns undefined if the data is neither a buffer nor a view of one. */
function copyOfBytes(data: unknown): Buffer | undefined {
  if (ArrayBuffer.isView(data))
    return Buffer.from(new Uint8Array(data.buffer, data.byteOffset, data.byteLength));
  return types.isAnyArrayBuffer(data) ? Buffer.from(new Uint8Array(data)) : undefined;
}
