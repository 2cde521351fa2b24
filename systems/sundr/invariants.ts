/**
 * The correctness checks for SUNDR. They rely on events from Faultlab's own server and user
 * machines, so a client implementation does not need to report any events.
 */
import {
  type Check,
  type Cluster,
  type EventInvariant,
  type EventSource,
  textsAreLinearizable,
} from '../../harness/index.ts';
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
   * The set of attempts that the server showed to this attempt: those whose version structures were
   * in `grant.list`, and everything in their own `seen` sets.
   */
  readonly seen: bigint;
  /**
   * The set of attempts whose version structures had reached the server before this one started.
   */
  readonly earlier: bigint;
  /**
   * The set of attempts in this attempt's causal history. It is like `seen`, but also follows each
   * user's own completed operations, even if the server left them out of the list.
   */
  readonly known: bigint;
  /** True if the granted version structure list omits an operation that had already completed. */
  readonly isForked: boolean;
  isSigned: boolean;
  /** The first attempt that signed an identical version structure, which may be this attempt. */
  original?: Attempt;
}

/**
 * Holds one run's simulated hashes and signatures, and records what the server showed each user.
 */
export class SundrObserver {
  readonly hash: IdealHash = new IdealHash();
  readonly signatures: Signatures = new Signatures();
  hasLied = false;
  /** The users who have detected that the server misbehaves. */
  readonly alarms: Set<string> = new Set();
  /**
   * The users who completed an operation while the server hid an earlier, completed one from them.
   */
  readonly forked: Set<string> = new Set();
  readonly attempts: Attempt[] = [];
  private readonly blocks = new Map<string, Block>();
  private readonly bySignature = new Map<number, Attempt>();
  /**
   * Maps each signature to the i-handle (the root hash of a user's files) that was really signed. A
   * lying server may show a different handle with the same signature.
   */
  private readonly handles = new Map<number, string>();
  /** Maps a version structure's user, content and history to the first attempt that signed it. */
  private readonly byContent = new Map<string, Attempt>();
  private received = 0n;
  private completed = 0n;
  private readonly knownTo = new Map<string, bigint>();
  /** For each user, the length of `attempts` when the user's current operation started. */
  private readonly startedAt = new Map<string, number>();

  onEvent(event: SundrEvent, { node }: EventSource): void {
    if (event.type === 'lied') this.hasLied = true;
    if (event.type === 'alarm') this.alarms.add(node);
    if (event.type === 'stored') this.blocks.set(event.hash, event.block);
    if (event.type === 'started') this.startedAt.set(node, this.attempts.length);
    if (event.type === 'granted') this.addAttempt(event.user, event.grant);
    if (event.type === 'received') {
      const attempt = this.attempts.findLast(({ grant }) => grant.lock === event.lock);
      if (attempt !== undefined) this.addStructure(attempt, event.structure);
    }
    if (event.type === 'fetched' || event.type === 'modified') {
      const attempt = this.attemptOf(node);
      if (attempt === undefined) return;
      this.knownTo.set(node, attempt.known | attempt.bit);
      this.completed |= attempt.bit;
      if (attempt.isForked) this.forked.add(node);
    }
  }

  /**
   * Returns the attempt that completed a user's current operation. An operation has several
   * attempts if the client had to retry it.
   */
  attemptOf(user: string): Attempt | undefined {
    const own = this.attempts.slice(this.startedAt.get(user)).filter((one) => one.user === user);
    const last = own.findLast(({ isSigned }) => isSigned) ?? own.at(-1);
    return last?.original ?? last;
  }

  /**
   * Returns the content that a fetch of a file should return, given the version structure list that
   * the client received. Uses the handles that the users signed, even if the server forged others.
   */
  contentIn({ list }: Grant, owner: string, name: string): Block {
    const handle = this.handles.get(list.find(({ by }) => by === owner)?.signature ?? -1) ?? '';
    const table = (this.blocks.get(handle) ?? {}) as Readonly<Record<string, string>>;
    return this.blocks.get(table[name] ?? '') ?? '';
  }

