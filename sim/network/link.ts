import { hashString } from '../kernel/digest.ts';
import type { Streams } from '../random/streams.ts';
import type { EventLabel } from '../kernel/event.ts';
import type { TypeCounter } from './counters.ts';
import type { Endpoint } from './endpoint.ts';
import { FateSource, type Fate } from './fate.ts';
import type { LinkEffect, LinkRule, LinkRules, UnderWay } from './link-rules.ts';
import type { MessageOverride } from './override.ts';

export interface ReplyRoute {
  /** The link from the caller to the replying node. `link` is the reverse link. */
  readonly requestLink: Link;
  readonly link: Link;
  readonly lane: Lane;
}

/** The state shared by all messages of one type on one link. */
export class Lane {
  readonly type: string;
  readonly label: EventLabel;
  readonly fateSource: FateSource;
  readonly overrides: ReadonlyMap<number, MessageOverride> | undefined;
  /** Sequence number of the next message. */
  n = 0;
  /** Cached route for the replies to requests of this type on this link. Set by the first reply. */
  replyRoute: ReplyRoute | undefined = undefined;
  /**
   * The traffic counter for this message type, cached when the first message is sent. Stays
   * undefined for reply types, because replies are not counted separately.
   */
  counter: TypeCounter | undefined = undefined;

  constructor(
    streams: Streams,
    link: string,
    type: string,
    overrides: ReadonlyMap<number, MessageOverride> | undefined,
  ) {
    this.type = type;
    this.label = { label: type, labelHash: hashString(type), place: link };
    this.fateSource = new FateSource(streams, link, type);
    this.overrides = overrides;
  }
}

/** A directed link from one node to another, with the effects of the faults that cover it. */
export class Link {
  readonly name: string;
  /** Hash of the name, for the digest. */
  readonly hash: number;
  readonly from: string;
  readonly to: string;
  readonly lanes: Map<string, Lane> = new Map();
  /** Cached destination. Undefined until the destination node exists. */
  endpoint: Endpoint | undefined = undefined;
  /** The time at which the last message that a clog has released arrives. */
  drainedUs = -1;
  private readonly rules: LinkRules;
  private version = 0;
  private effects = new Map<LinkRule, LinkEffect>();
  private hasEffects = false;

  constructor(from: string, to: string, rules: LinkRules) {
    this.name = linkName(from, to);
    this.hash = hashString(this.name);
    this.from = from;
    this.to = to;
    this.rules = rules;
  }

  /** Returns true if a fault blocks messages of this type. */
  isCut(type: string): boolean {
    if (this.isQuiet()) return false;
    for (const effect of this.effects.values()) {
      if (effect.isCut === true && concerns(effect, type)) return true;
    }
    return false;
  }

  /** Lets the active faults delay, lose, duplicate or corrupt a message by modifying `fate`. */
  shape(fate: Fate, lane: Lane, bytes: number): void {
    if (this.isQuiet()) return;
    for (const effect of this.effects.values()) {
      if (effect.shape !== undefined && concerns(effect, lane.type))
        effect.shape(fate, lane, bytes);
    }
  }

  /** Returns the IDs of the faults that {@link shape} has just applied to a message. */
  shapingFaults({ type }: Lane): string[] {
    return [...this.effects].flatMap(([{ faultId }, effect]) =>
      effect.shape !== undefined && concerns(effect, type) ? (faultId ?? []) : [],
    );
  }

  /** Returns the function that holds arriving messages of this type, if a fault is holding them. */
  holder(type: string): ((release: () => void) => void) | undefined {
    if (this.isQuiet()) return undefined;
    for (const effect of this.effects.values()) {
      if (effect.holds !== undefined && concerns(effect, type)) return effect.holds;
    }
    return undefined;
  }

  /** Notifies the faults that track in-flight messages that one was sent or has arrived. */
  notifyFaults(what: 'sent' | 'arrived', type: string, message: UnderWay): void {
    if (this.isQuiet()) return;
    for (const effect of this.effects.values()) {
      if (effect[what] !== undefined && concerns(effect, type)) effect[what](message);
    }
  }

  /** Returns true if no fault covers this link. This is the common case and must be fast. */
  private isQuiet(): boolean {
    if (this.version !== this.rules.version) this.refresh();
    return !this.hasEffects;
  }

  /**
   * Recomputes which faults cover this link. Faults that are still active keep their effect
   * objects.
   */
  private refresh(): void {
    this.version = this.rules.version;
    const before = this.effects;
    this.effects = new Map();
    for (const rule of this.rules.inForce) {
      if (!rule.covers(this.from, this.to)) continue;
      this.effects.set(rule, before.get(rule) ?? rule.effectOn(this));
    }
    this.hasEffects = this.effects.size > 0;
  }
}

/** Returns true if the effect applies to this message type, and if so calls its `meets` hook. */
function concerns({ types, meets }: LinkEffect, type: string): boolean {
  if (types !== undefined && !types.has(type)) return false;
  meets?.();
  return true;
}

/** Returns the name that plans and random streams use for a link: `from>to`. */
export function linkName(from: string, to: string): string {
  return `${from}>${to}`;
}
