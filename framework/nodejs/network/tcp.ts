import type { Random, World } from '../../../sim/index.ts';
import { perProcess } from '../runtime/current.ts';
import type { SimulatedProcess } from '../runtime/simulated-process.ts';
import { Connection, type ConnectionHost } from './connection.ts';
import { Driver } from './driver.ts';
import { networkInterface, type NetworkInterface, type Route } from './interface.ts';
import { isSegment, otherEnd, type Segment } from './segment.ts';
import type { Binding } from './endpoint.ts';

/** A listening socket. */
export interface Listener extends Binding {
  /** Called with each connection whose handshake has completed. */
  accept(connection: Connection): void;
}

const endsOfRuns = new WeakMap<World, Map<string, Connection>>();

/** The TCP ports and connections of one process. */
export class TcpStack implements ConnectionHost {
  readonly nic: NetworkInterface;
  readonly driver: Driver;
  readonly random: Random;
  readonly allEnds: Map<string, Connection>;
  readonly listeners: Map<number, Listener> = new Map();
  /** The port that stands for each Unix domain socket. These ports are negative. */
  private readonly pathPorts = new Map<string, number>();
  private readonly connections = new Map<string, Connection>();
  private opened = 0;

  constructor(owner: SimulatedProcess) {
    this.nic = networkInterface(owner);
    this.driver = new Driver(this.nic);
    this.allEnds = endsOfRuns.get(owner.world) ?? new Map<string, Connection>();
    endsOfRuns.set(owner.world, this.allEnds);
    this.random = owner.randomStream('tcp');
    this.nic.onPacket('tcp', (segment: Segment, from) => this.receive(segment, from));
    owner.closers.push(() => {
      this.listeners.clear();
      for (const connection of this.connections.values()) connection.close();
      owner.loop.flush();
      if (owner.incarnation.alive) this.orphan();
    });
    // A process that is killed runs no closers.
    owner.incarnation.crashListeners.add({
      ownerDied: ({ ending }) => void (ending === 'exit' && this.orphan()),
    });
  }

  /** Lets the connections of the ended process deliver their data and close. */
  private orphan(): void {
    const { driver, connections, nic } = this;
    if (driver.isOrphaned) return;
    this.listeners.clear();
    driver.orphan((packet, node) => {
      if (connections.size === 0 && !nic.isLatest) driver.stop();
      if (!isSegment(packet) || !(connections.has(packet.socket) || nic.isLatest)) return false;
      driver.run(() => this.receive(packet, { node, isLocal: false }));
      return true;
    });
    for (const connection of new Set(connections.values())) driver.run(() => connection.orphan());
  }

  portOfPath(path: string): number {
    return this.pathPorts.getOrInsertComputed(path, () => -1 - this.pathPorts.size);
  }

  /** Starts the handshake with a port of another node, or of this node. */
  connect(route: Route, port: number, localPort?: number): Connection {
    return this.open(this.newName(), route, [localPort || this.nic.freePort(this.listeners), port]);
  }

  /** Returns the established connections to other nodes, oldest first. */
  established(): Connection[] {
    return [...new Set(this.connections.values())].filter(
      ({ isOpen, route, user }) => isOpen && !route.isLocal && user !== undefined,
    );
  }

  forget(connection: Connection): void {
    this.allEnds.delete(connection.id);
    for (const name of [connection.id, otherEnd(otherEnd(connection.id))]) {
      if (this.connections.get(name) === connection) this.connections.delete(name);
    }
  }

  private newName(): string {
    return `${this.nic.owner.name}/${++this.opened}`;
  }

  private open(socket: string, route: Route, ports: readonly [number, number]): Connection {
    const connection = new Connection(this, socket, route, ports);
    this.connections.set(socket, connection);
    this.allEnds.set(socket, connection);
    this.driver.atEndOfEvent(() => connection.start());
    return connection;
  }

  private receive(segment: Segment, from: Route): void {
    const { socket, flag, seq } = segment;
    const connection = this.connections.get(socket) ?? this.admit(segment, from);
    if (connection !== undefined) return connection.receive(segment);
    if (seq === undefined && flag !== 'probe') return;
    this.driver.send(from, 'tcp.reset', { flag: 'reset', socket: otherEnd(socket), ack: 0 });
  }

  /** Creates the server's end of a connection, if the segment is a SYN for a listening port. */
  private admit({ socket, hello }: Segment, from: Route): Connection | undefined {
    if (hello === undefined || !socket.endsWith('>')) return undefined;
    const [remotePort, port] = hello;
    const listener = this.listeners.get(port);
    if (listener === undefined) return undefined;
    if (!this.nic.reaches(listener.address, from)) {
      this.nic.owner.env.log(
        `refused a connection from ${from.node}, because port ${port} is bound to ` +
          `${listener.address}; listen on 0.0.0.0 to accept other nodes`,
      );
      return undefined;
    }
    const connection = this.open(socket + this.newName(), from, [port, remotePort]);
    this.connections.set(socket, connection);
    connection.user = {
      onOpen: () =>
        this.listeners.get(port) === listener ? listener.accept(connection) : connection.reset(),
      onData: () => true,
      onProgress() {},
      onError() {},
    };
    return connection;
  }
}

export const tcpStack: (owner?: SimulatedProcess) => TcpStack = perProcess(
  (owner) => new TcpStack(owner),
);
