import { z } from 'zod';
import { fleet, notFrom, type Pack, settableMs } from '../../framework/authoring/index.ts';
import type { ShownBlock } from '../bitcoin/view.ts';
import { hasAwkwardInputs } from '../../framework/authoring/workload/awkward-inputs.ts';
import { withBoundedChain } from '../bitcoin/long-runs.ts';
import { bugs } from './bugs.ts';
import { CONFIRMATIONS, crashPoints, type Resolver } from './contract.ts';
import { jumps, longWalk, skipList } from './figure.ts';
import { GENERATED_CHECKS, generatedScenarios } from './generated-scenarios.ts';
import { namesOnAChain } from './lesson.ts';
import { MINERS, NAME_NODES, serveMiner, serveNames } from './nodes.ts';
import { BlockstackObserver } from './observer.ts';
import { blockstackLayers } from './reference.ts';
import { sendForeignTransactions, serveRelay } from './relay.ts';
import { scenarios } from './scenarios.ts';
import { LOOKUP_CHECK, User } from './user.ts';
import { views } from './view.ts';
import { nameWorkload } from './workload.ts';
import { defineCourseSystem } from '../parts/course-system.ts';

export const blockstack: Pack = defineCourseSystem({
  name: 'blockstack',
  file: 'systems/blockstack/system.ts',
  isBuiltIn: true,
  title: 'Blockstack',
  topic: 'Untrusted nodes',
  summary:
    'Names get owners without a central registry, because every node replays the same ' +
    'operations in the order that a blockchain gives them.',
  params: {
    miners: z.int().min(3).max(10).default(3).describe('number of Bitcoin miners'),
    blockMs: settableMs(50, 100, 'intended mean time between blocks'),
  },
  defaults: { clients: 2, operations: 3, thinkMs: 100, chaosMs: 3000, convergeMs: 90_000 },
  layers: blockstackLayers,
  contract: { makeNameNode: ['height', 'levelAt', 'namesAt'], makeThinClient: ['operationsAt'] },
  parts: { lookup: { makeResolver: ['lookup'] } },
  loadFollowsFaults: true,
  workload: nameWorkload,
  observer: (t) => new BlockstackObserver(t),
  roles: {
    miner: {
      nodes: ({ miners }) => fleet('m', miners),
      start(env, { observer, t }) {
        serveMiner(env, fleet('m', t.params.miners), observer, (block) => {
          t.reveal('blocks', '', (): ShownBlock => ({
            ...block,
            id: observer.network.idOfBlock(block),
          }));
        });
      },
      isSynchronous: true,
      restricts: notFrom(['nameNode'], ['submit', 'transaction', 'block']),
    },
    nameNode: {
      nodes: () => NAME_NODES,
      start(env, { params: { blockMs }, layers, observer, index, t }) {
        const onRewrite = (height: number): void => {
          t.expect(
            'a name node stops only if a confirmed block is replaced',
            observer.isRewritten,
            () => {
              return (
                `${env.id} reported that a fork replaced block ${height}, but no block with ten ` +
                'confirmations has been replaced'
              );
            },
          );
          observer.stopped.add(env.id);
          env.show({ rewrittenAt: height });
        };
        const config = { ...observer.cryptography, miner: MINERS[index]!, blockMs, onRewrite };
        const node = layers.makeNameNode(env, config, layers.rules);
        observer.nodes.set(env.id, node);
        serveNames(env, node, config.hash);
      },
      crashPoints,
      isSynchronous: true,
    },
    relay: {
      nodes: () => ['x0'],
      start(env, { observer, t }) {
        serveRelay(env, observer);
        if (hasAwkwardInputs(t) && env.incarnation === 1) sendForeignTransactions(env, observer);
      },
      restricts: notFrom(['nameNode'], ['submit', 'copy', 'outrun']),
    },
  },
  client: (env, { t, observer, layers }) => {
    const config = { hash: observer.cryptography.hash, log: (message: string) => env.log(message) };
    const resolverFor = (node: string): Resolver => {
      const peers = ['x0', ...NAME_NODES];
      return layers.makeResolver(env, { node, peers, hash: config.hash }, layers.rules);
    };
    return new User(env, t, observer, layers.makeThinClient(config, layers.rules), resolverFor);
  },
  // Name nodes do not depend on each other. A user who crashed would register its name again, so
  // the lost nodes are only cut off.
  tolerates: ({ clients }) =>
    NAME_NODES.map((id, index) => ({
      nodes: [id, ...fleet('c', clients).filter((_, i) => i % NAME_NODES.length === index)],
      kinds: ['cut-off'],
    })),
  clientsRestart: true,
  cluster: {
    size: 'miners',
    servers: ({ miners }) => [...fleet('m', miners), ...NAME_NODES],
    groups: ({ miners }) => ({ miners: fleet('m', miners) }),
    // A miner that is cut off for ten of its blocks causes a fork that stops its name node.
    canLose: (_t, _cluster, nodes) => nodes.every((id) => NAME_NODES.some((one) => one === id)),
    briefLosses: ({ miners, blockMs }) => ({
      nodes: fleet('m', miners),
      maxMs: (CONFIRMATIONS / 2) * blockMs,
    }),
    // If a block spreads more slowly than the next one is found, most blocks cause a fork.
    delayLimits: ({ blockMs }) => ({ blockMs }),
    // If blocks travel more slowly than they are mined, forks can undo confirmed blocks.
    protects: { blockMs: { progress: true, safety: true } },
  },
  experiment: {
    paramsFor: withBoundedChain,
    // A change takes a dozen blocks, so two users could not keep up with more.
    rate: 1,
    maxDefaultOperations: 100,
    counters: ['confirmed changes', 'skipped changes', 'abandoned blocks'],
  },
  timeouts: ({ blockMs }) => ({ twoBlocks: 2 * blockMs }),
  unrecoverable(_, { observer }) {
    observer.expectAgreement(true);
    return observer.isRewritten ? 'a fork replaced a block that had ten confirmations' : undefined;
  },
  afterHealing: (_, { observer }) => observer.expectRecords(),
  count: (t, { observer }) => t.count('abandoned blocks', observer.countAbandoned()),
  scenarios: [...scenarios, ...generatedScenarios, jumps, longWalk],
  bugs,
  checkTitles: {
    'the first user to preorder a name gets it':
      'a relay cannot take a name that it sees registered',
  },
  hints: [
    {
      checks: [GENERATED_CHECKS.rules],
      guarantee: 'every name node computes the same virtual chain from the same blocks',
      source: 'Blockstack §3.1, §4.1',
      tests: [],
      questions: [
        'Does each operation see the effects of the earlier operations in its block?',
        'Are the limits inclusive? A consensus hash may be 30 blocks old, and a preorder 1 to 144.',
        'Does an ignored operation leave no trace, neither as a preorder nor as a used signature?',
        'Does an update or a transfer keep the other fields of the record?',
      ],
    },
    {
      checks: [LOOKUP_CHECK],
      guarantee: "a lookup trusts only the user's name node, and no peer that stores zone files",
      source: 'Blockstack §3.1',
      tests: [],
      questions: [
        "Does the resolver compare the zone file's hash with the one in the current record?",
        'Does it try again and ask other peers after a wrong or missing zone file?',
        'Does it return undefined for a revoked name?',
      ],
    },
    {
      checks: [
        'the first user to preorder a name gets it',
        "only the owner's unexpired operations change a name",
      ],
      isEssential: true,
      guarantee: 'an operation takes effect only if it is valid after all earlier operations',
      source: 'Blockstack §3.1',
      tests: [],
      questions: [
        "Does the node check that the name's owner signed an operation, and that the user who " +
          'registers a name also made its preorder?',
        'Does the node ignore an operation whose consensus hash is more than 30 blocks old?',
      ],
    },
    {
      checks: [
        'name nodes agree',
        'name nodes catch up with each other',
        GENERATED_CHECKS.height,
        'equal consensus hashes imply equal name records',
        'a name node stops only if a confirmed block is replaced',
        'a name node reports when a confirmed block is replaced',
        'registrations complete on both sides of a partition',
      ],
      guarantee:
        'name nodes agree, unless a fork replaces a block with ten confirmations, in which ' +
        'case the affected name node stops',
      source: 'Blockstack §4.1',
      tests: [],
      questions: [
        'Does the node wait for ten confirmations? How does it notice that a fork has replaced ' +
          'a block that it has processed?',
        'What does the name node do if its miner restarts and briefly has a shorter chain?',
      ],
    },
    {
      checks: [
        'a thin client accepts genuine operations and rejects forged ones',
        'a thin client needs a logarithmic number of requests',
      ],
      isEssential: true,
      guarantee:
        'from one trusted consensus hash, a thin client can verify any earlier operation in a ' +
        'logarithmic number of requests',
      source: 'Blockstack §4.1',
      tests: [],
      questions: [
        'Does the thin client check each fetched block against a hash that it already trusts? ' +
          'Does it also recompute the hash of the operations?',
      ],
    },
  ],
  figures: [skipList],
  lessons: [namesOnAChain],
  views,
});
