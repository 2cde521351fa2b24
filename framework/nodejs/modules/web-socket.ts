/** Simulates the global `WebSocket` with the simulated `http`. It offers no compression. */
import { isUtf8 } from 'node:buffer';
import { createHash } from 'node:crypto';
import type { ClientRequest, IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { types } from 'node:util';
import { encodeFrame, FrameReader, OPCODE, type Frame } from '../network/web-socket-frames.ts';
import { random } from '../runtime/random.ts';
import { rejectUse } from '../runtime/unsupported.ts';
import { fetchClasses } from './fetch-classes.ts';
import { CONNECT_TIMEOUT_MS, RESPONSE_TIMEOUT_MS } from './fetch.ts';
import { http, request as startRequest } from './http.ts';

const { MessageEvent, CloseEvent, ErrorEvent, Headers } = fetchClasses;

const STATE = { CONNECTING: 0, OPEN: 1, CLOSING: 2, CLOSED: 3 };
const CLOSE_CODE = { normal: 1000, protocolError: 1002, none: 1005, abnormal: 1006 };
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
  readonly url: string;
  readonly extensions = '';
  readyState: number = STATE.CONNECTING;
  protocol = '';
  binaryType = 'blob';
  /** The bytes of the messages that the connection has not accepted yet. */
  bufferedAmount = 0;
  readonly #request: ClientRequest;
  #socket: Socket | undefined;
  /** The frames of the message that is arriving. */
  #fragments: Frame[] = [];
  /** The code and the reason of the server's close frame. */
  #closing: { code: number; reason: string } | undefined;
  /** Set while a `Blob` is being read, because later frames must not overtake it. */
  #queue: Promise<void> | undefined;
  readonly #handlers = new Map<string, unknown>();

  static {
    Object.assign(this, STATE);
    Object.assign(this.prototype, STATE);
    for (const type of ['open', 'message', 'error', 'close']) {
      Object.defineProperty(this.prototype, `on${type}`, {
        configurable: true,
        get(this: WebSocket) {
          return this.#handlers.get(type) ?? null;
        },
        set(this: WebSocket, handler: unknown) {
          const listener = (event: Event): unknown =>
            (this.#handlers.get(type) as ((event: Event) => unknown) | null)?.call(this, event);
          if (!this.#handlers.has(type)) this.addEventListener(type, listener);
          this.#handlers.set(type, typeof handler === 'function' ? handler : null);
        },
      });
    }
  }

  constructor(address: string | URL, given: Protocols | Options | null = null) {
    super();
    const isList = Symbol.iterator in Object(given);
    const options = (isList ? { protocols: given } : (given ?? {})) as Options;
    if (options.dispatcher !== undefined) rejectUse('the option "dispatcher" of WebSocket');
    const offered = protocolList(options.protocols);
    const url = httpUrl(address);
    this.url = url.href.replace(/^http/, 'ws');
    const key = Buffer.from(Array.from({ length: 16 }, () => 256 * random())).toString('base64');
    const headers = {
      'user-agent': 'node',
      ...Object.fromEntries(new Headers(options.headers)),
      ...{ connection: 'upgrade', upgrade: 'websocket' },
      ...{ 'sec-websocket-key': key, 'sec-websocket-version': '13' },
      ...(offered.length > 0 && { 'sec-websocket-protocol': offered.join(', ') }),
    };
    const request = (this.#request = startRequest(url, { headers, agent: false }));
    // Every failure of the handshake ends with the event `close`.
    request.on('error', () => {});
    request.on('response', () => request.destroy());
    request.on('close', () => this.#socket ?? this.#closed());
    request.on('socket', (socket) => socket.connecting && socket.setTimeout(CONNECT_TIMEOUT_MS));
    request.setTimeout(RESPONSE_TIMEOUT_MS, () => request.destroy());
    request.on('upgrade', (reply, socket, head) => {
      this.#socket = socket.setTimeout(0).on('error', () => {});
      socket.on('close', () => this.#closed());
      if (acceptsHandshake(reply, key, offered)) this.#open(reply, socket, head);
      else socket.destroy();
    });
    request.end();
  }

  send(data: unknown): void {
    if (this.readyState === STATE.CONNECTING)
      throw new DOMException('Sent before connected.', 'InvalidStateError');
    if (this.readyState !== STATE.OPEN) return;
    const binary = data instanceof Blob ? data : copyOfBytes(data);
    const payload = binary ?? Buffer.from(String(data));
    const size = payload instanceof Blob ? payload.size : payload.length;
    this.bufferedAmount += size;
    this.#write(binary ? OPCODE.binary : OPCODE.text, payload, () => (this.bufferedAmount -= size));
  }

  close(givenCode?: unknown, givenReason: unknown = ''): void {
    const code = givenCode === undefined ? undefined : Number(givenCode);
    const reason = String(givenReason);
    if (code !== undefined && code !== CLOSE_CODE.normal && !(code >= 3000 && code <= 4999))
      throw new DOMException('invalid code', 'InvalidAccessError');
    if (Buffer.byteLength(reason) > MAX_REASON_BYTES)
      throw new DOMException(`Reason must be less than ${MAX_REASON_BYTES} bytes`, 'SyntaxError');
    if (this.readyState !== STATE.CONNECTING)
      return this.#sendClose(code ?? (reason === '' ? CLOSE_CODE.none : CLOSE_CODE.normal), reason);
    this.readyState = STATE.CLOSING;
    this.#request.destroy();
  }

  #open({ headers }: IncomingMessage, socket: Socket, head: Buffer): void {
    this.protocol = headers['sec-websocket-protocol'] ?? '';
    this.readyState = STATE.OPEN;
    const frames = new FrameReader();
    if (head.length > 0) socket.unshift(head);
    const read = (chunk: Buffer): void => {
      for (const frame of frames.read(chunk)) if (!socket.destroyed) this.#receive(frame);
    };
    // As in Node.js, code that awaits the event `open` continues before the first message arrives.
    void Promise.resolve().then(() => socket.on('data', read));
    this.dispatchEvent(new Event('open'));
  }

  #receive(frame: Frame): void {
    const { opcode, isFinal, isPlain, payload } = frame;
    if (!isPlain) return this.#fail();
    if (opcode === OPCODE.ping) return this.#write(OPCODE.pong, payload);
    if (opcode === OPCODE.pong) return;
    if (opcode === OPCODE.close) {
      const code = payload.length < 2 ? CLOSE_CODE.none : payload.readUInt16BE();
      this.#closing ??= { code, reason: payload.toString('utf8', 2) };
      return this.#sendClose(code);
    }
    const isStart = opcode === OPCODE.text || opcode === OPCODE.binary;
    if (this.#fragments.length === 0 ? !isStart : opcode !== OPCODE.continuation)
      return this.#fail();
    this.#fragments.push(frame);
    if (isFinal) this.#deliver(this.#fragments.splice(0));
  }

  #deliver(frames: readonly Frame[]): void {
    if (this.readyState !== STATE.OPEN) return;
    const bytes = Buffer.concat(frames.map(({ payload }) => payload));
    const isText = frames[0]!.opcode === OPCODE.text;
    if (isText && !isUtf8(bytes)) return this.#fail();
    const binary = (): unknown =>
      this.binaryType === 'arraybuffer' ? new Uint8Array(bytes).buffer : new Blob([bytes]);
    const data = isText ? bytes.toString() : binary();
    this.dispatchEvent(new MessageEvent('message', { data, origin: new URL(this.url).origin }));
  }

  #write(opcode: number, payload: Buffer | Blob, done?: () => void): void {
    const write = (bytes: Uint8Array): void =>
      void this.#socket!.write(encodeFrame(opcode, bytes), done);
    if (this.#queue === undefined && !(payload instanceof Blob)) return write(payload);
    const queue = (this.#queue = Promise.resolve(this.#queue).then(async () => {
      write(payload instanceof Blob ? new Uint8Array(await payload.arrayBuffer()) : payload);
      if (this.#queue === queue) this.#queue = undefined;
    }));
  }

  /** Sends the close frame, unless it has been sent. The server then ends the connection. */
  #sendClose(code: number, reason: string = ''): void {
    if (this.readyState !== STATE.OPEN) return;
    this.readyState = STATE.CLOSING;
    const status = code === CLOSE_CODE.none ? [] : [code >> 8, code & 0xff];
    this.#write(OPCODE.close, Buffer.concat([Buffer.from(status), Buffer.from(reason)]));
  }

  #fail(): void {
    this.#sendClose(CLOSE_CODE.protocolError);
    this.#socket!.destroy();
  }

  #closed(): void {
    this.readyState = STATE.CLOSED;
    const wasClean = this.#closing !== undefined;
    if (!wasClean) this.dispatchEvent(new ErrorEvent('error', { error: new TypeError() }));
    const closing = this.#closing ?? { code: CLOSE_CODE.abnormal };
    this.dispatchEvent(new CloseEvent('close', { ...closing, wasClean }));
  }
}

Object.assign(http, { WebSocket, MessageEvent, CloseEvent });

/** Returns the URL of the handshake, and ends the run if it needs TLS. */
function httpUrl(address: string | URL): URL {
  const url = URL.parse(String(address).replace(/^ws/i, 'http'));
  if (url?.protocol === 'https:') rejectUse(`TLS (WebSocket to ${url.host})`);
  if (url?.protocol !== 'http:' || url.href.includes('#'))
    throw new DOMException(`Invalid URL of a WebSocket: ${String(address)}`, 'SyntaxError');
  return url;
}

function protocolList(protocols: Protocols = []): string[] {
  const names = typeof protocols === 'string' ? [protocols] : Array.from(protocols, String);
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
    headers['sec-websocket-accept'] === accept &&
    (protocol === undefined ? offered.length === 0 : offered.includes(protocol))
  );
}

/** Returns undefined if the data is neither a buffer nor a view of one. */
function copyOfBytes(data: unknown): Buffer | undefined {
  if (ArrayBuffer.isView(data))
    return Buffer.from(new Uint8Array(data.buffer, data.byteOffset, data.byteLength));
  return types.isAnyArrayBuffer(data) ? Buffer.from(new Uint8Array(data)) : undefined;
}
