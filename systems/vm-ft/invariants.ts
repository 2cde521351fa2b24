import type { EventInvariant } from '../../framework/authoring/index.ts';
import type { Env, World } from '../../sim/index.ts';
import type { FtHost, HostEvent, HostRole, HostStatus } from './contract.ts';

/** Tracks the hosts of one run, so that faults can avoid destroying the last copy of the guest. */
export class HostObserver {
  private readonly world: World;
  private readonly hosts = new Map<string, { readonly env: Env; readonly host: FtHost }>();

  constructor(world: World) {
    this.world = world;
  }

  add(env: Env, host: FtHost): void {
    this.hosts.set(env.id, { env, host });
  }

  /**
   * Returns the host that has this role in the newest primary-backup pair, as a target for a fault.
   * Returns undefined unless both hosts of the pair are running, because crashing the only running
   * host would destroy the last copy of the guest.
   */
  expendable(role: HostRole): string | undefined {
    const paired = this.running().filter(({ isPaired }) => isPaired);
    const newest = Math.max(0, ...paired.map(({ generation }) => generation));
    const pair = paired.filter(({ generation }) => generation === newest);
    return pair.length === 2 ? pair.find((host) => host.role === role)?.id : undefined;
  }

  /** Returns true if no host has a copy of the guest. */
  hasLostGuest(): boolean {
    return this.running().every(({ role }) => role === 'spare');
  }

  /**
   * Skips the hosts that have crashed since they registered. A host that restarts during a pause
   * has lost its guest, but does not register its new incarnation until the pause ends.
   */
  private running(): (HostStatus & { readonly id: string })[] {
    return [...this.hosts.values()]
      .filter(
        ({ env }) => this.world.machine(env.id).currentIncarnation?.incarnation === env.incarnation,
      )
      .map(({ env, host }) => ({ id: env.id, ...host.status() }));
  }
}

type HostInvariant = EventInvariant<HostEvent, HostObserver, { readonly buffer: number }>;

const sameState: HostInvariant = {
  name: "the backup's guest is in the same state as the primary's at each log entry",
  needs: ['entry'],
  start() {
    const states = new Map<string, string>();
    return (event, { node }) => {
      if (event.type !== 'entry') return undefined;
      const entry = `entry ${event.sn} of generation ${event.generation}`;
      const primaryState = states.get(entry);
      if (primaryState === undefined) states.set(entry, event.guest);
      if (primaryState === undefined || primaryState === event.guest) return undefined;
      return {
        message:
          `at log ${entry}, the guest on ${node} is in state "${event.guest}", but the ` +
          `primary's guest was in state "${primaryState}"`,
        kind: 'the guests differ',
      };
    };
  },
};

export const boundedBuffer: HostInvariant = {
  name: 'the primary pauses its guest while too many log entries are unacknowledged',
  needs: ['entry', 'acknowledged'],
  start(_, { params: { buffer } }) {
    const acknowledged = new Map<number, number>();
    const logged = new Map<number, number>();
    return (event, { node }) => {
      const { type, generation } = event;
      const upTo = acknowledged.get(generation) ?? 0;
      if (type === 'acknowledged') acknowledged.set(generation, Math.max(upTo, event.sn));
      // Count each log entry only once. The primary reports it first, and the backup reports it
      // again during replay.
      if (type !== 'entry' || event.sn <= (logged.get(generation) ?? 0)) return undefined;
      logged.set(generation, event.sn);
      // Allow one entry more than `buffer`. The primary checks the limit before each instruction,
      // and one instruction can log two entries: an interrupt, and an input or output.
      const count = event.sn - upTo;
      if (count <= buffer + 1) return undefined;
      return `${node} has ${count} unacknowledged entries, but the limit is ${buffer}`;
    };
  },
};

const oneLiveHost: HostInvariant = {
  name: 'at most one host of a primary-backup pair goes live',
  needs: ['live'],
  start() {
    const live = new Map<number, string>();
    return ({ type, generation }, { node }) => {
      if (type !== 'live') return undefined;
      const firstHost = live.get(generation) ?? node;
      live.set(generation, firstHost);
      if (firstHost === node) return undefined;
      return `${firstHost} and ${node} both went live in generation ${generation}`;
    };
  },
};

const outputRule: HostInvariant = {
  name: 'the primary sends output only after the backup has its log entry',
  needs: ['output', 'received'],
  start() {
    const received = new Map<number, number>();
    return (event, { node }) => {
      if (event.type === 'received') received.set(event.generation, event.ic);
      const lastReceivedStep = received.get(event.generation) ?? 0;
      if (event.type !== 'output' || lastReceivedStep >= event.ic) return undefined;
      return (
        `${node} released the output of step ${event.ic}, ` +
        `but the backup can reach only ${lastReceivedStep}`
      );
    };
  },
};

/**
 * All invariants except the Output Rule. A scenario uses this list to let a bug that breaks the
 * Output Rule continue until a client sees its effect.
 */
export const stateInvariants: readonly HostInvariant[] = [sameState, boundedBuffer, oneLiveHost];

export const invariants: readonly HostInvariant[] = [...stateInvariants, outputRule];
