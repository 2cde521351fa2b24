/**
 * Checks PBFT's rules on what correct replicas sign and send (§4.2 to §4.4). Unlike the invariants,
 * these checks need no reported events, so they apply to every implementation.
 */
import type { Tester } from '../../framework/authoring/index.ts';
import type { Signed } from '../parts/signatures.ts';
import type { PbftObserver } from './cluster.ts';
import type { Checkpoint, Reply, Request, ViewChange, Vote } from './contract.ts';

/** The names of the checks. */
export const MESSAGE_CHECKS = {
  reply: 'a replica replies only to a request that 2f + 1 replicas have sent commits for',
  proposal: "a replica votes only for a client's request that the primary has proposed",
  oneVote: 'a replica votes for one request per view and sequence number',
  commit: 'a replica sends a commit only for a request that 2f + 1 replicas have voted for',
  viewChange: "a replica's view-change messages cover all of its commits in earlier views",
  window: 'a replica votes only up to the high water mark',
  checkpoint: 'correct replicas send the same digest for a checkpoint',
} as const;

/** A view-change message without its proofs. */
interface Claims {
  readonly view: number;
  /** The sequence number of the stable checkpoint. */
  readonly stable: number;
  readonly prepared: readonly Vote[];
}

const keyOf = ({ view, n, digest }: Vote): string => `${view} ${n} ${digest}`;

const formatVote = ({ view, n, digest }: Vote): string =>
  `request ${digest} with sequence number ${n} in view ${view}`;

/** Returns the value of a key, after storing `initial` if the key had no value. */
function entryOf<K, V>(map: Map<K, V>, key: K, initial: V): V {
  if (!map.has(key)) map.set(key, initial);
  return map.get(key)!;
}

/**
 * The checks of one run. A signature counts as support as soon as it exists, because a replica may
 * count its own vote before sending it. A replica is held to a message only once it has sent it,
 * because it may crash after signing a message that it has not saved.
 */
export class MessageChecks {
  private readonly t: Tester<unknown, unknown>;
  private readonly observer: PbftObserver;
  /** The correct replicas that have signed each vote or checkpoint, by type and content. */
  private readonly signers = new Map<string, Set<string>>();
  /** The votes that the primary of their view has proposed. */
  private readonly proposed = new Set<string>();
  /** The null request and the clients' requests, until a replica has computed their digests. */
  private readonly unhashed = new Set<Signed<Request> | null>([null]);
  /** The digests of the clients' requests and of the null request. */
  private readonly genuine = new Set<string>();
  /** The digest of each client's request, by client and timestamp. */
  private readonly digests = new Map<string, string>();
  /** The votes for which a commit has been signed, by digest. */
  private readonly commits = new Map<string, Map<string, Vote>>();
  /** The first digest that was sent for each subject, such as one replica's vote for a number. */
  private readonly firstDigests = new Map<string, string>();
  /** The commits that each replica has sent, and that its view-change messages must cover. */
  private readonly sentCommits = new Map<string, Vote[]>();
  private readonly lastViewChanges = new Map<string, Claims>();
  /** The type of each message that a correct replica has signed but not sent yet, by signature. */
  private readonly unsent = new Map<number, string>();
  /** The highest checkpoint that any replica can consider stable. */
  private stable = 0;

  constructor(t: Tester<unknown, unknown>, observer: PbftObserver) {
    this.t = t;
    this.observer = observer;
    observer.keys.watch((type, message) => this.onSigned(type, message as Signed<Vote>));
    observer.clientKeys.watch((_, request) => this.unhashed.add(request as Signed<Request>));
    t.world.network.tap(({ from, to, type, value }) => {
      const message = value as Signed<never> | undefined;
      if (message?.by !== from || this.unsent.get(message.signature) !== type) return;
      this.unsent.delete(message.signature);
      t.checking(() => this.onSent(type, message, to));
    }, false);
  }

  /** Returns true if a digest is that of a client's request or of the null request. */
  private isGenuine(digest: string): boolean {
    if (!this.genuine.has(digest)) this.findDigests();
    return this.genuine.has(digest);
  }

  private findDigests(): void {
    for (const request of this.unhashed) {
      const digest = this.observer.group.hash.find(request);
      if (digest === undefined) continue;
      this.unhashed.delete(request);
      this.genuine.add(digest);
      if (request !== null) this.digests.set(`${request.by} ${request.content.t}`, digest);
    }
  }

  private onSigned(type: string, { by, content, signature }: Signed<Vote>): void {
    const { faulty, group } = this.observer;
    // A liar can sign any content, including null.
    if (type === 'pre-prepare' && by === group.replicas[content?.view % group.replicas.length]) {
      this.proposed.add(keyOf(content));
    }
    if (faulty.has(by)) return;
    this.unsent.set(signature, type);
    const phase = type === 'pre-prepare' ? 'prepare' : type;
    if (phase !== 'prepare' && phase !== 'commit' && phase !== 'checkpoint') return;
    entryOf(this.signers, `${phase} ${keyOf(content)}`, new Set<string>()).add(by);
    if (phase === 'commit') {
      entryOf(this.commits, content.digest, new Map<string, Vote>()).set(keyOf(content), content);
    }
    if (phase === 'checkpoint' && content.n > this.stable && this.hasQuorum(phase, content)) {
      this.stable = content.n;
    }
  }

