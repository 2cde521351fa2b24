/** Simulates `node:dgram`. Each datagram is one message, which may be lost or duplicated. */
import host from 'node:dgram';
import { errorMonitor, EventEmitter } from 'node:events';
import type { AddressInfo, BlockList } from 'node:net';
import { resolveHost } from '../network/addresses.ts';
import { networkInterface } from '../network/interface.ts';
import {
  addressInfo,
  blockedError,
  rejectSharedPort,
  validBlockList,
} from '../network/endpoint.ts';
import type { Lookup, PortSharing } from '../network/endpoint.ts';
import type { Callback } from '../runtime/callbacks.ts';
import { perProcess } from '../runtime/current.ts';
import { allowType, argumentError, codedError, lookupError } from '../runtime/errors.ts';
import { requireType, socketError, validPort, validSignal } from '../runtime/errors.ts';
import { LoopReference } from '../runtime/event-loop.ts';
import { refuseMissing, rejectUse, simulateModule } from '../runtime/unsupported.ts';

interface Datagram {
  /** The bytes, as a Latin-1 string. */
  readonly data: string;
  readonly from: number;
  readonly to: number;
}

const MAX_BYTES = 65_507;
const DEFAULT_BUFFER_BYTES = 106_496;

/** The bound sockets of a process, by port. */
const boundSockets = perProcess((owner) => {
  const sockets = new Map<number, Socket>();
  const nic = networkInterface(owner);
  nic.onPacket('udp', ({ data, from, to }: Datagram, route) => {
    const socket = sockets.get(to);
    if (socket === undefined || !nic.reaches(socket.address().address, route)) return;
    const sender = { ...addressInfo(nic.addressOf(route), from), size: data.length };
    if (socket.accepts(sender)) socket.emit('message', Buffer.from(data, 'latin1'), sender);
  });
  owner.closers.push(() => sockets.clear());
  return sockets;
});

const BYTES = 'of type string or an instance of Buffer, TypedArray, or DataView';

function bytesOf(message: unknown): Buffer {
  if (typeof message === 'string') return Buffer.from(message);
  if (ArrayBuffer.isView(message))
    return Buffer.from(message.buffer, message.byteOffset, message.byteLength);
  if (!Array.isArray(message)) throw argumentError('buffer', BYTES, message);
  if (message.every((part) => typeof part === 'string' || ArrayBuffer.isView(part))) {
    return Buffer.concat(message.map(bytesOf));
  }
  throw argumentError('buffer list arguments', BYTES, message);
}

function sliceOf(bytes: Buffer, offset: number, length: number): Buffer {
  const wrong = offset > bytes.length ? 'offset' : offset + length > bytes.length ? 'length' : '';
  if (wrong === '') return bytes.subarray(offset, offset + length);
  throw codedError(
    'ERR_BUFFER_OUT_OF_BOUNDS',
    `"${wrong}" is outside of buffer bounds`,
    RangeError,
  );
}

const alreadyConnected = (): Error =>
  codedError('ERR_SOCKET_DGRAM_IS_CONNECTED', 'Already connected');

const takeCallback = (args: unknown[]): Callback | undefined =>
  typeof args.at(-1) === 'function' ? (args.pop() as Callback) : undefined;

class Socket extends EventEmitter {
  readonly type: string;
  readonly #nic = networkInterface();
  readonly #loop = this.#nic.owner.loop;
  readonly #reference = new LoopReference(this.#loop);
  #state: 'new' | 'bound' | 'closed' = 'new';
  #local: AddressInfo | undefined;
  #remote: AddressInfo | undefined;
  #isConnecting = false;
  #lookup: Lookup | undefined;
  #sizes: Partial<Record<'recv' | 'send', number | undefined>> = {};
  #sharing: PortSharing = {};
  readonly #blockLists: { sendBlockList?: BlockList; receiveBlockList?: BlockList } = {};

