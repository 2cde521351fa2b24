import { defineSystem, type Pack, settableMs } from '../../harness/index.ts';
import type { ShownBlock } from '../bitcoin/view.ts';
import { bugs } from './bugs.ts';
import { crashPoints } from './contract.ts';
import { jumps, longWalk, skipList } from './figure.ts';
import { namesOnAChain } from './lesson.ts';
import { MINERS, NAME_NODES, serveMiner, serveNames, serveRelay } from './nodes.ts';
import { BlockstackObserver } from './observer.ts';
import { blockstackLayers } from './reference.ts';
import { scenarios } from './scenarios.ts';
import { User } from './user.ts';
import { views } from './view.ts';
import { nameWorkload } from './workload.ts';

export const blockstack: Pack = defineSystem({
  name: 'blockstack',
  file: 'systems/blockstack/system.ts',
  title: 'Blockstack',
  params: { blockMs: settableMs(50, 100, 'intended mean time between blocks') },
  defaults: { clients: 2, operations: 3, thinkMs: 100, chaosMs: 3000, convergeMs: 90_000 },
  layers: blockstackLayers,
  contract: { makeNameNode: ['height', 'levelAt', 'namesAt'], makeThinClient: ['operationsAt'] },
  workload: nameWorkload,
  observer: (t) => new BlockstackObserver(t),
  roles: {
    miner: {
      nodes: () => MINERS,
      start(env, { observer, t }) {
        serveMiner(env, observer, (block) => {
          t.reveal('blocks', '', (): ShownBlock => ({
            ...block,
            id: observer.network.idOfBlock(block),
          }));
        });
      },
      isSynchronous: true,
    },
    nameNode: {
      nodes: () => NAME_NODES,
      start(env, { params: { blockMs }, layers, observer, index, t }) {
        const onRewrite = (height: number): void => {
          t.expect('a name node stops only after a deep rewrite', observer.isRewritten, () => {
            return (
              `${env.id} reported that block ${height} was ` +
              'replaced, but no settled block has been'
            );
          });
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
    relay: { nodes: () => ['x0'], start: (env, { observer }) => serveRelay(env, observer) },
  },
  client: (env, { t, observer, layers }) => {
    const config = { hash: observer.cryptography.hash, log: (message: string) => env.log(message) };
    return new User(env, t, observer, layers.makeThinClient(config, layers.rules));
  },
  timeouts: ({ blockMs }) => ({ twoBlocks: 2 * blockMs }),
  unrecoverable(_, { observer }) {
    observer.expectAgreement(true);
    return observer.isRewritten ? 'a settled block was replaced' : undefined;
  },
  afterHealing: (_, { observer }) => observer.expectRecords(),
  count(t, { observer: { network } }) {
    const parents = new Set([...network.mined.values()].map(({ parent }) => parent));
    t.count('abandoned blocks', network.mined.size - parents.size);
  },
  scenarios: [...scenarios, jumps, longWalk],
  bugs,
  hints: [
    {
      checks: [
        'the first to preorder gets the name',
        "only its owner's current operations change a name",
      ],
      guarantee: 'an operation takes effect only if it is valid in the state that precedes it',
      source: 'Blockstack §3.1',
      tests: [],
      questions: [
        'Who must have signed the operation, and who must have made the preorder?',
        'How old may its consensus hash be?',
      ],
    },
    {
      checks: [
        'name nodes agree',
        'name nodes catch up',
        'a consensus hash determines the names',
        'a name node stops only after a deep rewrite',
        'a deep rewrite is reported',
        'both sides register the name',
      ],
      guarantee:
        'name nodes agree unless a block with ten confirmations is replaced, and then one stops',
      source: 'Blockstack §4.1',
      tests: [],
      questions: [
        'Which blocks does a node process, and how does it notice that one has been replaced?',
        'What if its miner has restarted, and has a shorter chain for a while?',
      ],
    },
    {
      checks: ['a thin client accepts exactly the true operations', 'verification is logarithmic'],
      guarantee: 'one trusted consensus hash authenticates all earlier operations in a few jumps',
      source: 'Blockstack §4.1',
      tests: [],
      questions: [
        'Which hashes can the client trust after each level? What ties the operations to them?',
      ],
    },
  ],
  figures: [skipList],
  lessons: [namesOnAChain],
  views,
});
