/**
 * Records what the server has shown each user, and what the users have signed. The events come from
 * Faultlab's own server and user machines, so a client implementation does not report any.
 */
import type { EventSource, Lie } from '../../framework/authoring/index.ts';
import { IdealHash } from '../parts/ideal-hash.ts';
import { Signatures } from '../parts/signatures.ts';
import type { Block, Grant, VersionStructure } from './contract.ts';
import type { SundrEvent } from './server.ts';

/**
 * One attempt at a fetch or a modification. An attempt starts when the server grants the lock. Each
 * attempt has its own `bit`, and the other bigint fields are sets of such bits.
 */
interface Attempt {
  readonly bit: bigint;
  readonly user: string;
  readonly grant: Grant;
  /**
   * The set of attempts that the server showed to this attempt: those whose version structures the
   * client has used from `grant.list`, and everything in their own `seen` sets.
   */
  seen: bigint;
  /**
   * The set of attempts whose version structures had reached the server before this one started.
   */
  readonly earlier: bigint;
  /**
   * The set of attempts in this attempt's causal history. It is like `seen`, but also follows each
   * user's own completed operations, even if the server left them out of the list.
   */
  known: bigint;
  /** The part of `known` that comes from the user's own completed operations. */
  readonly own: bigint;
  /** The set of attempts that had completed an operation before this one started. */
  readonly completed: bigint;
  /** The version structure that the client has sent to the server, if any. */
  signed?: VersionStructure;
  /** The first attempt that signed an identical version structure, which may be this attempt. */
  original?: Attempt;
}

/**
 * Holds one run's simulated hashes and signatures, and records what the server showed each user.
 */
export class SundrObserver {
  readonly signatures: Signatures = new Signatures();
  hasLied = false;
  /** The users who have detected that the server misbehaves. */
  readonly alarms: Set<string> = new Set();
  /**
   * The users who completed an operation while the server hid an earlier, completed one from them.
   */
  readonly forked: Set<string> = new Set();
  readonly attempts: Attempt[] = [];
  /** The set of attempts that the server has hidden from any later attempt. */
  hidden = 0n;
  /**
   * True once a client has accepted a list with two structures of its own user. Its signature does
   * not reveal which one it has used, so the histories of later attempts are unknown.
   */
  isAmbiguous = false;
  private readonly hashes = new IdealHash();
  private readonly blocks = new Map<string, Block>();
  /**
   * Maps each signature to the attempt and the structure that it was made for. A lying server may
   * show other content with the same signature.
   */
  private readonly bySignature = new Map<number, readonly [Attempt, VersionStructure]>();
  /** Maps a version structure's user, content and history to the first attempt that signed it. */
  private readonly byContent = new Map<string, Attempt>();
  private received = 0n;
  private completed = 0n;
  private readonly knownTo = new Map<string, bigint>();
  /** For each user, the length of `attempts` when the user's current operation started. */
  private readonly startedAt = new Map<string, number>();

  /** Hashes a block, and remembers it so that the checks can follow the hash. */
  readonly hash = (block: Block): string => {
    const hash = this.hashes.of(block);
    if (!this.blocks.has(hash)) {
      this.blocks.set(hash, typeof block === 'string' ? block : { ...block });
    }
    return hash;
  };

  /** Records a derived lie. A false grant replaces the one that the server has just reported. */
  onLie({ to, type, value }: Lie): void {
    this.hasLied = true;
    if (type !== 'lock.reply' || value === null) return;
    // A client may use the well-formed entries of a malformed grant.
    const { lock, list } = value as Grant;
    this.addAttempt(to, { lock, list: Array.isArray(list) ? list.filter(Boolean) : [] });
  }

  onEvent(event: SundrEvent, { node }: EventSource): void {
    if (event.type === 'lied') this.hasLied = true;
    if (event.type === 'alarm') this.alarms.add(node);
    if (event.type === 'started') this.startedAt.set(node, this.attempts.length);
    if (event.type === 'granted') this.addAttempt(event.user, event.grant);
    if (event.type === 'received') {
      const attempt = this.attempts.findLast(
        ({ user, grant }) => user === event.user && grant.lock === event.lock,
      );
      if (attempt !== undefined) this.addStructure(attempt, event.structure);
    }
    if (event.type === 'fetched' || event.type === 'modified') {
      const attempt = this.attemptOf(node);
      if (attempt === undefined) return;
      this.knownTo.set(node, attempt.known | attempt.bit);
      this.completed |= attempt.bit;
      if ((attempt.completed & ~attempt.seen) !== 0n) this.forked.add(node);
    }
  }

