import type { Owner } from '../kernel/event.ts';
import type { Fate } from './fate.ts';

/** Identifies the messages of one type on one link. */
export interface MessageType {
  readonly type: string;
}

/** A fault's view of a message in flight. */
export interface UnderWay {
  /** The incarnation that waits for the message. Undefined if it is only determined on arrival. */
  readonly receiver: Owner | undefined;
  /** A fault sets this to drop the message when it arrives. */
  isEvicted: boolean;
}

/** The effect of an active fault on one link. All fields are optional. */
export interface LinkEffect {
  /** The message types that the effect applies to. Default: all types. */
  readonly types?: ReadonlySet<string> | undefined;
  /** Called for every message that the effect applies to. */
  readonly meets?: (() => void) | undefined;
  /** If true, the link drops messages, both when they are sent and when they arrive. */
  readonly isCut?: boolean;
  /** If set, arriving messages are held until the fault calls `release`. */
  readonly holds?: (release: () => void) => void;
  /** Called when a message is sent. May modify `fate` to delay, lose, duplicate or corrupt it. */
  readonly shape?: (fate: Fate, lane: MessageType, bytes: number) => void;
  /** Called for each message that is sent and not lost immediately. */
  readonly sent?: (message: UnderWay) => void;
  /** Called when a message reaches the end of the link, even if it is then dropped. */
  readonly arrived?: (message: UnderWay) => void;
}

/** An active network fault: which links it covers, and what it does to them. */
export interface LinkRule {
  /** The ID of the fault, if an override could undo its effect. */
  readonly faultId?: string;
  covers(from: string, to: string): boolean;
  /** Creates the effect for a covered link. Called once per link, when the link is first used. */
  effectOn(link: { readonly name: string }): LinkEffect;
}

/**
 * The active network faults. A link only recomputes which faults cover it when one is added or
 * removed, so the cost of a message does not depend on the number of nodes or on past faults.
 */
export class LinkRules {
  readonly inForce: LinkRule[] = [];
  /** Incremented whenever a rule is added or removed. */
  version = 0;

  add(rule: LinkRule): () => void {
    this.inForce.push(rule);
    this.version++;
    return () => {
      this.inForce.splice(this.inForce.indexOf(rule), 1);
      this.version++;
    };
  }
}
