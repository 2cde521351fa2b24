/**
 * @module The contract of Certificate Transparency. An implementation exports `makeCtBrowser` and
 *   `makeCtMonitor`. Faultlab provides the log, which may lie.
 *   `faultlab init certificate-transparency FOLDER` writes a skeleton and a handout.
 */
import type { Env } from '../../sim/index.ts';
import type { Signed } from '../parts/signatures.ts';
import { hashLeaf } from './hashes.ts';

export { EMPTY_ROOT, hashChildren } from './hashes.ts';

/** A certificate binds a name to a key. */
export interface Certificate {
  readonly name: string;
  readonly key: string;
  readonly serial: string;
}

/** Returns the hash of a certificate as a leaf of the log's tree. */
export function leafOf({ name, key, serial }: Certificate): string {
  return hashLeaf(JSON.stringify([name, key, serial]));
}

/** The log's promise to include a leaf within the merge delay: a signed certificate timestamp. */
export type Sct = Signed<{ readonly leaf: string; readonly timeMs: number }>;

/** A signed tree head. All times are read from the log's own clock. */
export type TreeHead = Signed<{
  readonly size: number;
  readonly root: string;
  readonly timeMs: number;
}>;

/** The RPCs of the log that browsers and monitors use. Proofs follow RFC 6962, §2.1. */
export interface CtLog {
  getHead(request: object): TreeHead;
  /** Proves that the tree of `oldSize` leaves is a prefix of the tree of `size` leaves. */
  getConsistency(request: { readonly oldSize: number; readonly size: number }): readonly string[];
  /** Proves that a leaf is among the first `size` leaves, or returns null if it is not. */
  getInclusion(request: {
    readonly leaf: string;
    readonly size: number;
  }): { readonly index: number; readonly proof: readonly string[] } | null;
  /** Returns the certificates from index `from` up to, but not including, `to`. */
  getEntries(request: { readonly from: number; readonly to: number }): readonly Certificate[];
}

/** The settings of a browser or a monitor. */
export interface AuditorConfig {
  readonly log: string;
  /** The other browsers and monitors. They are honest. */
  readonly peers: readonly string[];
  /**
   * The maximum merge delay, in ms. A tree head whose time is more than this much later than an
   * SCT's time must include the SCT's leaf.
   */
  readonly mergeMs: number;
  /** The mean interval at which to contact the log and a peer, in ms. */
  readonly gossipMs: number;
  /** Returns true if the log has really signed the SCT. */
  readonly verifySct: (sct: Sct) => boolean;
  /** Returns true if the log has really signed the tree head. */
  readonly verifyHead: (head: TreeHead) => boolean;
  /** Accuses the log. Call it only with proof: a log that does not reply may just be cut off. */
  readonly accuse: (reason: string) => void;
}

/** The settings of a monitor. */
export interface MonitorConfig extends AuditorConfig {
  /** Shows a logged certificate to the owner of its name. Repeated calls are harmless. */
  readonly notifyOwner: (certificate: Certificate) => void;
}

export interface Browser {
  /** Returns true if the browser trusts a certificate that a website presents with this SCT. */
  accept(certificate: Certificate, sct: Sct): boolean;
}

/** Starts a browser from the state on its disk. */
export type MakeCtBrowser = (env: Env, config: AuditorConfig) => Browser;
/** Starts a monitor from the state on its disk. */
export type MakeCtMonitor = (env: Env, config: MonitorConfig) => unknown;