  constructor(options: string | host.SocketOptions, listener?: Callback) {
    super();
    this.type = typeof options === 'object' ? options?.type : options;
    if (this.type !== 'udp4' && this.type !== 'udp6') {
      const message = 'Bad socket type specified. Valid types are: udp4, udp6';
      throw codedError('ERR_SOCKET_BAD_TYPE', message, TypeError);
    }
    if (listener !== undefined) this.on('message', listener);
    if (typeof options !== 'object') return;
    allowType(options.lookup, 'lookup', 'function');
    this.#lookup = options.lookup as Lookup | undefined;
    this.#sizes = { recv: options.recvBufferSize, send: options.sendBufferSize };
    this.#sharing = options;
    for (const name of ['sendBlockList', 'receiveBlockList'] as const)
      if (options[name]) this.#blockLists[name] = validBlockList(options[name], name);
    const signal = validSignal(options.signal);
    const abort = (): void => void (this.#state === 'closed' || this.close());
    if (signal?.aborted === true) abort();
    else signal?.addEventListener('abort', abort, { once: true });
  }

  bind(...args: unknown[]): this {
    this.#requireOpen();
    if (this.#state === 'bound') {
      throw codedError('ERR_SOCKET_ALREADY_BOUND', 'Socket is already bound');
    }
    this.#state = 'bound';
    const callback = takeCallback(args);
    if (callback !== undefined) {
      const forget = (): void => void this.off('listening', listening).off(errorMonitor, forget);
      const listening = (): void => {
        forget();
        Reflect.apply(callback, this, []);
      };
      this.on('listening', listening).on(errorMonitor, forget);
    }
    const [first, second] = args as [host.BindOptions | number | undefined, string | undefined];
    const {
      port,
      address,
      fd = 0,
    }: host.BindOptions = typeof first === 'object' && first !== null
      ? first
      : { port: first, address: second };
    if (fd > 0) rejectUse('a socket on a file descriptor');
    const name = address || (this.type === 'udp4' ? '0.0.0.0' : '::');
    this.#loop.nextTick(() =>
      this.#lookUp(name, (error, found) => {
        if (this.#state !== 'bound') return;
        if (!error) return this.#bindNow(found as string, validPort(port ?? 0));
        this.#state = 'new';
        this.emit('error', error);
      }),
    );
    return this;
  }

  #bindNow(address: string, wanted: number): void {
    const sockets = boundSockets();
    const port = wanted || this.#nic.freePort(sockets);
    const holder = sockets.get(port);
    if (holder) {
      const held = { address: holder.address().address, sharing: holder.#sharing };
      rejectSharedPort(held, { address, sharing: this.#sharing });
    }
    if (!this.#nic.isOwn(address) || holder) {
      this.#state = 'new';
      const code = this.#nic.isOwn(address) ? 'EADDRINUSE' : 'EADDRNOTAVAIL';
      return void this.emit(
        'error',
        socketError(code, 'bind', wanted ? { address, port } : { address }),
      );
    }
    sockets.set(port, this);
    this.#local = addressInfo(address, port);
    this.#reference.setActive(true);
    this.emit('listening');
  }

  connect(port: number, ...args: unknown[]): void {
    const number = validPort(port, 1);
    const callback = takeCallback(args);
    allowType(args[0], 'address', 'string');
    if (this.#remote !== undefined || this.#isConnecting) throw alreadyConnected();
    this.#isConnecting = true;
    const fail: Callback = (error) => {
      this.#isConnecting = false;
      if (callback === undefined) this.emit('error', error);
      else callback(error);
    };
    this.#resolve(args[0], fail, (address) => {
      const blocked = blockedError(this.#blockLists.sendBlockList, address);
      if (blocked) return fail(blocked);
      this.#isConnecting = false;
      this.#remote = addressInfo(address, number);
      if (callback !== undefined) this.once('connect', callback);
      this.emit('connect');
    });
  }

  disconnect(): void {
    this.remoteAddress();
    this.#remote = undefined;
  }

  send(message: unknown, ...args: unknown[]): void {
    const callback = takeCallback(args);
    let bytes = bytesOf(message);
    if (typeof args[1] === 'number' && (args.length > 2 || this.#remote !== undefined)) {
      const [offset, length] = args.splice(0, 2) as [number, number];
      bytes = sliceOf(bytes, offset, length);
    }
    if (this.#remote !== undefined && (args[0] || args[1])) throw alreadyConnected();
    const port = this.#remote?.port ?? validPort(args[0], 1);
    allowType(args[1] ?? undefined, 'address', 'string');
    const data = bytes.toString('latin1');
    this.#resolve(this.#remote?.address ?? args[1], callback, (address) => {
      const blocked = blockedError(this.#blockLists.sendBlockList, address);
      if (blocked) return callback?.(blocked);
      const isTooLong = data.length > MAX_BYTES;
      if (isTooLong) return callback?.(socketError('EMSGSIZE', 'send', { address, port }));
      const route = this.#nic.routeTo(address);
      if (route) this.#nic.send(route, 'udp', { data, from: this.address().port, to: port });
      if (callback !== undefined) this.#loop.nextTick(() => callback(null, data.length));
    });
  }

  /** Binds the socket if necessary, and then passes the address of a host name to `use`. */
  #resolve(name: unknown, callback: Callback | undefined, use: (address: string) => void): void {
    this.#requireOpen();
    if (this.#state === 'new') this.bind();
    this.#loop.nextTick(() => {
      if (this.#local === undefined) return;
      const hostname = (name as string | undefined) || 'localhost';
      this.#lookUp(hostname, (error, address) => {
        if (this.#local === undefined) return;
        if (!error) use(address as string);
        else if (callback === undefined) this.emit('error', error);
        else callback(error);
      });
    });
  }

  #lookUp(name: string, done: Parameters<Lookup>[2]): void {
    if (this.#lookup) return this.#lookup(name, this.type === 'udp4' ? 4 : 6, done);
    const address = resolveHost(this.#nic.owner.world, name);
    done(address === undefined ? lookupError(name) : null, address);
  }

  /** The older form of `send`, in which every argument is required. */
  sendto(message: unknown, ...args: unknown[]): void {
    for (const [i, name] of ['offset', 'length', 'port', 'address'].entries()) {
      requireType(args[i], name, name === 'address' ? 'string' : 'number');
    }
    this.send(message, ...args);
  }

  setTTL(ttl: number): number {
    requireType(ttl, 'ttl', 'number');
    if (ttl < 1 || ttl > 255) throw socketError('EINVAL', 'setTTL');
    return ttl;
  }

  // The buffer sizes have no effect. Linux reports twice the size that was set.
  getRecvBufferSize(): number {
    return 2 * (this.#sizes.recv ?? DEFAULT_BUFFER_BYTES);
  }

  getSendBufferSize(): number {
    return 2 * (this.#sizes.send ?? DEFAULT_BUFFER_BYTES);
  }

  setRecvBufferSize(size: number): void {
    this.#sizes.recv = size;
  }

  setSendBufferSize(size: number): void {
    this.#sizes.send = size;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return new Promise((resolve) => (this.#state === 'closed' ? resolve() : this.close(resolve)));
  }

  close(callback?: () => void): this {
    this.#requireOpen();
    if (typeof callback === 'function') this.once('close', callback);
    this.#state = 'closed';
    this.#reference.setActive(false);
    if (this.#local !== undefined) boundSockets().delete(this.#local.port);
    this.#local = undefined;
    this.#loop.nextTick(() => this.emit('close'));
    return this;
  }

  /** Returns false if the socket is connected to another sender, or blocks this one. */
  accepts({ address, port }: AddressInfo): boolean {
    if (blockedError(this.#blockLists.receiveBlockList, address)) return false;
    return !this.#remote || (this.#remote.address === address && this.#remote.port === port);
  }

  address(): AddressInfo {
    this.#requireOpen();
    if (this.#local === undefined) throw socketError('EBADF', 'getsockname');
    return { ...this.#local };
  }

  remoteAddress(): AddressInfo {
    if (this.#remote !== undefined) return { ...this.#remote };
    throw codedError('ERR_SOCKET_DGRAM_NOT_CONNECTED', 'Not connected');
  }

  ref(): this {
    this.#reference.setReferenced(true);
    return this;
  }

  unref(): this {
    this.#reference.setReferenced(false);
    return this;
  }

  getSendQueueSize(): number {
    return 0;
  }

  getSendQueueCount(): number {
    return 0;
  }

  #requireOpen(): void {
    if (this.#state === 'closed') throw codedError('ERR_SOCKET_DGRAM_NOT_RUNNING', 'Not running');
  }
}

refuseMissing('dgram.Socket', host.Socket.prototype, Socket.prototype);

export const dgram: object = simulateModule('dgram', host, {
  Socket,
  createSocket: (options: string, listener?: Callback) => new Socket(options, listener),
});
