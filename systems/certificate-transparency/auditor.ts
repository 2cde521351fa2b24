/**
 * The auditors of the log: browsers and monitors. An auditor stores one signed tree head, and
 * accepts a new head only with a proof that one tree is a prefix of the other. Auditors also gossip
 * their heads, so they notice if the log shows them different trees.
 *
 * See Laurie, Langley and Kasper, RFC 6962, §5, and Cox, "Transparent Logs for Skeptical Clients",
 * 2019.
 */
import type { Env } from '../../sim/index.ts';
import {
  type AuditorConfig,
  type Browser,
  type Certificate,
  type CtLog,
  leafOf,
  type MonitorConfig,
  type Sct,
  type TreeHead,
} from './contract.ts';
import { isWellFormed, MerkleTree, rootFromInclusion, rootsFromConsistency } from './merkle.ts';
import type { CtRules } from './rules.ts';
import { isSct, replyShapes } from './shapes.ts';

/**
 * A gossip message, which contains tree heads and signed certificate timestamps (SCTs) from the
 * log. An auditor normally sends its latest tree head. Once it has caught the log lying, it also
 * sends the heads involved in the lie, and all SCTs that it has no inclusion proof for.
 */
export interface Statements {
  readonly heads: readonly TreeHead[];
  readonly scts: readonly Sct[];
}

interface AuditorState {
  /** The newest tree head that is known to be consistent with all earlier ones. */
  head?: TreeHead;
  /** The signed certificate timestamps (SCTs) for which the log has not yet proved inclusion. */
  unproved: Sct[];
  /** The tree heads involved in the first lie that this auditor found. Undefined until then. */
  evidence?: readonly TreeHead[];
}

const FILE = 'auditor';

export class Auditor implements Browser {
  protected readonly env: Env;
  protected readonly config: AuditorConfig;
  protected readonly rules: CtRules;
  protected readonly state: AuditorState;
  /** The latest tree heads that each peer has gossiped and this auditor has not checked yet. */
  private readonly gossiped = new Map<string, readonly TreeHead[]>();
  private readonly maxSkewMs: number;

  constructor(env: Env, config: AuditorConfig, rules: CtRules) {
    this.env = env;
    this.maxSkewMs = config.maxSkewMs ?? Infinity;
    this.config = config;
    this.rules = rules;
    this.state = env.disk.load<AuditorState>(FILE, { unproved: [] });
    env.receive({
      gossip: ({ heads, scts }: Statements, peer) => {
        this.gossiped.set(
          peer,
          this.onlySigned(heads, config.verifyHead, `a tree head from ${peer}`),
        );
        for (const sct of this.onlySigned(scts, config.verifySct, `an SCT from ${peer}`))
          this.remember(sct);
      },
    });
    env.spawn('audit', () => this.run());
  }

  /**
   * Returns true if `sct` is the log's signed promise to include this certificate. The auditor
   * saves the promise, and checks after the merge delay that the log has kept it.
   */
  accept(certificate: Certificate, sct: Sct): boolean {
    if (!isSct(sct)) return this.reject('the SCT is malformed');
    if (!this.config.verifySct(sct))
      return this.reject("the log did not sign the certificate's SCT");
    if (sct.content.leaf !== leafOf(certificate))
      return this.reject('the SCT was issued for a different certificate');
    // The merge delay of a postdated SCT would not end until the attack is long over (§5.2).
    if (this.rules.isPostdated(sct.content.timeMs, this.env.monotonic() + this.maxSkewMs))
      return this.reject("the SCT's time is in the future");
    this.remember(sct);
    return true;
  }

  private reject(reason: string): false {
    this.env.log(`rejected a certificate: ${reason}`);
    return false;
  }

  /**
   * Returns the tree heads or SCTs that have a valid signature from the log. Writes a line to the
   * trace for each one that does not.
   */
  private onlySigned<T>(
    statements: readonly T[],
    verify: (statement: T) => boolean,
    description: string,
  ): T[] {
    return statements.filter((statement) => {
      const isSigned = verify(statement);
      if (!isSigned) this.env.log(`rejected ${description}: the log did not sign it`);
      return isSigned;
    });
  }

