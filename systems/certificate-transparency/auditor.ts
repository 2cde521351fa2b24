/**
 * Browsers and monitors: Laurie, Langley and Kasper, RFC 6962, §5, and Cox, "Transparent Logs for
 * Skeptical Clients", 2019. An auditor keeps one head, and accepts another only with a proof that
 * the two describe the same log. Gossip extends that to the heads that other auditors have seen.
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

/**
 * Tree heads and SCTs that the log has signed. An auditor gossips either its own tree head, or the
 * heads and SCTs that are its evidence that the log has lied.
 */
export interface Statements {
  readonly heads: readonly TreeHead[];
  readonly scts: readonly Sct[];
}

interface AuditorState {
  /** The newest tree head that is known to be consistent with all earlier ones. */
  head?: TreeHead;
  /** The SCTs whose inclusion has not been proved yet. */
  unproved: Sct[];
  /** The signed tree heads and SCTs for which this auditor has accused the log, if it has. */
  evidence?: Statements;
}

const FILE = 'auditor';

export class Auditor implements Browser {
  protected readonly env: Env;
  protected readonly config: AuditorConfig;
  protected readonly rules: CtRules;
  protected readonly state: AuditorState;
  /** The latest tree heads that each peer has gossiped and this auditor has not checked yet. */
  private readonly gossiped = new Map<string, readonly TreeHead[]>();

  constructor(env: Env, config: AuditorConfig, rules: CtRules) {
    this.env = env;
    this.config = config;
    this.rules = rules;
    this.state = env.disk.load<AuditorState>(FILE, { unproved: [] });
    env.receive({
      gossip: ({ heads, scts }: Statements, peer) => {
        this.gossiped.set(peer, this.onlySigned(heads, config.verifyHead, `a head from ${peer}`));
        for (const sct of this.onlySigned(scts, config.verifySct, `an SCT from ${peer}`))
          this.remember(sct);
      },
    });
    env.spawn('audit', () => this.run());
  }

  /**
   * Returns true if the log has signed the SCT and the SCT is for this certificate. The log's
   * promise to include the certificate is checked once the merge delay has passed.
   */
  accept(certificate: Certificate, sct: Sct): boolean {
    if (!this.config.verifySct(sct)) return this.reject('the log did not sign its SCT');
    if (sct.content.leaf !== leafOf(certificate)) return this.reject('its SCT is for another one');
    this.remember(sct);
    return true;
  }

  private reject(reason: string): false {
    this.env.log(`rejected a certificate: ${reason}`);
    return false;
  }

  /**
   * Returns the tree heads or SCTs that have a valid signature from the log. Writes a line to the
   * trace for each of the others.
   */
  private onlySigned<T>(
    statements: readonly T[],
    verify: (statement: T) => boolean,
    label: string,
  ): T[] {
    return statements.filter((statement) => {
      const isSigned = verify(statement);
      if (!isSigned) this.env.log(`rejected ${label}: the log did not sign it`);
      return isSigned;
    });
  }

  private async run(): Promise<void> {
    const { env, config, state } = this;
    for (;;) {
      await env.sleep(config.gossipMs / 2 + env.random.below(config.gossipMs));
      if (state.evidence === undefined) await this.audit();
      const own = { heads: state.head === undefined ? [] : [state.head], scts: [] };
      env.send(env.random.pick(config.peers), 'gossip', state.evidence ?? own);
    }
  }

  /**
   * Checks the log's latest tree head, the gossiped heads and the unproved SCTs. A failed RPC is no
   * evidence of a lie, so the check is left to a later audit.
   */
  protected async audit(): Promise<void> {
    const latest = await this.call('getHead', {});
    if (latest !== undefined) {
      if (this.config.verifyHead(latest)) await this.onHeadFromLog(latest);
      else this.env.log('rejected a head: the log did not sign it');
    }
    for (const [peer, heads] of [...this.gossiped]) {
      this.gossiped.delete(peer);
      for (const head of heads) await this.onHeadFromPeer(head);
    }
    for (const sct of this.state.unproved) await this.checkInclusion(sct);
  }

  protected onHeadFromLog(head: TreeHead): Promise<void> {
    return this.checkConsistency(head);
  }

  protected onHeadFromPeer(head: TreeHead): Promise<void> {
    return this.checkConsistency(head);
  }

  /** Requires the log to prove that the earlier of two heads is a prefix of the later one. */
  private async checkConsistency(other: TreeHead): Promise<void> {
    const { head: own = other } = this.state;
    const [older, newer] = [own, other].toSorted(byTimeAndSize) as [TreeHead, TreeHead];
    const { size: oldSize, root: oldRoot } = older.content;
    const { size, root } = newer.content;
    const evidence = { heads: [older, newer], scts: [] };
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
          `the tree of ${size} entries does not extend that of ${oldSize}`,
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

  /** Requires an inclusion proof once this auditor's tree head is later than the SCT's deadline. */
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
      return this.accuse('the log cannot prove that it kept a promise', {
        heads: [head],
        scts: [sct],
      });
    }
    state.unproved = state.unproved.filter((other) => other !== sct);
    this.save();
  }

  protected remember(sct: Sct): void {
    const { unproved } = this.state;
    if (unproved.some(({ content }) => content.leaf === sct.content.leaf)) return;
    unproved.push(sct);
    this.save();
  }

  /**
   * Accuses the log, and saves the evidence so that it is gossiped from now on. Peers do not trust
   * the accusation, but check the evidence against the log themselves.
   */
  protected accuse(reason: string, evidence: Statements): void {
    if (this.state.evidence !== undefined) return;
    this.config.accuse(reason);
    this.state.evidence = evidence;
    this.save();
  }

  private save(): void {
    this.env.disk.save(FILE, JSON.stringify(this.state));
  }

  protected async call<M extends keyof CtLog>(
    method: M,
    request: Parameters<CtLog[M]>[0],
  ): Promise<ReturnType<CtLog[M]> | undefined> {
    return (await this.env.call(this.config.log, method, request)) as
      ReturnType<CtLog[M]> | undefined;
  }
}

function byTimeAndSize({ content: a }: TreeHead, { content: b }: TreeHead): number {
  return a.timeMs - b.timeMs || a.size - b.size;
}

/** An auditor that also fetches every entry, and shows it to the owner of its name (§5.3). */
export class Monitor extends Auditor {
  private readonly notifyOwner: MonitorConfig['notifyOwner'];
  private readonly tree: MerkleTree;

  constructor(env: Env, config: MonitorConfig, rules: CtRules) {
    super(env, config, rules);
    this.notifyOwner = config.notifyOwner;
    this.tree = new MerkleTree([], rules.split);
  }

  protected override async audit(): Promise<void> {
    await super.audit();
    const { tree, state, rules } = this;
    const { head } = state;
    if (head === undefined || head.content.size <= tree.leaves.length) return;
    const entries = await this.call('getEntries', {
      from: tree.leaves.length,
      to: head.content.size,
    });
    if (entries === undefined) return;
    tree.leaves.push(...entries.map(leafOf));
    if (!rules.matchesEntries(tree.root(), head.content.root)) {
      return this.accuse('the entries do not match the signed root', { heads: [head], scts: [] });
    }
    for (const certificate of entries) this.notifyOwner(certificate);
  }
}
