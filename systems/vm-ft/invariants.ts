import type { EventInvariant } from '../../harness/index.ts';
import type { Env, World } from '../../sim/index.ts';
import type { FtHost, HostEvent, HostRole } from './contract.ts';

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
   * Returns the host with this role in the newest primary-backup pair. Returns undefined unless
   * both hosts of the pair are running, because a crash could then destroy the last guest.
   */
  expendable(role: HostRole): string | undefined {
    const paired = [...this.hosts.values()]
      // Skip outdated entries. A host that restarts while it is paused has lost its guest, but its
      // new incarnation has not registered yet.
      .filter(({ env }) => this.world.machine(env.id).life?.incarnation === env.incarnation)
      .map(({ env, host }) => ({ id: env.id, ...host.status() }))
      .filter(({ isPaired }) => isPaired);
    const newest = Math.max(0, ...paired.map(({ generation }) => generation));
    const pair = paired.filter(({ generation }) => generation === newest);
    return pair.length === 2 ? pair.find((host) => host.role === role)?.id : undefined;
  }
}

type HostInvariant = EventInvariant<HostEvent, HostObserver, { readonly buffer: number }>;

const sameState: HostInvariant = {
  name: 'both guests are in the same state at each entry',
  needs: ['entry'],
  start() {
    const states = new Map<string, string>();
    return (event, { node }) => {
      if (event.type !== 'entry') return undefined;
      const entry = `entry ${event.sn} of generation ${event.generation}`;
      const first = states.get(entry);
      if (first === undefined) states.set(entry, event.guest);
      if (first === undefined || first === event.guest) return undefined;
      const difference = `is in state "${event.guest}", but the primary's was in "${first}"`;
      return {
        message: `at ${entry}, the guest on ${node} ${difference}`,
        kind: 'the guests differ',
      };
    };
  },
};

const boundedBuffer: HostInvariant = {
  name: 'the guest stops when the buffer is full',
  needs: ['entry', 'acknowledged'],
  start(_, { params: { buffer } }) {
    const acknowledged = new Map<number, number>();
    const logged = new Map<number, number>();
    return (event, { node }) => {
      const { type, generation } = event;
      const upTo = acknowledged.get(generation) ?? 0;
      if (type === 'acknowledged') acknowledged.set(generation, Math.max(upTo, event.sn));
      // The first report of a log entry comes from the primary, so skip repeated reports.
      if (type !== 'entry' || event.sn <= (logged.get(generation) ?? 0)) return undefined;
      logged.set(generation, event.sn);
      // Allow one extra entry, because one guest step can log an interrupt and an input or output.
      if (event.sn - upTo <= buffer + 1) return undefined;
      return `${node} has ${event.sn - upTo} unacknowledged entries, but the limit is ${buffer}`;
    };
  },
};

const oneLiveHost: HostInvariant = {
  name: 'one host goes live in a generation',
  needs: ['live'],
  start() {
    const live = new Map<number, string>();
    return ({ type, generation }, { node }) => {
      if (type !== 'live') return undefined;
      const first = live.get(generation) ?? node;
      live.set(generation, first);
      if (first === node) return undefined;
      return `${first} and ${node} both went live in generation ${generation}`;
    };
  },
};

const outputRule: HostInvariant = {
  name: 'no output leaves before the backup can follow',
  needs: ['output', 'received'],
  start() {
    const received = new Map<number, number>();
    return (event, { node }) => {
      if (event.type === 'received') received.set(event.generation, event.ic);
      const reach = received.get(event.generation) ?? 0;
      if (event.type !== 'output' || reach >= event.ic) return undefined;
      return (
        `${node} released the output of step ${event.ic}, ` +
        `but the backup can reach only ${reach}`
      );
    };
  },
};

/**
 * All invariants except the Output Rule. Without the Output Rule check, a run with a bug continues
 * until a client sees the effect.
 */
export const stateInvariants: readonly HostInvariant[] = [sameState, boundedBuffer, oneLiveHost];

export const invariants: readonly HostInvariant[] = [...stateInvariants, outputRule];
