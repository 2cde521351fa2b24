import type { Bug } from '../../harness/index.ts';
import { Client, precedes, type Versions } from './client.ts';
import type { SundrLayers } from './reference.ts';

class ClientWithUnsignedFetches extends Client {
  protected override commitFetch(): Promise<boolean> {
    return Promise.resolve(true);
  }
}

class ClientWithUnsavedAcknowledgements extends Client {
  protected override save(versions: Versions): void {
    if (versions.pending === undefined) this.versions = versions;
    else super.save(versions);
  }
}

export const bugs: readonly Bug<SundrLayers>[] = [
  {
    id: 'SU1',
    title: 'A client does not check its own entry',
    guarantee: 'a user always sees their own earlier operations',
    lesson:
      'An old version list still has valid signatures and ordered vectors. A client can detect ' +
      'that the list is old only by comparing its own entry with the last one that it signed.',
    scenarios: ['sundr/rollback', 'sundr/lies'],
    layers: { rules: { isOwnEntryCurrent: () => true } },
  },
  {
    id: 'SU2',
    title: 'A fetch signs nothing',
    guarantee: 'an operation that was hidden from a user can never be shown later',
    lesson:
      'Without a signed fetch, there is no record that the ' +
      'user missed a modification. The server ' +
      'can then delay modifications selectively, and reveal them whenever it likes.',
    scenarios: ['sundr/rejoin'],
    seam: 'contract',
    layers: { makeSundrClient: (...args) => new ClientWithUnsignedFetches(...args) },
  },
  {
    id: 'SU3',
    title: 'A client checks only that its new vector follows all others',
    guarantee: 'the two sides of a fork can never be joined',
    lesson:
      'The new vector takes the latest number of every user, so it follows both sides of a fork. ' +
      'The fork shows only when the vectors in the list are compared with each other.',
    scenarios: ['sundr/rejoin', 'sundr/mix', 'sundr/lies'],
    layers: { rules: { isOneHistory: (list, next) => list.every((x) => precedes(x, next)) } },
  },
  {
    id: 'SU4',
    title: 'A client reuses the number of a commit that was rejected',
    guarantee: 'the two sides of a fork can never be joined',
    lesson:
      'The server still has the rejected version structure. If a user signs two structures with ' +
      'the same version number, the server can show other users different histories whose ' +
      'vectors look the same.',
    scenarios: ['sundr/swallow'],
    layers: { rules: { nextNumber: (ownEntry) => ownEntry + 1 } },
  },
  {
    id: 'SU5',
    title: 'A client does not compare a block with its hash',
    guarantee: "a fetch returns content that the file's owner signed",
    lesson:
      "A user signs only the handle, which is the root hash of the user's files. Unless the " +
      'client checks each block against its hash, the server can return any data.',
    scenarios: ['sundr/alter', 'sundr/lies'],
    layers: { rules: { isAuthentic: () => true } },
  },
  {
    id: 'SU6',
    title: 'A client assumes that an unacknowledged commit was lost',
    guarantee: 'an honest server is never accused',
    lesson:
      'The commit may have succeeded, and only its reply was lost. The client must therefore ' +
      'accept either its previous version structure or the new one as its own entry.',
    scenarios: ['sundr/chaos', 'sundr/crash-at-point'],
    layers: { rules: { isOwnEntryCurrent: (number, { committed }) => number === committed } },
  },
  {
    id: 'SU7',
    title: 'A client does not verify the signatures in the list',
    guarantee: "a fetch returns content that the file's owner signed",
    lesson:
      'Hashes tie the blocks to a root hash (the handle), but only the signature proves that the ' +
      'user wrote that handle.',
    scenarios: ['sundr/forge', 'sundr/lies'],
    seam: 'contract',
    layers: {
      makeSundrClient: (env, config, rules) =>
        new Client(env, { ...config, verify: () => true }, rules),
    },
  },
  {
    id: 'SU8',
    title: 'A client does not save that its commit was acknowledged',
    guarantee: 'a user always sees their own earlier operations',
    lesson:
      'After a restart, the commit looks unacknowledged, so the client accepts a version list ' +
      'from which the server has removed that commit.',
    scenarios: ['sundr/rollback-after-restart'],
    seam: 'contract',
    layers: { makeSundrClient: (...args) => new ClientWithUnsavedAcknowledgements(...args) },
  },
  {
    id: 'SU9',
    title: 'A client does not compare its new vector with those in the list',
    guarantee: 'a user who sees an operation also sees everything that this operation saw',
    lesson:
      "If the server returns the client's older version structure, the list is still ordered, " +
      "because that structure precedes the newer ones of other users. Only the client's new " +
      'vector, which is derived from the old structure, conflicts with them.',
    scenarios: ['sundr/outdate'],
    layers: {
      rules: {
        isOneHistory: (list) =>
          list.every((x) => list.every((y) => precedes(x, y) || precedes(y, x))),
      },
    },
  },
];
