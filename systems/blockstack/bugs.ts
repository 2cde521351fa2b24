import type { Bug } from '../../harness/index.ts';
import { FollowingNode } from './name-node.ts';
import type { BlockstackLayers } from './reference.ts';

export const bugs: readonly Bug<BlockstackLayers>[] = [
  {
    id: 'BS1',
    title: 'A registration needs no preorder',
    guarantee: 'the first user to ask for a name gets it',
    lesson:
      'A registration is public before it is in the chain, so anyone can copy it and be faster.',
    scenarios: ['blockstack/front-runner'],
    layers: { rules: { isPreordered: () => true } },
  },
  {
    id: 'BS2',
    title: "A preorder's commitment does not cover its owner",
    guarantee: 'the first user to ask for a name gets it',
    lesson: 'The registration reveals the name and the salt. Anyone can then claim the preorder.',
    scenarios: ['blockstack/front-runner'],
    layers: { rules: { committedTo: (name, salt) => [name, salt] } },
  },
  {
    id: 'BS3',
    title: 'A name node processes blocks at once',
    guarantee: 'a short fork of the chain does not affect the names',
    lesson:
      'The last few blocks of the chain are often replaced by a fork. A name node must wait for ' +
      'ten confirmations, which make that very unlikely.',
    scenarios: ['blockstack/shallow-forks'],
    layers: { rules: { isSettled: () => true } },
  },
  {
    id: 'BS4',
    title: "An operation's consensus hash is ignored",
    guarantee: 'an operation that misses its 30 blocks never takes effect',
    lesson:
      'The consensus hash makes an operation expire. Without it, a signed operation stays valid ' +
      'forever, and an attacker with a copy can submit it later to undo newer operations.',
    scenarios: ['blockstack/held-update'],
    layers: { rules: { isRecent: () => true } },
  },
  {
    id: 'BS5',
    title: "A consensus hash does not cover its block's operations",
    guarantee: 'two nodes with the same consensus hash have the same names',
    lesson:
      'Without the operations, the consensus hash depends only on the block height, and proves ' +
      'nothing about who owns a name.',
    scenarios: ['blockstack/deep-fork', 'blockstack/lying-node'],
    layers: { rules: { consensusOver: (_, previous) => previous } },
  },
  {
    id: 'BS6',
    title: 'A thin client does not hash the operations that it fetches',
    guarantee: 'a thin client accepts no false operation',
    lesson:
      "The skip list of consensus hashes authenticates only the hash of a block's operations. A " +
      'client that does not recompute that hash accepts forged operations.',
    scenarios: ['blockstack/lying-node'],
    layers: { rules: { matchesOperations: () => true } },
  },
  {
    id: 'BS7',
    title: 'A thin client goes back one block at a time',
    guarantee: 'verification is logarithmic in the age of the block',
    class: 'performance',
    lesson:
      'Following one block at a time is safe, but takes as many requests as reading the whole ' +
      'chain. The skip list needs only a logarithmic number.',
    scenarios: ['blockstack/long-walk'],
    layers: { rules: { jump: () => 0 } },
  },
  {
    id: 'BS8',
    title: "An operation's signature is not verified",
    guarantee: 'only its owner can change a name',
    lesson: 'Miners check who pays for a transaction, but not the operation that it carries.',
    scenarios: ['blockstack/invalid-operations'],
    seam: 'contract',
    layers: {
      makeNameNode: (env, config, rules) =>
        new FollowingNode(env, { ...config, verify: () => true }, rules),
    },
  },
  {
    id: 'BS9',
    title: 'A name that is taken can be registered again',
    guarantee: 'only its owner can change a name',
    lesson: 'A preorder hides its name, so any user can preorder a name that has an owner.',
    scenarios: ['blockstack/invalid-operations'],
    layers: { rules: { isFree: () => true } },
  },
  {
    id: 'BS10',
    title: 'The owner of a revoked name can still change it',
    guarantee: 'a revoked name never changes',
    lesson:
      'An owner revokes a name when its private key is stolen. The thief has the same key, so no ' +
      'operation signed with that key may change the name afterwards.',
    scenarios: ['blockstack/invalid-operations'],
    layers: { rules: { mayChange: ({ owner }, user) => owner === user } },
  },
];
