/** The honest log (RFC 6962, §3 and §4). */
import { type Env, LaterReply } from '../../sim/index.ts';
import { isNatural } from '../parts/shapes.ts';
import type { Sign } from '../parts/signatures.ts';
import { WriteAheadLog } from '../parts/write-ahead-log.ts';
import { type Certificate, type CtLog, leafOf, type Sct, type TreeHead } from './contract.ts';
import { MerkleTree } from './merkle.ts';
import type { CtRules } from './rules.ts';
import { isCertificate } from './shapes.ts';

/** A list of certificates with its Merkle tree. */
export class Entries {
  readonly certificates: Certificate[];
  readonly tree: MerkleTree;

  constructor(certificates: readonly Certificate[], { split }: CtRules) {
    this.certificates = [...certificates];
    this.tree = new MerkleTree(certificates.map(leafOf), split);
  }

  push(certificate: Certificate): void {
    this.certificates.push(certificate);
    this.tree.leaves.push(leafOf(certificate));
  }
}

/** The names that the log passes to `env.point`, so that scenarios can crash it there. */
export const logCrashPoints: readonly string[] = [
  'log:promised',
  'log:before-head',
  'log:head-signed',
];

/** The settings of the log. */
export interface LogConfig {
  readonly sign: Sign;
  readonly mergeMs: number;
  /** How far the log's clock is ahead of its node's clock, in ms. Default: 0. */
  readonly aheadMs?: number | undefined;
  /** The age of the heads that the log returns, in ms. At most `mergeMs`. Default: 0. */
  readonly headAgeMs?: number | undefined;
  /** The maximum number of entries per reply (§4.6). Default: no limit. */
  readonly pageSize?: number | undefined;
}

export class Log {
  protected readonly env: Env;
  protected readonly rules: CtRules;
  protected entries: Entries;
  /** The number of entries that are on disk. */
  private durable: number;
  /**
   * The signed certificate timestamp (SCT) that the log issued for each certificate, by leaf hash.
   */
  private readonly promises = new Map<string, Sct>();
  private readonly file: WriteAheadLog<{ readonly certificate: Certificate; readonly sct: Sct }>;
  private readonly config: LogConfig;

  constructor(env: Env, config: LogConfig, rules: CtRules) {
    this.env = env;
    this.config = config;
    this.rules = rules;
    this.file = new WriteAheadLog(env);
    this.entries = new Entries([], rules);
    for (const { certificate, sct } of this.file.found) {
      // Skip duplicates. The file has one record per submission, so a certificate can appear twice.
      if (this.promises.has(sct.content.leaf)) continue;
      this.promises.set(sct.content.leaf, sct);
      this.entries.push(certificate);
    }
    this.durable = this.promises.size;
    const serve = (method: keyof CtLog) => (request: unknown, reader: string) =>
      this.interfaceFor(reader)[method]((request ?? {}) as never);
    env.serve({
      // A malformed entry would make monitors discard every page that contains it.
      add: (entry: Certificate) => (isCertificate(entry) ? this.add(entry) : undefined),
      getHead: serve('getHead'),
      getConsistency: serve('getConsistency'),
      getInclusion: serve('getInclusion'),
      getEntries: serve('getEntries'),
    });
  }

  /**
   * Appends a certificate, and replies with its signed certificate timestamp (SCT) once both are on
   * disk.
   */
  protected add(certificate: Certificate): LaterReply | Sct {
    const reply = new LaterReply();
    if (!this.entries.tree.leaves.includes(leafOf(certificate))) this.entries.push(certificate);
    const size = this.entries.certificates.length;
    const sct = this.promise(certificate);
    this.file.force({ certificate, sct }, () => {
      this.durable = Math.max(this.durable, size);
      this.env.point('log:promised');
      reply.answer(sct);
    });
    return reply;
  }

  /**
   * Returns the signed certificate timestamp (SCT) for a certificate. Submitting a certificate
   * again returns the original SCT.
   */
  protected promise(certificate: Certificate): Sct {
    const leaf = leafOf(certificate);
    const sct = this.promises.get(leaf) ?? this.config.sign('sct', { leaf, timeMs: this.now() });
    this.promises.set(leaf, sct);
    return sct;
  }

  /** Returns the time on the log's clock. */
  protected now(): number {
    return this.env.monotonic() + (this.config.aheadMs ?? 0);
  }

  private signHead({ tree }: Entries, size: number, timeMs: number): TreeHead {
    this.env.point('log:before-head');
    const head = this.config.sign('head', { size, root: tree.root(size), timeMs });
    this.env.point('log:head-signed');
    return head;
  }

  /**
   * Returns the handlers of the read-only RPCs for one reader. An honest log ignores the reader and
   * shows the same entries to all.
   */
  protected interfaceFor(_reader: string): CtLog {
    const { entries, rules, durable } = this;
    const { mergeMs, headAgeMs = 0 } = this.config;
    const { leaves } = entries.tree;
    const nowMs = this.now();
    const deadlineOf = (leaf: string | undefined): number =>
      leaf === undefined ? Infinity : this.promises.get(leaf)!.content.timeMs + mergeMs;
    // A tree head covers only entries that are on disk, because a crash could otherwise lose a
    // signed entry. But a head must also cover every entry whose merge deadline is before the
    // head's time. To satisfy both, cap the head's time at the deadline of the first entry that is
    // not on disk.
    const timeMs = Math.min(nowMs - headAgeMs, deadlineOf(leaves[durable]));
    // Include an entry in the tree head as late as allowed, when its merge delay has passed. A
    // buggy auditor that expects the entry earlier then accuses this honest log, and fails the run.
    const due = leaves.findLastIndex((leaf) => deadlineOf(leaf) < timeMs) + 1;
    const served = this.interfaceOver(entries, rules.signableSize(due, leaves.length), timeMs);
    // A head must not be older than the merge delay (§3.5). If the disk is too slow for that, reply
    // with undefined, which the caller cannot distinguish from a lost reply.
    return timeMs < nowMs - mergeMs ? { ...served, getHead: () => undefined as never } : served;
  }

  protected interfaceOver(entries: Entries, headSize: number, headTimeMs: number): CtLog {
    const { tree, certificates } = entries;
    const isSize = (size: number): boolean => isNatural(size) && size <= tree.leaves.length;
    return {
      getHead: () => this.signHead(entries, headSize, headTimeMs),
      getConsistency: ({ oldSize, size }) =>
        isSize(oldSize) && isSize(size) && 0 < oldSize && oldSize <= size
          ? tree.consistencyProof(oldSize, size)
          : [],
      getInclusion({ leaf, size }) {
        const index = tree.leaves.indexOf(leaf);
        if (index < 0 || index >= size || !isSize(size)) return null;
        return { index, proof: tree.inclusionProof(index, size) };
      },
      getEntries: ({ from, to }) => certificates.slice(from, to).slice(0, this.config.pageSize),
    };
  }
}
