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
    title: 'A browser accepts a newer head without a consistency proof',
    guarantee: 'a certificate that was in the log stays in the log',
    lesson:
      'The log can include a certificate just long enough for the victim to check it. Only the ' +
      "victim's old head proves that the certificate was ever there.",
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
    title: 'Gossip compares only heads of equal size',
    guarantee: 'all auditors see the same log',
    lesson:
      'A log with two trees can keep their sizes different. Heads of different sizes need a ' +
      'consistency proof.',
    scenarios: ['ct/split'],
    seam: 'contract',
    layers: gossipOfEqualSizes,
  },
  {
    id: 'CT4',
    title: 'An inclusion proof is not compared with the signed root',
    guarantee: 'the log keeps its promises',
    lesson:
      'Any path of the right length hashes to some root. It proves that a certificate is in the ' +
      'log only if that root is the one that the log signed.',
    scenarios: ['ct/forge-proof'],
    layers: { rules: { provesInclusion: (computed) => computed !== undefined } },
  },
  {
    id: 'CT5',
    title: 'The monitor does not compute the root of the entries',
    guarantee: 'the monitor sees every certificate in the tree',
    lesson: 'Entries are not signed. Only their root ties them to the head that the browsers have.',
    scenarios: ['ct/disguise'],
    layers: { rules: { matchesEntries: () => true } },
  },
  {
    id: 'CT6',
    title: 'The log signs a head before its entries are on disk',
    guarantee: 'an honest log is never accused',
    lesson:
      'If a crash loses entries, the log later signs a tree that contradicts its earlier head. ' +
      'Auditors cannot distinguish that from a deliberate lie.',
    scenarios: ['ct/slow-disk'],
    layers: { rules: { signableSize: (_, received) => received } },
  },
  {
    id: 'CT7',
    title: 'The log is a hash chain instead of a balanced tree',
    guarantee: 'the length of a proof is logarithmic in the size of the log',
    class: 'performance',
    lesson: 'A chain is just as safe, but a proof for an old entry contains all later entries.',
    scenarios: ['ct/short-proofs'],
    layers: { rules: { split: (size) => size - 1 } },
  },
  {
    id: 'CT8',
    title: 'Two heads of the same size are not compared',
    guarantee: 'all auditors see the same log',
    lesson: 'Heads of the same size need no consistency proof, but their roots must be equal.',
    scenarios: ['ct/twin'],
    layers: { rules: { isSameTree: () => true } },
  },
  {
    id: 'CT9',
    title: 'A browser accepts a certificate before it has saved the SCT',
    guarantee: 'the log keeps its promises',
    lesson:
      'The signed certificate timestamp (SCT) is the only evidence that the log promised to ' +
      'include the certificate. A crash erases an SCT that has not been saved.',
    scenarios: ['ct/restart'],
    seam: 'contract',
    layers: { makeCtBrowser: (...args) => new ForgetfulBrowser(...args) },
  },
  {
    id: 'CT10',
    title: 'A browser accepts a newer head if the request for its proof fails',
    guarantee: 'a certificate that was in the log stays in the log',
    lesson:
      'The log decides which requests fail, so it could avoid every proof that it cannot give.',
    scenarios: ['ct/stall'],
    seam: 'contract',
    layers: { makeCtBrowser: (...args) => new ImpatientBrowser(...args) },
  },
];
