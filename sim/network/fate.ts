import type { Departure } from '../hardware/departure.ts';
import { avalanche, exponential, scale } from '../random/bits.ts';
import type { Random } from '../random/random.ts';
import type { Streams } from '../random/streams.ts';
import type { NetworkProfile, Range } from './profile.ts';

/** The outcome for one message. The network draws it, then faults and overrides may change it. */
export interface Fate {
  isLost: boolean;
  /** One-way latency in µs. For a lost message, the time until it is lost. */
  delayUs: number;
  copies: 1 | 2;
  isDamaged: boolean;
  /** For a duplicated message, the delay between the first and second copy, in µs. */
  copyLaterUs: number;
  /** When the message leaves the sender's network card. Undefined if it leaves immediately. */
  departure: Departure | undefined;
}

/**
 * Decides the latency, loss and duplication of the messages of one type on one link. Each source
 * has its own random stream, so adding or removing a message does not affect other types or links.
 *
 * Each message consumes exactly one draw, regardless of the profile and faults. Individual
 * decisions use independent hashes of that draw, and are only computed when needed.
 */
export class FateSource {
  private readonly random: Random;
  private drawn = 0;
  /** Whether the previous message was lost or duplicated. Used to generate bursts. */
  private wasLost = false;
  private wasTwice = false;
  /** Base latency of the previous message in µs, or 0 before the first message. */
  private baseUs = 0;

  constructor(streams: Streams, link: string, type: string) {
    this.random = streams.stream(`net/${link}/${type}`);
  }

  /** Draws the one random number from which the next message's fate is derived. */
  next(): void {
    this.drawn = this.random.uint32();
  }

  /** Fills in the fate of a request or one-way message. */
  request(profile: NetworkProfile, fate: Fate): void {
    const wait = this.range(2, profile.requestDelayMs) * 1000;
    fate.isLost = this.isLost(profile, profile.requestLossPpm);
    fate.delayUs = this.latency(profile) + wait;
    this.repeat(profile, fate);
  }

  reply(profile: NetworkProfile, fate: Fate): void {
    fate.delayUs = this.latency(profile);
    fate.isLost = this.isLost(profile, profile.replyLossPpm);
    this.repeat(profile, fate);
    if (fate.isLost || !this.happens(2, profile.longReplyPpm)) return;
    // Use labrpc's formula for a long reply delay: 200 + rand(1 + rand(2000)) ms.
    const holdMs = 200 + scale(this.draw(4), 1 + scale(this.draw(3), 2000));
    fate.delayUs += holdMs * 1000;
  }

  /** Returns the µs until a labrpc caller learns that the server is unreachable. */
  disconnected(profile: NetworkProfile): number {
    return Math.max(1, this.range(3, profile.disconnectedMs) * 1000);
  }

  private isLost({ burstPpm }: NetworkProfile, lossPpm: number): boolean {
    if (!this.happens(9, burstPpm)) this.wasLost = this.happens(1, lossPpm);
    return this.wasLost;
  }

  /** Decides whether the message is duplicated, and draws the extra delay of the second copy. */
  private repeat(profile: NetworkProfile, fate: Fate): void {
    if (!this.happens(10, profile.burstPpm)) this.wasTwice = this.happens(7, profile.duplicatePpm);
    if (!this.wasTwice) return;
    fate.copies = 2;
    fate.copyLaterUs = exponential(this.draw(8), profile.latencyUs[1]);
  }

  private latency(profile: NetworkProfile): number {
    const { tailPpm, tailUs, latencyUs, meanExtraUs, sameLatencyPpm } = profile;
    if (this.baseUs === 0 || !this.happens(11, sameLatencyPpm)) {
      this.baseUs = this.range(0, this.happens(5, tailPpm) ? tailUs : latencyUs);
    }
    return meanExtraUs === 0 ? this.baseUs : this.baseUs + exponential(this.draw(6), meanExtraUs);
  }

  private happens(i: number, ppm: number): boolean {
    return ppm > 0 && scale(this.draw(i), 1_000_000) < ppm;
  }

  private range(i: number, range: Range): number {
    // Destructure by index, because `[lo, hi]` would run an iterator for every message.
    const { 0: lo, 1: hi } = range;
    return lo === hi ? lo : lo + scale(this.draw(i), hi - lo + 1);
  }

  private draw(i: number): number {
    return avalanche(this.drawn + Math.imul(i, 0x9e3779b9)) >>> 0;
  }
}
