/**
 * Simulates the sockets that net/rpc uses in lab 1. A socket neither loses nor duplicates data, so
 * each message is sent until it gets a reply, and the receiver executes it only once.
 */
import { LaterReply, type CallHandler, type Env, type Peer } from '../../../sim/index.ts';
import { FileError } from './file-call.ts';
import type { FileSystem } from './file-system.ts';
import type { GoProcess, Target } from './go-process.ts';
import type { Bytes } from './node-instance.ts';
import { PollPacer } from './poll-pacer.ts';

/** The pause before a message is sent again, in ms. */
const RETRY_MS = 20;

/** The first port that is assigned to a listener that asks for port 0. */
const FIRST_DYNAMIC_PORT = 32_768;

/** The reply to a call whose receiver has exited. */
const CLOSED = { answer: '' };

/** A process that accepts connections. */
interface Listener {
  readonly node: string;
  /**
   * The incarnation of the node that opened the listener. If undefined, any incarnation accepts.
   */
  readonly incarnation?: number;
  /** The path of the socket file. Once that file is removed, no client can connect. */
  readonly file?: string | undefined;
}

/** A request to connect. `incarnation` is that of the process that is expected to listen. */
interface Dial {
  readonly incarnation: number | undefined;
}

interface Call extends Dial {
  /** Identifies the call across retransmissions. */
  readonly id: string;
  readonly method: Bytes;
  readonly args: Bytes;
}

/** Records which process listens on which address. All processes of a run share one table. */
export class SocketTable {
  private readonly fileSystem: FileSystem;
  private readonly listeners = new Map<string, Listener>();
  private nextPort = FIRST_DYNAMIC_PORT;

  constructor(fileSystem: FileSystem) {
    this.fileSystem = fileSystem;
  }

  /** Registers a listener. Returns its address, with an absolute path or an assigned port. */
  bind({ id, incarnation }: Env, network: string, requested: string): string {
    const isUnix = network.startsWith('unix');
    // Go's network stub for WebAssembly rejects a socket path without a directory.
    const address = isUnix
      ? this.fileSystem.resolve(requested)
      : requested.replace(/:0?$/, () => `:${this.nextPort++}`);
    const key = this.keyOf(network, address);
    const file = isUnix && this.createSocketFile(key) ? key : undefined;
    this.listeners.set(key, { node: id, incarnation, file });
    return address;
  }

  /** Returns true if the node has opened a listener. */
  isListening(node: string): boolean {
    return [...this.listeners.values()].some((listener) => listener.node === node);
  }

  /** Returns the process that listens on an address, or undefined if none does. */
  find(network: string, address: string): Listener | undefined {
    const listener = this.listeners.get(this.keyOf(network, address));
    const isRemoved = listener?.file !== undefined && !this.fileSystem.find(listener.file);
    return isRemoved ? undefined : listener;
  }

  /**
   * Returns the key of an address in the table: the absolute path of a Unix socket, or the port of
   * a TCP address. The host is ignored, because all processes run on one machine.
   */
  private keyOf(network: string, address: string): string {
    if (network.startsWith('unix')) return this.fileSystem.resolve(address);
    return address.slice(address.lastIndexOf(':'));
  }

  private createSocketFile(file: string): boolean {
    try {
      this.fileSystem.link(file, this.fileSystem.newInode(false, 0));
      return true;
    } catch (error) {
      if (error instanceof FileError) return false;
      throw error;
    }
  }
}

/** Returns the handlers through which other processes call the RPC methods of this process. */
export function socketHandlers(env: Env, process: GoProcess): Record<string, CallHandler> {
  const replies = new Map<string, LaterReply>();
  const inFlight = new Set<LaterReply>();
  process.afterExit = () => {
    for (const reply of inFlight) reply.answer(CLOSED);
    inFlight.clear();
  };
  const isOpen = ({ incarnation = env.incarnation }: Dial): boolean =>
    !process.hasExited && incarnation === env.incarnation;
  return {
    dial: (dial: Dial) => ({ isOpen: isOpen(dial) }),
    call(call: Call): unknown {
      const earlier = replies.get(call.id);
      if (earlier !== undefined) return earlier;
      if (!isOpen(call)) return CLOSED;
      const reply = new LaterReply();
      replies.set(call.id, reply);
      inFlight.add(reply);
      process.invoke('call', 0, [call.method, call.args], ({ parts: [answer] }) => {
        if (inFlight.delete(reply)) reply.answer({ answer });
      });
      return reply;
    },
  };
}

/**
 * Returns the service that shims/rpc/client.go calls to connect and to send requests.
 * @param coordinator the coordinator, if this process is a worker
 */
export function socketService(env: Env, table: SocketTable, coordinator?: Peer): Target {
  let calls = 0;
  const pacer = new PollPacer();
  const send = (to: Listener, method: string, args: object, done: (reply: never) => void): void => {
    const peer = to.node === coordinator?.id ? coordinator : env.peer(to.node);
    peer.request(method, { ...args, incarnation: to.incarnation }, (reply) => {
      if (reply === undefined) env.setTimer(RETRY_MS, () => send(to, method, args, done));
      else done(reply as never);
    });
  };
  const dial = (network: string, address: string, done: (connection: Bytes) => void): void => {
    // If the coordinator has not called net.Listen, its address is unknown. A worker's connection
    // to any unknown address then goes to the coordinator.
    const isHidden = coordinator !== undefined && !table.isListening(coordinator.id);
    const to = table.find(network, address) ?? (isHidden ? { node: coordinator.id } : undefined);
    if (to === undefined) return done('');
    const connection = JSON.stringify({ ...to, file: undefined });
    return send(to, 'dial', {}, ({ isOpen }: { isOpen: boolean }) =>
      done(isOpen ? connection : ''),
    );
  };
  return (operation, [first = '', second = '', args = ''], _n, done) => {
    if (operation === 'dial') return dial(first, second, done);
    const call = { id: `${env.id} ${env.incarnation} ${++calls}`, method: second, args };
    const to = JSON.parse(first) as Listener;
    return send(to, 'call', call, ({ answer }: { answer: Bytes }) => {
      const delayMs = pacer.delayMs(`${second} ${args} ${answer}`, env.monotonic());
      if (delayMs === 0) done(answer);
      else env.setTimer(delayMs, () => done(answer));
    });
  };
}
