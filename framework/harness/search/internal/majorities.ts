import type { InterceptedMessage } from '../../../../sim/index.ts';
import type { Strategy } from './injector.ts';

/** The number of rounds after which the network works normally again. */
const MAX_ROUNDS = 60;

/** The requests that one node sends to servers in one event. */
interface RequestRound {
  readonly event: number;
  /** The servers that the round does not reach. */
  readonly missed: readonly string[];
  readonly lateMs: number;
}

/**
 * Lets each broadcast reach only a bare majority, and another one each time. Two rounds then have
 * as little in common as the protocol allows, while it still makes progress. Some rounds reach only
 * one server, or are late as a whole.
 */
export const bareMajorities: Strategy = (injector) => {
  const { random, world, servers } = injector;
  const lateEighths = random.pick([0, 3, 5, 8]);
  const singleEighths = random.pick([0, 0, 1, 4]);
  const maxLateTimeouts = random.pick([1, 2, 4]);
  const fromMs = random.chance(1, 2) ? 0 : injector.drawStartMs();
  /** For each type of message, true if its rounds may be late or reach only one server. */
  const roughTypes = new Map<string, boolean>();
  const drawRound = ({ from, type }: InterceptedMessage): RequestRound => {
    const isRough = roughTypes.get(type) ?? random.chance(2, 3);
    roughTypes.set(type, isRough);
    const others = random.shuffle(servers.filter((id) => id !== from));
    const isSingle = isRough && random.chance(singleEighths, 8);
    const isLate = isRough && random.chance(lateEighths, 8);
    return {
      event: world.events,
      missed: others.slice(0, isSingle ? servers.length - 1 : (servers.length - 1) >> 1),
      lateMs: isLate ? injector.drawMs(0, maxLateTimeouts) : 0,
    };
  };
  let round: RequestRound | undefined;
  let rounds = 0;
  return {
    onMessage(message) {
      if (message.isReply || !servers.includes(message.to) || world.now() < fromMs)
        return undefined;
      if (round?.event !== world.events) {
        if (++rounds > MAX_ROUNDS) return undefined;
        round = drawRound(message);
      }
      const isMissed = round.missed.includes(message.to);
      return isMissed ? injector.withhold(message) : injector.delay(message, round.lateMs);
    },
  };
};

/**
 * Gives each receiver of a broadcast its own fate. The message is on time for one receiver, late
 * for some and lost for a minority, so that other requests can overtake a quorum as it forms.
 */
export const scatteredBroadcasts: Strategy = (injector) => {
  const { random, world, servers, survey } = injector;
  const toServers = survey.messages.filter(({ to }) => servers.includes(to));
  /** The servers that receive each type of message. */
  const receivers = new Map<string, string[]>();
  for (const [type, messages] of Map.groupBy(toServers, (one) => one.type))
    receivers.set(type, [...new Set(messages.map(({ to }) => to))]);
  const maxLateTimeouts = random.pick([0.5, 1, 1, 3]);
  /** For each type of message, true if it is late in this run. */
  const lateTypes = new Map<string, boolean>();
  let round = { event: -1, order: servers };
  let rounds = 0;
  return {
    onMessage(message) {
      const { from, to, type, isReply } = message;
      if (isReply || !servers.includes(to)) return undefined;
      const group = receivers.get(type) ?? servers;
      if (round.event !== world.events) {
        if (++rounds > MAX_ROUNDS) return undefined;
        round = { event: world.events, order: random.shuffle(group.filter((id) => id !== from)) };
      }
      const rank = round.order.indexOf(to);
      if (rank >= round.order.length - ((group.length - 1) >> 1)) return injector.withhold(message);
      const isLate = lateTypes.get(type) ?? random.chance(1, 2);
      lateTypes.set(type, isLate);
      // A sender that belongs to the group is itself the member that is on time.
      if (!isLate || (rank === 0 && !group.includes(from))) return undefined;
      return injector.delay(message, injector.drawMs(0, maxLateTimeouts));
    },
  };
};