  private async run(): Promise<void> {
    const { env, config } = this;
    for (;;) {
      await env.sleep(config.gossipMs / 2 + env.random.below(config.gossipMs));
      await this.audit();
      env.send(env.random.pick(config.peers), 'gossip', this.statements());
    }
  }

  /**
   * Returns the statements to gossip. Proofs are not signed, so the log can give an invalid one to
   * this auditor and a valid one to its peers. Evidence alone may therefore convince no peer, and
   * the auditor passes on everything that it can no longer get the log to prove.
   */
  protected statements(): Statements {
    const { head, evidence, unproved } = this.state;
    const heads = [...(evidence ?? []), ...(head === undefined ? [] : [head])];
    return { heads, scts: evidence === undefined ? [] : unproved };
  }

  /**
   * Checks the log's latest tree head, the heads that peers have gossiped, and the certificates
   * whose inclusion is unproved. If an RPC fails, the check is left to a later audit, because the
   * failure does not prove that the log lied.
   */
  protected async audit(): Promise<void> {
    const askedMs = this.env.monotonic();
    const latest = await this.call('getHead', {});
    if (latest !== undefined) {
      if (this.config.verifyHead(latest)) await this.onHeadFromLog(latest, askedMs);
      else this.env.log('rejected a tree head: it has no valid signature from the log');
    }
    for (const [peer, heads] of [...this.gossiped]) {
      this.gossiped.delete(peer);
      for (const head of heads) await this.onHeadFromPeer(head);
    }
    for (const sct of this.state.unproved) await this.checkInclusion(sct);
  }

  /**
   * Checks the head that the log has returned for a request that was sent at `askedMs`. The head
   * must be fresh (§3.5). Otherwise the log could stop its clock, and no SCT would ever be due.
   */
  protected onHeadFromLog(head: TreeHead, askedMs: number): Promise<void> {
    const ageMs = askedMs - this.maxSkewMs - head.content.timeMs;
    if (this.rules.isStale(ageMs, this.config.mergeMs)) {
      this.accuse('the latest tree head is older than the merge delay', [head]);
    }
    return this.checkConsistency(head);
  }

  protected onHeadFromPeer(head: TreeHead): Promise<void> {
    return this.checkConsistency(head);
  }

  /**
   * Checks that `other` is consistent with this auditor's tree head, which means that the older
   * tree is a prefix of the newer one. Adopts the newer head if so, and accuses the log if not.
   */
  private async checkConsistency(other: TreeHead): Promise<void> {
    const { head: own = other } = this.state;
    const [older, newer] = [own, other].toSorted(byTimeAndSize) as [TreeHead, TreeHead];
    const { size: oldSize, root: oldRoot } = older.content;
    const { size, root } = newer.content;
    const evidence = [older, newer];
    if (size < oldSize)
      return this.accuse(`the tree shrank from ${oldSize} to ${size} entries`, evidence);
    if (size === oldSize && !this.rules.isSameTree(oldRoot, root)) {
      return this.accuse(`the log signed two different trees of ${size} entries`, evidence);
    }
    if (oldSize > 0 && oldSize < size) {
      const proof = await this.call('getConsistency', { oldSize, size });
      if (proof === undefined) return this.onMissingProof(newer);
      const { split, provesConsistency } = this.rules;
      const roots = isWellFormed(proof)
        ? rootsFromConsistency({ oldSize, size }, oldRoot, proof, split)
        : undefined;
      if (!provesConsistency(roots, [oldRoot, root])) {
        return this.accuse(
          `the tree of ${size} entries does not extend the earlier tree of ${oldSize} entries`,
          evidence,
        );
      }
    }
    this.adopt(newer);
  }

  /**
   * Called when the request for a consistency proof fails. The failure is no evidence of a lie, so
   * the auditor keeps its own tree head and tries again later.
   */
  protected onMissingProof(_newer: TreeHead): void {}

  protected adopt(head: TreeHead): void {
    this.state.head = head;
    this.save();
    this.env.show({ size: head.content.size, root: head.content.root.slice(0, 4) });
  }

