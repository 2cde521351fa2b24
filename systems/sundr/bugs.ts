import type { Bug } from '../../framework/authoring/index.ts';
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
    title: "A client does not check its own entry in the server's version structure list",
    guarantee: 'a user always sees their own earlier operations',
    lesson:
      'An old version list still has valid signatures and ordered vectors. A client can detect ' +
      'that the list is old only by comparing its own entry with the last one that it signed.',
    scenarios: ['sundr/rollback', 'sundr/lies'],
    layers: { rules: { isOwnEntryCurrent: () => true } },
  },
  {
    id: 'SU2',
    title: 'A client does not sign a version structure when it fetches a file',
    guarantee: 'an operation that was hidden from a user can never be shown later',
    lesson:
      'Without a signed fetch, there is no record that the user missed a modification. The ' +
      'server can then delay modifications selectively, and reveal them whenever it likes.',
    scenarios: ['sundr/rejoin'],
    seam: 'contract',
    layers: { makeSundrClient: (...args) => new ClientWithUnsignedFetches(...args) },
  },
  {
    id: 'SU3',
    title:
      "A client compares the server's version vectors with its new one, but not with each other",
    guarantee: 'the two sides of a fork can never be joined',
    lesson:
      "A client's new version vector contains the latest version number of every user, so it is " +
      '≥ the vectors from both sides of a fork. The client can detect the fork only by comparing ' +
      'the vectors from the server with each other.',
    scenarios: ['sundr/rejoin', 'sundr/mix', 'sundr/lies'],
    layers: { rules: { isOneHistory: (list, next) => list.every((x) => precedes(x, next)) } },
  },
  {
    id: 'SU4',
    title: 'A client reuses the version number of a commit that the server rejected',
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
    guarantee: 'a client never accuses an honest server of lying',
    lesson:
      'A commit may succeed although its reply is lost. The client must therefore accept a list ' +
      'from the server that contains either its previous version structure or the new one.',
    scenarios: ['sundr/chaos', 'sundr/crash-at-point'],
    layers: { rules: { isOwnEntryCurrent: (number, { committed }) => number === committed } },
  },
  {
    id: 'SU7',
    title: "A client does not verify the signatures in the server's version structure list",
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
    title: 'A client does not record on disk that its commit was acknowledged',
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
    title: 'A client does not compare its new version vector with the vectors from the server',
    guarantee: 'a user who sees an operation also sees everything that this operation saw',
    lesson:
      'Suppose that the server shows u2 an old version structure of u0, and a structure in which ' +
      'u1 has seen a newer one. These two are ordered, so comparing them reveals nothing. But ' +
      "u2's new vector takes u0's old version number, and is therefore incomparable with u1's " +
      'vector.',
    scenarios: ['sundr/outdate'],
    layers: {
      rules: {
        isOneHistory: (list) =>
          list.every((x) => list.every((y) => precedes(x, y) || precedes(y, x))),
      },
    },
  },
  {
    id: 'SU10',
    title: 'A client accepts a list with two version structures of one user',
    guarantee: 'a user signs for the state that the user has read',
    lesson:
      'An old and a new structure of one user are correctly signed and ordered. If a client ' +
      'reads from the old one and counts the new one in its vector, the server has hidden a ' +
      'modification without leaving any trace of a fork.',
    scenarios: ['sundr/repeat'],
    layers: { rules: { areDistinct: () => true } },
  },
  {
    id: 'SU11',
    title: 'A modification signs a table that contains only the modified file',
    guarantee: "a modification leaves the user's other files unchanged",
    lesson:
      "One handle stands for all of a user's files. A client must retrieve and verify its " +
      "user's current table, and change one entry in it.",
    scenarios: ['sundr/quiet'],
    layers: { rules: { withFile: (_, name, hash) => ({ [name]: hash }) } },
  },
  {
    id: 'SU12',
    title: 'A client ignores the age of the time stamp',
    guarantee: 'a user who has been forked from the time stamp box soon completes no operation',
    lesson:
      'A server that never rejoins a fork passes every check of the version structures. The ' +
      "only sign of such a fork is that the time stamp box's file has stopped changing.",
    scenarios: ['sundr/box-fork'],
    layers: { rules: { isFresh: () => true } },
  },
];
