/**
 * Provokes recoveries, such as elections, and disturbs a node in the middle of one. A single fault
 * rarely does harm, because the other nodes repair the damage at once. These strategies therefore
 * also keep the nodes that could repair it out of the way.
 */
import type { FaultAction, InterceptedMessage } from '../../../../sim/index.ts';
import type { InjectedFault } from '../../../definitions/define/tester.ts';
import type { Injector, Strategy } from './injector.ts';

/** The number of outages after which the network works normally again. */
const MAX_OUTAGES = 8;

const DOWN_MS = 1;

/** Keeps one server at a time isolated, or deaf to one type of message. */
class Outages {
  /** The latest outage. Undefined before the first one. */
  current: FaultAction | undefined;
  private readonly injector: Injector;
  private readonly isPartial: boolean;
  private nextMs: number;
  private left = MAX_OUTAGES;

  /** @param isPartial if true, an outage blocks only one type of message */
  constructor(injector: Injector, isPartial: boolean = injector.random.chance(3, 4)) {
    this.injector = injector;
    this.isPartial = isPartial;
    this.nextMs = injector.drawStartMs();
  }

  /** Starts the next outage if the previous one has ended. */
  advance(): void {
    const { world, random, servers, survey } = this.injector;
    if (world.now() < this.nextMs || this.left-- <= 0 || servers.length === 0) return;
    const toServers = survey.messages.filter(({ to }) => servers.includes(to));
    const internal = toServers.filter(({ from }) => servers.includes(from));
    const messages = internal.length > 0 ? internal : toServers;
    if (!this.isPartial || messages.length === 0) return this.isolate(random.pick(servers));
    const { to, type } = random.pick(messages);
    this.start({ kind: 'cut', to, types: [type] });
  }

  /** Replaces the current outage with one that separates some nodes from the other servers. */
  isolate(...nodes: string[]): void {
    const others = this.injector.servers.filter((id) => !nodes.includes(id));
    if (others.length > 0) this.start({ kind: 'partition', groups: [nodes, others] });
  }

  private start(fault: InjectedFault): void {
    const { injector, current } = this;
    const ms = this.isPartial ? injector.drawMs(1, 4) : injector.drawMs(2, 6);
    const started = injector.add(fault, ms);
    this.nextMs = injector.world.now() + ms;
    if (started === undefined) return;
    if (current !== undefined) injector.end(current, started.atMs);
    this.current = started;
  }
}

/**
 * Restarts a node between two writes of one event, and isolates the sender of the event's message,
 * whose retry would complete the writes.
 */
const halfDoneWrites: Strategy = (injector) => {
  const { random } = injector;
  const outages = new Outages(injector);
  let left = random.between(2, 4);
  return {
    onStep({ node, peer, write, isLaterWrite }) {
      outages.advance();
      if (isLaterWrite !== true || left === 0 || outages.current === undefined) return;
      if (!injector.canName(node) || random.chance(1, 2)) return;
      const place = { node, ...write, when: 'before', downMs: DOWN_MS } as const;
      if (injector.add({ kind: 'crash-point', ...place }, DOWN_MS) === undefined) return;
      left--;
      if (peer !== undefined && injector.canName(peer)) outages.isolate(peer);
    },
  };
};

/**
 * Restarts a node that sends an unusual type of message. At most one of the event's messages gets
 * through, and only after the node has had time to recover without knowing of it.
 */
const forgottenMessages: Strategy = (injector) => {
  const { random, world, servers } = injector;
  const outages = new Outages(injector);
  const usual = usualTypes(injector);
  let left = random.pick([1, 2, 2, 4]);
  let last = { event: -1, lateMs: 0, recoveredMs: 0, beforeSurvivor: 0 };
  const restartSender = ({ from: node, type }: InterceptedMessage): void => {
    if (usual.has(type) || !servers.includes(node)) return;
    if (injector.add({ kind: 'crash', node }, DOWN_MS) === undefined) return;
    const lateMs = injector.drawMs(0.05, 1);
    const beforeSurvivor = random.below(servers.length);
    last = { event: world.events, lateMs, recoveredMs: world.now() + lateMs, beforeSurvivor };
    left--;
  };
  return {
    onMessage(message) {
      outages.advance();
      if (left > 0 && outages.current !== undefined && world.now() >= last.recoveredMs)
        restartSender(message);
      if (last.event !== world.events) return undefined;
      const survives = last.beforeSurvivor-- === 0;
      return survives ? injector.delay(message, last.lateMs) : injector.withhold(message);
    },
  };
};

/** Interrupts either the writes or the messages of a recovery. */
export const interruptedRecoveries: Strategy = (injector) => {
  const { survey, random } = injector;
  const hitsWrites = survey.hasLaterWrites && random.chance(3, 4);
  return (hitsWrites ? halfDoneWrites : forgottenMessages)(injector);
};

/**
 * Cuts off each server that ends a recovery, such as a new leader, sometimes with a few peers. Such
 * a server handles an unusual type of message, and reacts by sending a usual one to a server.
 */
export const interruptedTakeovers: Strategy = (injector) => {
  const { random, world, servers } = injector;
  const outages = new Outages(injector, false);
  const usual = usualTypes(injector);
  let left = MAX_OUTAGES;
  let lastEvent = -1;
  return {
    onStep({ node, peer, reaction }) {
      outages.advance();
      if (reaction === undefined || usual.has(reaction.handled) || !usual.has(reaction.sent))
        return;
      if (!servers.includes(node) || !servers.includes(peer!) || lastEvent === world.events) return;
      lastEvent = world.events;
      if (random.chance(3, 4) && left-- > 0)
        outages.isolate(...servers.filter((id) => id === node || random.chance(1, 5)));
    },
  };
};

/** Returns the types of message of normal operation. A run often starts with an election. */
export function usualTypes({ survey: { messages } }: Injector): Set<string> {
  return new Set(messages.slice(messages.length >> 1).map(({ type }) => type));
}
