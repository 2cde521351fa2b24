/**
 * A log that is honest until a scenario or the playground's user tells it to hide a certificate.
 */
import type { Env, LaterReply } from '../../sim/index.ts';
import { type Certificate, type CtLog, leafOf, type Sct } from './contract.ts';
import { Entries, Log, type LogConfig } from './log.ts';
import type { CtRules } from './rules.ts';

/**
 * The ways to hide a forged certificate from the monitor.
 * - `split`: only the victim's tree contains it. Everyone else sees another tree.
 * - `twin`: like `split`, but the other tree gets a harmless certificate, so the sizes stay equal.
 * - `omit`: the log promises to include it, but never does.
 * - `forge-proof`: like `omit`, but the log returns an inclusion proof from another tree.
 * - `disguise`: it is in the tree, but `getEntries` returns a harmless certificate in its place.
 * - `replace`: every forged certificate that is already in the tree is overwritten.
 * - `stall`: like `replace`, but requests for consistency proofs fail for a while.
 * - `truncate`: the tree is cut off before its first forged certificate.
 */
export const LIES = [
  'split',
  'twin',
  'omit',
  'forge-proof',
  'disguise',
  'replace',
  'stall',
  'truncate',
] as const;
export type Lie = (typeof LIES)[number];

/** The key of a certificate that the name's owner has not ordered. */
export const FORGED_KEY = 'attacker';

/** How long `stall` withholds consistency proofs, in ms. */
const STALL_MS = 500;

const isForged = ({ key }: Certificate): boolean => key === FORGED_KEY;
const disguised = (one: Certificate): Certificate =>
  isForged(one) ? { ...one, key: 'owner' } : one;

export class LyingLog extends Log {
  private lie: Lie | undefined;
  private victim = '';
  /** The separate log entries that only the victim sees after a `split` or `twin` lie. */
  private secret: Entries | undefined;
  private stallsUntilMs = 0;

  constructor(env: Env, config: LogConfig, rules: CtRules, onLie: () => void) {
    super(env, config, rules);
    env.serve({
      lie: ({ lie, victim }: { lie: Lie; victim: string }) => {
        onLie();
        if (lie !== this.lie) this.startLying(lie, victim);
        env.show({ lie });
        return true;
      },
    });
  }

  /** The certificates that a reader is shown, for the playground. */
  entriesOf(reader: string): Entries {
    return (reader === this.victim ? this.secret : undefined) ?? this.entries;
  }

  private startLying(lie: Lie, victim: string): void {
    const { certificates } = this.entries;
    this.lie = lie;
    this.victim = victim;
    if (lie === 'stall') this.stallsUntilMs = this.env.monotonic() + STALL_MS;
    if (lie === 'split' || lie === 'twin') this.secret = new Entries(certificates, this.rules);
    if (lie === 'replace' || lie === 'stall') {
      // Add one more entry, so that the new tree head does not have the same size as an old one,
      // which would expose the lie at once.
      const padding = { name: 'example.org', key: 'owner', serial: 'padding' };
      this.entries = new Entries([...certificates.map(disguised), padding], this.rules);
    }
    if (lie === 'truncate' && certificates.some(isForged)) {
      this.entries = new Entries(
        certificates.slice(0, certificates.findIndex(isForged)),
        this.rules,
      );
    }
  }

  protected override add(certificate: Certificate): LaterReply | Sct {
    const { lie, secret } = this;
    if (secret?.tree.leaves.includes(leafOf(certificate)) === false) secret.push(certificate);
    if (lie === 'twin' && isForged(certificate)) {
      super.add(disguised(certificate));
      return this.promise(certificate);
    }
    const isOmitted = lie === 'split' || lie === 'omit' || lie === 'forge-proof';
    return isOmitted && isForged(certificate) ? this.promise(certificate) : super.add(certificate);
  }

  protected override interfaceFor(reader: string): CtLog {
    if (this.lie === undefined) return super.interfaceFor(reader);
    const entries = this.entriesOf(reader);
    const served = this.interfaceOver(entries, entries.certificates.length, this.env.monotonic());
    if (this.env.monotonic() < this.stallsUntilMs) {
      // To the caller, an undefined reply looks like a lost one.
      return { ...served, getConsistency: () => undefined as never };
    }
    if (this.lie === 'disguise') {
      return { ...served, getEntries: (range) => served.getEntries(range).map(disguised) };
    }
    if (this.lie !== 'forge-proof') return served;
    return {
      ...served,
      getInclusion: (request) =>
        served.getInclusion(request) ??
        served.getInclusion({ ...request, leaf: entries.tree.leaves[0] ?? '' }),
    };
  }
}
