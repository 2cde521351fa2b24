/** The honest log (RFC 6962, §3 and §4). */
import { type Env, LaterReply } from '../../sim/index.ts';
import type { Sign } from '../parts/signatures.ts';
import { WriteAheadLog } from '../parts/write-ahead-log.ts';
import { type Certificate, type CtLog, leafOf, type Sct, type TreeHead } from './contract.ts';
import { MerkleTree } from './merkle.ts';
import type { CtRules } from './rules.ts';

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

/** The names that the log passes to `env.point`. */
export const logCrashPoints: readonly string[] = [
  'log:promised',
  'log:before-head',
  'log:head-signed',
];

export class Log {
  protected readonly env: Env;
  protected readonly rules: CtRules;
  protected entries: Entries;
  /** The number of entries that are on disk. */
  private durable: number;
  private readonly file: WriteAheadLog<Certificate>;
  private readonly sign: Sign;

  constructor(env: Env, sign: Sign, rules: CtRules) {
    this.env = env;
    this.sign = sign;
    this.rules = rules;
    this.file = new WriteAheadLog(env);
    // A certificate that was submitted twice is in the file twice.
    const distinct = new Map(
      this.file.found.map((certificate) => [leafOf(certificate), certificate]),
    );
    this.entries = new Entries([...distinct.values()], rules);
    this.durable = distinct.size;
    const served = (reader: string): CtLog => this.interfaceFor(reader);
    env.serve({
      add: (certificate: Certificate) => this.add(certificate),
      getHead: (request: object, from) => served(from).getHead(request),
      getConsistency: (request: never, from) => served(from).getConsistency(request),
      getInclusion: (request: never, from) => served(from).getInclusion(request),
      getEntries: (request: never, from) => served(from).getEntries(request),
    });
  }

  /** Appends a certificate, and returns an SCT once the certificate is on disk. */
  protected add(certificate: Certificate): LaterReply | Sct {
    const reply = new LaterReply();
    if (!this.entries.tree.leaves.includes(leafOf(certificate))) this.entries.push(certificate);
    const size = this.entries.certificates.length;
    this.file.force(certificate, () => {
      this.durable = Math.max(this.durable, size);
      const sct = this.promise(certificate);
      this.env.point('log:promised');
      reply.answer(sct);
    });
    return reply;
  }

  protected promise(certificate: Certificate): Sct {
    return this.sign('sct', { leaf: leafOf(certificate), timeMs: this.env.monotonic() });
  }

  protected signHead({ tree }: Entries, size: number): TreeHead {
    this.env.point('log:before-head');
    const head = this.sign('head', { size, root: tree.root(size), timeMs: this.env.monotonic() });
    this.env.point('log:head-signed');
    return head;
  }

  /** Returns the read-only RPCs. An honest log gives every reader the same entries. */
  protected interfaceFor(_reader: string): CtLog {
    const { entries, rules, durable } = this;
    // Sign only entries that are on disk. If a crash lost a signed entry, later tree heads would
    // contradict this one.
    return this.interfaceOver(entries, rules.signableSize(durable, entries.certificates.length));
  }

  protected interfaceOver(entries: Entries, headSize: number): CtLog {
    const { tree, certificates } = entries;
    return {
      getHead: () => this.signHead(entries, headSize),
      getConsistency: ({ oldSize, size }) =>
        0 < oldSize && oldSize <= size && size <= tree.leaves.length
          ? tree.consistencyProof(oldSize, size)
          : [],
      getInclusion({ leaf, size }) {
        const index = tree.leaves.indexOf(leaf);
        if (index < 0 || index >= size || size > tree.leaves.length) return null;
        return { index, proof: tree.inclusionProof(index, size) };
      },
      getEntries: ({ from, to }) => certificates.slice(from, to),
    };
  }
}
