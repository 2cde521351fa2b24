import type { Incarnation } from '../node/incarnation.ts';
import type { Fate } from './fate.ts';
import type { Lane, Link } from './link.ts';
import type { Interceptor, MessageOverride, Overrides } from './override.ts';
import { forceFate, toOverride, undoesFaults } from './override.ts';
import { profileByName, type NetworkProfile } from './profile.ts';

interface NetworkState {
  readonly kernel: { readonly now: number };
  readonly profile: NetworkProfile;
  readonly overrides: Overrides;
  readonly interceptor: Interceptor | undefined;
  forcedUntilUs: number;
  endpoint(id: string): Pick<Incarnation, 'labels'> | undefined;
}

/**
 * Decides the latency, loss, duplication and corruption of each message, in three stages: a random
 * draw from the network profile, the active faults, and a plan's override or the interceptor.
 */
export class FateDecider {
  private readonly network: NetworkState;
  /** Reused for all messages, which is safe because one send never starts inside another. */
  private readonly fate: Fate = {
    isLost: false,
    delayUs: 0,
    copies: 1,
    isDamaged: false,
    copyLaterUs: 0,
    departure: undefined,
  };
  /** The last message's fate before faults and overrides changed it. */
  private readonly drawn = { isLost: false, delayUs: 0, copies: 1 };

  constructor(network: NetworkState) {
    this.network = network;
  }

  decide(
    link: Link,
    lane: Lane,
    n: number,
    bytes: number,
    isReply: boolean,
    sender?: Incarnation,
  ): Fate {
    const { fate } = this;
    this.draw(link, lane, isReply);
    link.shape(fate, lane, bytes);
    // Even a lost message occupies the sender's network card. Messages to self bypass the card.
    const usesCard = sender?.hardware !== undefined && link.from !== link.to;
    fate.departure = usesCard ? sender.depart(bytes) : undefined;
    const override = lane.overrides?.get(n);
    if (override !== undefined || (this.network.interceptor !== undefined && !fate.isLost)) {
      const unforced = { ...fate };
      if (override === undefined) this.intercept(link, lane, n, isReply);
      else this.applyOverride(override);
      this.recordConflicts(link, lane, isReply, unforced);
    }
    return fate;
  }

  /** Returns the override with which a plan reproduces the last message's fate. */
  lastAsOverride(link: Link, lane: Lane, n: number): MessageOverride {
    const { fate } = this;
    const { delayUs, isLost, copies } = this.drawn;
    const override = lane.overrides?.get(n);
    const isChanged = fate.delayUs !== delayUs || fate.isLost !== isLost || fate.copies !== copies;
    const isFault = override === undefined ? isChanged : override.untilHeal === true;
    // An override that stands for a fault must end when the world heals, as the fault would.
    const until = isFault && !this.network.overrides.isHealed && { untilHeal: true };
    return { link: link.name, type: lane.type, n, fate: toOverride(fate), ...until };
  }

  private draw(link: Link, { fateSource }: Lane, isReply: boolean): void {
    const { fate, drawn } = this;
    const { profile } = this.network;
    fate.copies = 1;
    fate.copyLaterUs = 0;
    fate.isDamaged = false;
    fateSource.next();
    if (isReply) fateSource.reply(profile, fate);
    else fateSource.request(profile, fate);
    if (profile.regionUs !== undefined) fate.delayUs += this.betweenRegions(link, profile.regionUs);
    drawn.isLost = fate.isLost;
    drawn.delayUs = fate.delayUs;
    drawn.copies = fate.copies;
  }

  private intercept({ name, from, to }: Link, { type }: Lane, n: number, isReply: boolean): void {
    const { delayUs } = this.fate;
    const forced = this.network.interceptor!({ link: name, from, to, type, n, isReply, delayUs });
    if (forced === undefined) return;
    forceFate(forced, this.fate);
    this.extendForcedPeriod();
  }

  private applyOverride(override: MessageOverride): void {
    const { overrides } = this.network;
    overrides.apply(override, this.fate);
    if (override.untilHeal === true && !overrides.isHealed) this.extendForcedPeriod();
  }

  private extendForcedPeriod(): void {
    const { network, fate } = this;
    network.forcedUntilUs = Math.max(network.forcedUntilUs, network.kernel.now + fate.delayUs);
  }

  /** Records if a forced fate outruns the network or undoes a fault, which a test may rely on. */
  private recordConflicts(link: Link, lane: Lane, isReply: boolean, unforced: Fate): void {
    const { fate, network } = this;
    const minUs = fate.delayUs < unforced.delayUs ? this.minLatencyUs(link, isReply) : 0;
    if (fate.delayUs < minUs) network.overrides.hasOutrunNetwork = true;
    if (undoesFaults(fate, unforced, this.drawn.delayUs - minUs))
      for (const id of link.shapingFaults(lane)) network.overrides.undoneFaults.add(id);
  }

  /**
   * Returns the shortest time that a message can take on a link. A constant-latency profile sets no
   * minimum, because shrinking substitutes it for a random one and keeps the drawn latencies.
   */
  private minLatencyUs(link: Link, isReply: boolean): number {
    const { latencyUs, requestDelayMs, regionUs = {}, steady } = this.network.profile;
    const baseUs = latencyUs === profileByName(steady).latencyUs ? 1 : latencyUs[0];
    return baseUs + (isReply ? 0 : 1000 * requestDelayMs[0]) + this.betweenRegions(link, regionUs);
  }

  private betweenRegions(link: Link, regionUs: Readonly<Record<string, number>>): number {
    const regionOf = (id: string): string => this.network.endpoint(id)?.labels['region'] ?? 'us';
    const [a, b] = [regionOf(link.from), regionOf(link.to)];
    return regionUs[a < b ? `${a}>${b}` : `${b}>${a}`] ?? 0;
  }
}