  /**
   * Returns true if 2f + 1 replicas may support a vote. All Byzantine replicas count, and so does
   * `counter`, which need not sign a message in order to count itself.
   */
  private hasQuorum(phase: string, vote: Vote, counter?: string): boolean {
    const { faulty, group } = this.observer;
    const signers = this.signers.get(`${phase} ${keyOf(vote)}`) ?? new Set();
    const own = counter === undefined || signers.has(counter) ? 0 : 1;
    return signers.size + own + faulty.size > 2 * group.f;
  }

  /** Returns the votes for the request with this digest that may have committed at a replica. */
  private committed(digest: string, replica: string): Vote[] {
    const votes = [...(this.commits.get(digest)?.values() ?? [])];
    return votes.filter((vote) => this.hasQuorum('commit', vote, replica));
  }

  private onSent(type: string, { by, content }: Signed<never>, to: string): void {
    if (this.observer.hasInventedCheckpoint) return;
    if (type === 'pre-prepare' || type === 'prepare') this.checkPrepare(by, content);
    else if (type === 'commit') this.checkCommit(by, content);
    else if (type === 'reply') this.checkReply(by, content, to);
    else if (type === 'checkpoint') this.checkCheckpoint(by, content);
    else if (type === 'view-change') this.checkViewChange(by, content);
  }

  private checkPrepare(replica: string, vote: Vote): void {
    const { t } = this;
    const { checkpointEvery } = this.observer.group;
    const { view, n, digest } = vote;
    const isGenuine = this.isGenuine(digest);
    const action = (): string => `${replica} voted for ${formatVote(vote)}`;
    t.expect(MESSAGE_CHECKS.proposal, isGenuine, () => `${action()}, which no client has signed`);
    t.expect(MESSAGE_CHECKS.proposal, this.proposed.has(keyOf(vote)), () => {
      return `${action()}, which the primary of that view has not proposed`;
    });
    const first = entryOf(this.firstDigests, `${replica} ${view} ${n}`, digest);
    t.expect(MESSAGE_CHECKS.oneVote, first === digest, () => {
      return `${action()}, after it had voted for request ${first}`;
    });
    t.expect(MESSAGE_CHECKS.window, n <= this.stable + 2 * checkpointEvery, () => {
      return `${action()}, although no checkpoint above ${this.stable} can be stable`;
    });
  }

  private checkCommit(replica: string, vote: Vote): void {
    // A request that committed in an earlier view keeps its number, so any commit for it is safe.
    const committed = this.committed(vote.digest, replica);
    if (committed.some(({ view, n }) => n === vote.n && view < vote.view)) return;
    this.t.expect(MESSAGE_CHECKS.commit, this.hasQuorum('prepare', vote, replica), () => {
      return `${replica} sent a commit for ${formatVote(vote)}, which has fewer than 2f + 1 votes`;
    });
    entryOf(this.sentCommits, replica, []).push({ ...vote });
    const viewChange = this.lastViewChanges.get(replica);
    if (viewChange !== undefined) this.expectCovered(replica, vote, viewChange);
  }

  private checkViewChange(replica: string, { view, stable, prepared }: ViewChange): void {
    const claims: Claims = {
      view,
      stable: stable[0]?.content.n ?? 0,
      prepared: prepared.map(({ prePrepare }) => ({ ...prePrepare.content })),
    };
    for (const vote of this.sentCommits.get(replica) ?? [])
      this.expectCovered(replica, vote, claims);
    this.lastViewChanges.set(replica, claims);
  }

  private expectCovered(replica: string, vote: Vote, { view, stable, prepared }: Claims): void {
    if (vote.view >= view || vote.n <= stable) return;
    const isCovered = prepared.some((one) => one.n === vote.n && one.view >= vote.view);
    this.t.expect(MESSAGE_CHECKS.viewChange, isCovered, () => {
      return (
        `${replica} sent a commit for ${formatVote(vote)}, but its view-change message for view ` +
        `${view} has no proof of that request`
      );
    });
  }

  private checkReply(replica: string, { t: timestamp }: Reply, client: string): void {
    const request = `${client} ${timestamp}`;
    if (!this.digests.has(request)) this.findDigests();
    const digest = this.digests.get(request) ?? '';
    this.t.expect(MESSAGE_CHECKS.reply, this.committed(digest, replica).length > 0, () => {
      return (
        `${replica} replied to request ${timestamp} of ${client}, for which fewer than 2f + 1 ` +
        'replicas have signed a commit'
      );
    });
  }

  private checkCheckpoint(replica: string, { n, digest }: Checkpoint): void {
    const first = entryOf(this.firstDigests, `checkpoint ${n}`, digest);
    this.t.expect(MESSAGE_CHECKS.checkpoint, first === digest, () => {
      return `${replica} sent the digest ${digest} for checkpoint ${n}, which has digest ${first}`;
    });
  }
}