  /**
   * Records the structure that an attempt has signed. After a rejected commit, a client may sign an
   * identical structure on top of the same history. No user can tell the two apart, so they count
   * as one operation, and showing either of them hides nothing.
   */
  private addStructure(attempt: Attempt, { signature, content }: VersionStructure): void {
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
    attempt.isSigned = true;
    attempt.original = original;
    this.bySignature.set(signature, original);
    this.handles.set(signature, content.handle);
    this.received |= original.bit;
  }

  private addAttempt(user: string, grant: Grant): void {
    let [seen, known] = [0n, this.knownTo.get(user) ?? 0n];
    for (const { signature } of grant.list) {
      const shown = this.bySignature.get(signature)!;
      seen |= shown.bit | shown.seen;
      known |= shown.bit | shown.known;
    }
    const bit = 1n << BigInt(this.attempts.length);
    const [earlier, isForked] = [this.received, (this.completed & ~seen) !== 0n];
    this.attempts.push({ bit, user, grant, seen, known, earlier, isForked, isSigned: false });
  }
}

type SundrInvariant = EventInvariant<SundrEvent, SundrObserver>;

/**
 * Checks fork consistency. If a completed operation's history contains two operations, the later
 * one must have seen the earlier one. Otherwise the server has hidden an operation, and then joined
 * the two histories unnoticed.
 */
const forkConsistency: SundrInvariant = {
  name: 'fork consistency',
  needs: [],
  start:
    (observer) =>
    (event, { node }) => {
      if (event.type !== 'fetched' && event.type !== 'modified') return undefined;
      const current = observer.attemptOf(node);
      if (current === undefined) return `${node} completed an operation without taking the lock`;
      const history = current.known | current.bit;
      for (const later of observer.attempts) {
        const hidden = (later.bit & history) === 0n ? 0n : later.earlier & history & ~later.seen;
        if (hidden === 0n) continue;
        const earlier = observer.attempts.find(({ bit }) => (bit & hidden) !== 0n)!;
        return {
          message:
            `the server hid operation ${earlier.grant.lock} of ${earlier.user} from operation ` +
            `${later.grant.lock} of ${later.user}, but ${node} accepted a history that contains ` +
            'both',
          kind: 'a fork was joined',
        };
      }
      return undefined;
    },
};

const fetchMatchesList: SundrInvariant = {
  name: 'a fetch returns the signed content',
  needs: [],
  start:
    (observer) =>
    (event, { node }) => {
      if (event.type !== 'fetched') return undefined;
      const signedContent = observer.contentIn(
        observer.attemptOf(node)!.grant,
        event.owner,
        event.name,
      );
      if (signedContent === event.content) return undefined;
      const message =
        `${node} fetched "${event.content}" from the file of ${event.owner}, but the content ` +
        `that ${event.owner} signed is ${JSON.stringify(signedContent)}`;
      return { message, kind: 'a fetch returned unsigned content' };
    },
};

const noFalseAlarm: SundrInvariant = {
  name: 'an honest server is never accused',
  needs: [],
  start:
    (observer) =>
    (event, { node }) => {
      if (event.type !== 'alarm' || observer.hasLied) return undefined;
      return `${node} accused the server, which has not lied: ${event.reason}`;
    },
};

export const invariants: readonly SundrInvariant[] = [
  forkConsistency,
  fetchMatchesList,
  noFalseAlarm,
];

/** Checks linearizability in runs with an honest server. A lying server can always violate it. */
export const linearizableIfHonest: Check<Cluster<SundrObserver>> = {
  name: textsAreLinearizable.name,
  description: 'if the server does not lie, the fetches and modifications are linearizable',
  judge: (run, cluster) =>
    cluster.observer.hasLied ? undefined : textsAreLinearizable.judge(run, cluster),
};
