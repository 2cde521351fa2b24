import type { Bug } from '../../framework/authoring/index.ts';
import { FollowingNode } from './name-node.ts';
import type { BlockstackLayers } from './reference.ts';

export const bugs: readonly Bug<BlockstackLayers>[] = [
  {
    id: 'BS1',
    title: 'A name can be registered without a preorder',
    guarantee: 'a registration that is mined promptly cannot be copied by an attacker who sees it',
    lesson:
      'A registration reveals the name before miners have put it in a block. If no earlier ' +
      'preorder is required, an attacker can submit its own registration for that name and get ' +
      'it mined first.',
    scenarios: ['blockstack/front-runner'],
    layers: { rules: { isPreordered: () => true } },
  },
  {
    id: 'BS2',
    title: 'The hash in a preorder does not include the user who made the preorder',
    guarantee: 'a registration that is mined promptly cannot be copied by an attacker who sees it',
    lesson:
      "A registration reveals the name and the salt. If the preorder's hash contains only " +
      'these two, an attacker can copy them into its own registration, which then matches the ' +
      "victim's preorder.",
    scenarios: ['blockstack/front-runner'],
    layers: { rules: { committedTo: (name, salt) => [name, salt] } },
  },
  {
    id: 'BS3',
    title: 'A name node processes blocks without waiting for confirmations',
    guarantee: 'a short fork of the blockchain does not change who owns a name',
    lesson:
      'A fork often replaces the last few blocks of the chain. A name node must process a ' +
      'block only after ten more blocks follow it, because such a block is very unlikely to be ' +
      'replaced.',
    scenarios: ['blockstack/shallow-forks'],
    layers: { rules: { isSettled: () => true } },
  },
  {
    id: 'BS4',
    title: "An operation's consensus hash is ignored",
    guarantee:
      'an operation that is not mined within 30 blocks of its consensus hash never takes effect',
    lesson:
      'Each operation contains a recent consensus hash, and expires when that hash becomes too ' +
      'old. Without expiry, an attacker can hold a signed operation back and submit it later ' +
      'to undo newer operations.',
    scenarios: ['blockstack/held-update'],
    layers: { rules: { isRecent: () => true } },
  },
  {
    id: 'BS5',
    title: "A block's consensus hash is computed without the block's operations",
    guarantee: 'two name nodes with the same consensus hash have the same name records',
    lesson:
      'If the consensus hash does not include the operations, it depends only on the block ' +
      'height. It then proves nothing about who owns a name.',
    scenarios: ['blockstack/deep-fork', 'blockstack/lying-node'],
    layers: { rules: { consensusOver: (_, previous) => previous } },
  },
  {
    id: 'BS6',
    title: 'A thin client does not hash the operations that it fetches',
    guarantee: 'a thin client never accepts a forged operation',
    lesson:
      "The skip list of consensus hashes authenticates only the hash of a block's operations. A " +
      'client that does not recompute that hash accepts forged operations.',
    scenarios: ['blockstack/lying-node'],
    layers: { rules: { matchesOperations: () => true } },
  },
  {
    id: 'BS7',
    title: 'A thin client verifies an old block by fetching every later block',
    guarantee: "the number of requests to verify a block is logarithmic in the block's age",
    class: 'performance',
    lesson:
      'Walking back one block at a time is safe, but takes one request per block. The ' +
      'consensus hashes form a skip list, which lets a client reach an old block in a ' +
      'logarithmic number of requests.',
    scenarios: ['blockstack/long-walk'],
    layers: { rules: { jump: () => 0 } },
  },
  {
    id: 'BS8',
    title: "An operation's signature is not verified",
    guarantee: 'only the owner of a name can change the name',
    lesson:
      'Bitcoin miners verify the signature on a payment, but not the signature on the name ' +
      'operation that the payment carries. Name nodes must verify that signature themselves.',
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
    guarantee: 'only the owner of a name can change the name',
    lesson:
      'A preorder contains only a hash, so a name node cannot reject a preorder for a name ' +
      'that is taken. It must check that the name is free when it processes the registration.',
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
  {
    id: 'BS11',
    title: 'A resolver does not compare a zone file with the hash in the record',
    guarantee: "a lookup returns the zone file that the name's owner has published",
    lesson:
      'Zone files are too large for the blockchain, so untrusted peers store them. Only the hash ' +
      "in the name's record keeps a peer from returning an old or an invented file.",
    scenarios: ['blockstack/lookups'],
    layers: { rules: { matchesZone: () => true } },
  },
  {
    id: 'BS12',
    title: 'A preorder never expires',
    guarantee: 'every name node computes the same virtual chain from the same blocks',
    lesson:
      'No miner enforces the rules for names. A name node that accepts one operation more than ' +
      'the others computes different consensus hashes from then on.',
    scenarios: ['blockstack/generated-chain'],
    layers: { rules: { isPreordered: (age) => age !== undefined } },
  },
];