  /**
   * Checks that the log has included the certificate that `sct` promises. Does nothing until this
   * auditor has a tree head that was signed after the certificate's merge delay ended.
   */
  private async checkInclusion(sct: Sct): Promise<void> {
    const { state, rules, config } = this;
    const { head } = state;
    const { leaf, timeMs } = sct.content;
    if (head === undefined || head.content.timeMs <= timeMs + config.mergeMs) return;
    const { size, root } = head.content;
    const reply = await this.call('getInclusion', { leaf, size });
    if (reply === undefined) return;
    const computed = isWellFormed(reply?.proof)
      ? rootFromInclusion(leaf, { index: reply.index, size }, reply.proof, rules.split)
      : undefined;
    if (!rules.provesInclusion(computed, root)) {
      return this.accuse(
        'the log cannot prove that it included a certificate that it promised to include',
        [head],
      );
    }
    state.unproved = state.unproved.filter((other) => other !== sct);
    this.save();
  }

  protected remember(sct: Sct): void {
    const { unproved } = this.state;
    if (unproved.some(({ signature }) => signature === sct.signature)) return;
    unproved.push(sct);
    this.save();
  }

  /**
   * Reports that the log has lied, and saves the evidence so that it is gossiped from now on. Peers
   * that receive the evidence verify it themselves.
   */
  protected accuse(reason: string, evidence: readonly TreeHead[]): void {
    if (this.state.evidence !== undefined) return;
    this.config.accuse(reason);
    this.state.evidence = evidence;
    this.save();
  }

  private save(): void {
    this.env.disk.save(FILE, JSON.stringify(this.state));
  }

  /** Calls the log. A malformed reply is treated like a lost one, and gives undefined. */
  protected async call<M extends keyof CtLog>(
    method: M,
    request: Parameters<CtLog[M]>[0],
  ): Promise<ReturnType<CtLog[M]> | undefined> {
    const reply = await this.env.call(this.config.log, method, request);
    return replyShapes[method](reply) ? (reply as ReturnType<CtLog[M]>) : undefined;
  }
}

function byTimeAndSize({ content: a }: TreeHead, { content: b }: TreeHead): number {
  return a.timeMs - b.timeMs || a.size - b.size;
}

/**
 * An auditor that also downloads every certificate in the log, and reports each one to the owner of
 * the certificate's domain name (§5.3).
 */
export class Monitor extends Auditor {
  private readonly notifyOwner: MonitorConfig['notifyOwner'];
  private tree: MerkleTree;
  /** The downloaded certificates that have not been checked against a signed root yet. */
  private readonly unchecked: Certificate[] = [];

  constructor(env: Env, config: MonitorConfig, rules: CtRules) {
    super(env, config, rules);
    this.notifyOwner = config.notifyOwner;
    this.tree = new MerkleTree([], rules.split);
  }

  protected override async audit(): Promise<void> {
    await super.audit();
    const { tree, state, rules, unchecked } = this;
    const { head } = state;
    if (head === undefined) return;
    const { size, root } = head.content;
    // The log may return fewer entries than were requested (§4.6).
    while (tree.leaves.length < size) {
      const from = tree.leaves.length;
      const entries = await this.call('getEntries', { from, to: size });
      if (entries === undefined || entries.length === 0) return;
      if (!rules.isValidPage(entries.length, size - from)) {
        const reason = `the log returned ${entries.length} entries instead of ${size - from}`;
        return this.accuse(reason, [head]);
      }
      tree.leaves.push(...entries.map(leafOf));
      unchecked.push(...entries);
    }
    if (!rules.matchesEntries(tree.root(), root)) {
      // Discard the entries, so that one false reply does not hide all later certificates.
      this.tree = new MerkleTree(tree.leaves.slice(0, size - unchecked.length), rules.split);
      unchecked.length = 0;
      return this.accuse('the entries that the log returned do not hash to its signed root', [
        head,
      ]);
    }
    for (const certificate of unchecked.splice(0)) this.notifyOwner(certificate);
  }
}
