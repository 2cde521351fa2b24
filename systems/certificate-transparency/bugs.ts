import type { Bug } from '../../framework/authoring/index.ts';
import { Auditor, Monitor, type Statements } from './auditor.ts';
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

class ResignedBrowser extends Auditor {
  protected override audit(): Promise<void> {
    return this.state.evidence === undefined ? super.audit() : Promise.resolve();
  }

  protected override statements(): Statements {
    return { ...super.statements(), scts: [] };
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
  {
    id: 'CT11',
    title: 'A browser that has caught the log stops auditing, and gossips only the heads involved',
    guarantee: 'the monitor finds every accepted certificate, or catches the log lying',
    lesson:
      'Proofs are not signed, so an invalid one convinces only its receiver. A log can use one ' +
      'to make a browser give up, and then hide the certificates that this browser accepts.',
    scenarios: ['ct/provoke'],
    seam: 'contract',
    layers: { makeCtBrowser: (...args) => new ResignedBrowser(...args) },
  },
  {
    id: 'CT12',
    title: 'A browser accepts a signed timestamp (SCT) that is dated in the future',
    guarantee: 'an accepted certificate is in the log within one merge delay',
    lesson:
      "The merge delay starts at the SCT's time, which the log chooses. With a time in the " +
      'future, the log can keep a certificate secret for as long as it likes.',
    scenarios: ['ct/postdate'],
    layers: { rules: { isPostdated: () => false } },
  },
  {
    id: 'CT13',
    title: 'An auditor does not check the age of the tree heads that the log returns',
    guarantee: 'an accepted certificate is in the log within one merge delay',
    lesson:
      'Only a head that is dated after the merge delay must contain a certificate. A log that ' +
      'stops the time in its heads never signs one, so auditors must demand fresh heads.',
    scenarios: ['ct/freeze'],
    layers: { rules: { isStale: () => false } },
  },
  {
    id: 'CT14',
    title: 'A browser does not verify the signatures of tree heads',
    guarantee: 'an honest log is never accused',
    lesson:
      'Only a signature binds the log to a tree head. Without that check, an attacker on the ' +
      'network can make an honest log appear to contradict itself.',
    scenarios: ['ct/impostor'],
    seam: 'contract',
    layers: {
      makeCtBrowser: (env, config, rules) =>
        new Auditor(env, { ...config, verifyHead: () => true }, rules),
    },
  },
  {
    id: 'CT15',
    title: 'The monitor accuses a log that returns fewer entries than it has requested',
    guarantee: 'an honest log is never accused',
    lesson:
      'A log may limit the number of entries per reply. The monitor must ask for the rest before ' +
      'it compares the root.',
    scenarios: ['ct/lenient-log'],
    layers: { rules: { isValidPage: (count, wanted) => count === wanted } },
  },
];
