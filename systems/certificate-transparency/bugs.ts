import type { Bug } from '../../harness/index.ts';
import { Auditor, Monitor } from './auditor.ts';
import type { Sct, TreeHead } from './contract.ts';
import type { CtLayers } from './reference.ts';

class TrustingBrowser extends Auditor {
  protected override onHeadFromLog(head: TreeHead): Promise<void> {
    return Promise.resolve(this.adopt(head));
  }
}

class ForgetfulBrowser extends Auditor {
  protected override remember(sct: Sct): void {
    this.state.unproved.push(sct);
  }
}

class ImpatientBrowser extends Auditor {
  protected override onMissingProof(newer: TreeHead): void {
    this.adopt(newer);
  }
}

/**
 * A buggy auditor that compares a peer's tree head with its own only if both have the same size.
 */
const gossipOfEqualSizes: Partial<CtLayers> = {
  makeCtBrowser: (...args) =>
    new (class extends Auditor {
      protected override async onHeadFromPeer(head: TreeHead): Promise<void> {
        if (head.content.size === this.state.head?.content.size) await super.onHeadFromPeer(head);
      }
    })(...args),
  makeCtMonitor: (...args) =>
    new (class extends Monitor {
      protected override async onHeadFromPeer(head: TreeHead): Promise<void> {
        if (head.content.size === this.state.head?.content.size) await super.onHeadFromPeer(head);
      }
    })(...args),
};

export const bugs: readonly Bug<CtLayers>[] = [
  {
    id: 'CT1',
    title: 'A browser accepts a newer tree head without a consistency proof',
    guarantee: 'a certificate that was in the log stays in the log',
    lesson:
      'A dishonest log can include a forged certificate just long enough for a browser to ' +
      'check it, and then remove it. The browser notices only if it demands proof that each ' +
      'new tree extends its previous tree.',
    scenarios: ['ct/replace'],
    seam: 'contract',
    layers: { makeCtBrowser: (...args) => new TrustingBrowser(...args) },
  },
  {
    id: 'CT2',
    title: 'A consistency proof is checked against the new root only',
    guarantee: 'a certificate that was in the log stays in the log',
    lesson:
      'A consistency proof must be checked against both roots. The new root alone shows that the ' +
      'new tree has some prefix, but not that this prefix is the old tree.',
    scenarios: ['ct/replace'],
    layers: { rules: { provesConsistency: (computed, [, newRoot]) => computed?.[1] === newRoot } },
  },
  {
    id: 'CT3',
    title: 'Auditors compare a gossiped tree head with their own only if the sizes are equal',
    guarantee: 'all auditors see the same log',
    lesson:
      'A log that shows different trees to different auditors can make sure that their sizes ' +
      'always differ. Auditors must therefore ask for a consistency proof between tree heads ' +
      'of different sizes.',
    scenarios: ['ct/split'],
    seam: 'contract',
    layers: gossipOfEqualSizes,
  },
  {
    id: 'CT4',
    title: 'An inclusion proof is not compared with the signed root',
    guarantee: 'the log includes every certificate that it has promised to include',
    lesson:
      'Any list of hashes of the right length leads to some root hash. An inclusion proof is ' +
      'valid only if that root hash equals the one that the log signed.',
    scenarios: ['ct/forge-proof'],
    layers: { rules: { provesInclusion: (computed) => computed !== undefined } },
  },
  {
    id: 'CT5',
    title: 'The monitor does not check the downloaded entries against the signed root',
    guarantee: 'the monitor sees every certificate in the tree',
    lesson:
      'The log signs only the root hash, not individual entries. Unless the monitor recomputes ' +
      'the root from the entries, the log can return a harmless certificate in place of a ' +
      'forged one.',
    scenarios: ['ct/disguise'],
    layers: { rules: { matchesEntries: () => true } },
  },
  {
    id: 'CT6',
    title: "The log signs a tree head before the tree's entries are on disk",
    guarantee: 'an honest log is never accused',
    lesson:
      'If a crash loses entries that a signed tree head covers, the log later signs a tree ' +
      'that contradicts that head. Auditors cannot distinguish this from a deliberate lie.',
    scenarios: ['ct/slow-disk'],
    layers: { rules: { signableSize: (_, received) => received } },
  },
  {
    id: 'CT7',
    title: 'The log is a hash chain instead of a balanced tree',
    guarantee: 'the length of a proof is logarithmic in the size of the log',
    class: 'performance',
    lesson:
      'A hash chain is as secure as a balanced Merkle tree, but its proof for an old entry ' +
      'needs one hash for every later entry.',
    scenarios: ['ct/short-proofs'],
    layers: { rules: { split: (size) => size - 1 } },
  },
  {
    id: 'CT8',
    title: 'An auditor does not compare the roots of two tree heads of the same size',
    guarantee: 'all auditors see the same log',
    lesson:
      'Two tree heads of the same size need no consistency proof, but an auditor must still ' +
      'check that their root hashes are equal.',
    scenarios: ['ct/twin'],
    layers: { rules: { isSameTree: () => true } },
  },
  {
    id: 'CT9',
    title: 'A browser accepts a certificate without saving its signed timestamp (SCT) to disk',
    guarantee: 'the log includes every certificate that it has promised to include',
    lesson:
      'The signed certificate timestamp (SCT) is the only evidence that the log promised to ' +
      'include the certificate. A crash erases an SCT that has not been saved.',
    scenarios: ['ct/restart'],
    seam: 'contract',
    layers: { makeCtBrowser: (...args) => new ForgetfulBrowser(...args) },
  },
  {
    id: 'CT10',
    title: 'A browser accepts a newer tree head if the request for a consistency proof fails',
    guarantee: 'a certificate that was in the log stays in the log',
    lesson:
      'A dishonest log can simply not reply when it has no valid proof. A browser must keep ' +
      'its old tree head until it has received and verified the proof.',
    scenarios: ['ct/stall'],
    seam: 'contract',
    layers: { makeCtBrowser: (...args) => new ImpatientBrowser(...args) },
  },
];
