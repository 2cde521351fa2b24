/**
 * Paxos for a sequence of values, with one instance of the algorithm per value (§3). The interface
 * follows lab 3 of MIT 6.824 (2015), including its way to discard instances that no server needs.
 */
import type { Env } from '../../sim/index.ts';
import {
  type AcceptorState,
  consensusRules,
  type ConsensusRules,
  INITIAL_STATE,
  Instance,
  type InstanceHost,
  type MessageType,
} from './consensus.ts';
import type { PaxosConfig, PaxosPeer, Status } from './contract.ts';
import { type LeaderRules, leaderRules } from './leader.ts';
import { RoundTrip } from './round-trip.ts';

export interface PaxosRules extends ConsensusRules, LeaderRules {
  /**
   * Returns the lowest instance number that some server may still need.
   * @param done for each server, the highest instance that it no longer needs, or undefined if
   *   that is unknown
   */
  min(done: readonly (number | undefined)[]): number;
}
export const paxosRules: PaxosRules = {
  ...consensusRules,
  ...leaderRules,
  min: (done) => 1 + Math.min(...done.map((seq = -1) => seq)),
};

/**
 * A message for Paxos instance `seq`. It also carries the highest instance that the sender no
 * longer needs, so that peers can discard old instances.
 */
interface Envelope {
  readonly seq: number;
  readonly done: number | undefined;
  readonly content: never;
}

export const MIN_FILE = 'min';
export const fileOf = (seq: number): string => `instance ${seq}`;
/** Returns the instance of a file, or NaN for any other file. */
export const seqOf = (file: string): number => Number(file.split(' ')[1]);
const TYPES = [
  'prepare',
  'promise',
  'accept',
  'accepted',
  'refused',
  'decided',
  'ping',
  'pong',
] as const;

/**
 * One server's Paxos implementation. It routes each message to its instance, and discards the
 * instances that no server needs any more.
 */
export class Paxos implements PaxosPeer {
  protected readonly rules: PaxosRules;
  private readonly env: Env;
  private readonly config: PaxosConfig;
  private readonly instances = new Map<number, Instance>();
  /** For each server, the highest instance for which it is known to have called `done`. */
  private readonly doneBy = new Map<string, number>();
  private readonly roundTrip = new RoundTrip();
  /** The first instance that has not been forgotten. */
  private min = 0;

  constructor(env: Env, config: PaxosConfig, rules: PaxosRules) {
    this.env = env;
    this.config = config;
    this.rules = rules;
    this.forgetBelow(env.disk.load(MIN_FILE, 0));
    for (const file of env.disk.list()) {
      const seq = seqOf(file);
      if (seq >= this.min) this.instance(seq, env.disk.load<AcceptorState>(file, INITIAL_STATE));
      // A crash can interrupt or undo the removal of a forgotten instance.
      else if (seq < this.min) env.disk.remove(file);
    }
    for (const type of TYPES) {
      env.receive({ [type]: (message: Envelope, from) => this.onMessage(type, message, from) });
    }
  }

  start(seq: number, value: unknown): void {
    if (seq >= this.min) this.instance(seq).propose(value);
  }

  status(seq: number): Status {
    if (seq < this.min) return { is: 'forgotten' };
    const chosen = this.instances.get(seq)?.chosen;
    return chosen === undefined ? { is: 'pending' } : { is: 'decided', value: chosen.value };
  }

  done(seq: number): void {
    this.env.show({ done: seq });
    this.noteDone(this.env.id, seq);
  }

  protected createInstance(host: InstanceHost, state: AcceptorState): Instance {
    return new Instance(host, this.rules, state);
  }

  private onMessage(type: MessageType, { seq, done, content }: Envelope, from: string): void {
    if (done !== undefined) this.noteDone(from, done);
    if (seq >= this.min) this.instance(seq)[type](content, from);
  }

  private noteDone(server: string, done: number): void {
    const { doneBy } = this;
    if (done <= (doneBy.get(server) ?? -1)) return;
    doneBy.set(server, done);
    const min = this.rules.min(this.config.servers.map((id) => doneBy.get(id)));
    if (min <= this.min) return;
    // Persist the lowest instance number that is still needed (`min`) before deleting the instances
    // below it. Otherwise a restarted acceptor would treat a deleted instance as new.
    this.env.disk.save(MIN_FILE, JSON.stringify(min));
    this.forgetBelow(min);
  }

  private forgetBelow(min: number): void {
    const { env, instances } = this;
    this.min = min;
    env.show({ min });
    this.config.report({ type: 'forgot', min });
    for (const [seq, instance] of instances) {
      if (seq >= min) continue;
      instance.stopProposing();
      instances.delete(seq);
      env.disk.remove(fileOf(seq));
    }
  }

  /** Returns the instance `seq`, and creates it if necessary. */
  private instance(seq: number, saved: AcceptorState = INITIAL_STATE): Instance {
    let instance = this.instances.get(seq);
    if (instance === undefined) {
      instance = this.createInstance(this.hostOf(seq), saved);
      this.instances.set(seq, instance);
    }
    return instance;
  }

  private hostOf(seq: number): InstanceHost {
    const { env, config } = this;
    return {
      env,
      config,
      seq,
      roundTrip: this.roundTrip,
      save: (state) => env.disk.save(fileOf(seq), JSON.stringify(state)),
      send: (to, type, content) => {
        const message = { seq, done: this.doneBy.get(env.id), content };
        if (to === env.id) this.onMessage(type, message as Envelope, to);
        else env.send(to, type, message);
      },
    };
  }
}