  /**
   * Returns the attempt that completed a user's current operation. An operation has several
   * attempts if the client had to retry it.
   */
  attemptOf(user: string): Attempt | undefined {
    const own = this.attempts.slice(this.startedAt.get(user)).filter((one) => one.user === user);
    const last = own.findLast(({ signed }) => signed !== undefined) ?? own.at(-1);
    return last?.original ?? last;
  }

  /**
   * Returns a user's newest structure in the history that an attempt has seen. It can be newer than
   * the user's entry in the list, if another entry has seen it.
   */
  latestOf({ seen }: Attempt, user: string): VersionStructure | undefined {
    return this.attempts.findLast((one) => one.user === user && (one.bit & seen) !== 0n)?.signed;
  }

  /** Returns the file table of a version structure. It is empty if there is no structure. */
  tableOf(structure: VersionStructure | undefined): ReadonlyMap<string, string> {
    return new Map(Object.entries(this.blocks.get(structure?.content.handle ?? '') ?? {}));
  }

  /** Returns the content that a version structure gives one of its user's files. */
  contentOf(structure: VersionStructure | undefined, name: string): Block {
    return this.blocks.get(this.tableOf(structure).get(name) ?? '') ?? '';
  }

  /**
   * Records the structure that an attempt has signed. After a rejected commit, a client may sign an
   * identical structure on top of the same history. No user can tell the two apart, so they count
   * as one operation, and showing either of them hides nothing.
   */
  private addStructure(attempt: Attempt, structure: VersionStructure): void {
    const { signature, content } = structure;
    if (this.bySignature.has(signature) && attempt.signed !== undefined) return;
    attempt.signed = structure;
    this.findHistory(attempt);
    const vector = Object.keys(content.vector)
      .toSorted()
      .map((user) => [user, content.vector[user]]);
    const key = JSON.stringify([
      attempt.user,
      content.handle,
      vector,
      `${attempt.seen} ${attempt.known}`,
    ]);
    const original = this.byContent.get(key) ?? attempt;
    this.byContent.set(key, original);
    attempt.original = original;
    this.bySignature.set(signature, [original, structure]);
    this.received |= original.bit;
  }

  private addAttempt(user: string, grant: Grant): void {
    const bit = 1n << BigInt(this.attempts.length);
    const { received: earlier, completed } = this;
    const own = this.knownTo.get(user) ?? 0n;
    const attempt: Attempt = { bit, user, grant, earlier, completed, own, seen: 0n, known: 0n };
    this.findHistory(attempt);
    this.attempts.push(attempt);
  }

  /**
   * Sets an attempt's history from the structures that it has used. A client need not reject a list
   * with a forged or a repeated entry. It may also ignore such an entry, and its signed vector then
   * shows which structure it has used.
   */
  private findHistory(attempt: Attempt): void {
    const { user, grant, signed } = attempt;
    const entries = grant.list.flatMap((entry) => {
      const [, original] = this.bySignature.get(entry.signature) ?? [];
      const isGenuine = this.signatures.verify('version', entry);
      return original === undefined ? [] : [{ original, isGenuine }];
    });
    const used = new Map<string, VersionStructure>();
    for (const { original, isGenuine } of entries) {
      const { by, content } = original;
      const isOnlyOne = entries.filter((entry) => entry.original.by === by).length === 1;
      const isCounted = signed === undefined || signed.content.vector[by] === content.vector[by];
      if (!(by === user ? isGenuine : (isGenuine && isOnlyOne) || isCounted)) continue;
      this.isAmbiguous ||= signed !== undefined && (used.get(by) ?? original) !== original;
      used.set(by, original);
    }
    attempt.seen = 0n;
    attempt.known = attempt.own;
    for (const { signature } of used.values()) {
      const [shown] = this.bySignature.get(signature)!;
      attempt.seen |= shown.bit | shown.seen;
      attempt.known |= shown.bit | shown.known;
    }
    this.hidden |= attempt.earlier & ~attempt.seen;
  }
}
