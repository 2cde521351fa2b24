import { z } from 'zod';
import {
  causalWorkload,
  LEVEL_CHECK,
  type Pack,
  regionNames,
  settableMs,
} from '../../framework/authoring/index.ts';
import { bugs } from './bugs.ts';
import { type CopsConfig, crashPoints } from './contract.ts';
import { families, INDEPENDENT_CHECK, OWN_KEYS_CHECK } from './families.ts';
import { dependencies, dependencyFigure } from './figure.ts';
import { photoAndAlbum } from './lesson.ts';
import { copsLayers } from './reference.ts';
import { type CopsParams, datacentersOf, scenarios, sitesOf } from './scenarios.ts';
import { views } from './view.ts';
import { defineCourseSystem } from '../parts/course-system.ts';

const REPEAT_MS = 300;
const DATACENTERS_RULE = 'COPS needs 2 or 3 datacenters, because the network has 3 regions';

function configOf(params: CopsParams, region: string | undefined): CopsConfig {
  return {
    datacenters: datacentersOf(params),
    datacenter: regionNames.indexOf(region!),
    hasTransactions: params.transactions,
    transTimeMs: params.transTimeMs,
    repeatMs: REPEAT_MS,
  };
}

export const cops: Pack = defineCourseSystem({
  name: 'cops',
  file: 'systems/cops/system.ts',
  isBuiltIn: true,
  title: 'COPS and COPS-GT',
  topic: 'Weak consistency',
  summary:
    'Each data centre replies at once and still never shows an effect before its cause, ' +
    'because a write waits for the writes that it depends on.',
  params: {
    datacenters: z
      .int()
      .min(2, DATACENTERS_RULE)
      .max(3, DATACENTERS_RULE)
      .default(3)
      .describe('number of datacenters'),
    servers: z.int().min(1).max(8).default(2).describe('number of servers per datacenter'),
    transactions: z.boolean().default(true).describe('run COPS-GT, which has get transactions'),
    transTimeMs: settableMs(1, 5000, 'time limit for one attempt of a get transaction'),
  },
  defaults: { keys: 4, operations: 30 },
  sizes: ['servers', 'datacenters'],
  layers: copsLayers,
  contract: { makeCopsServer: [], makeCopsClient: ['get', 'put', 'getTransaction'] },
  parts: { 'independent-writes': { hasIndependentWrites: [] } },
  loadFollowsFaults: true,
  workload: causalWorkload<CopsParams>({
    sites: ({ datacenters }) =>
      regionNames.slice(0, datacenters).map((name) => ({ name, region: name })),
    hasSnapshots: ({ transactions }) => transactions,
  }),
  observer(t) {
    const { transTimeMs } = t.params;
    if (transTimeMs < REPEAT_MS) {
      t.refuse(
        `transTimeMs: ${transTimeMs} is too short for two rounds of gets; use at least ` +
          `${REPEAT_MS}`,
      );
    }
    return undefined;
  },
  roles: {
    server: {
      nodes: (params) => datacentersOf(params).flat(),
      start(env, { layers, params }) {
        layers.makeCopsServer(env, configOf(params, env.labels['region']));
      },
      options: (id) => ({ labels: { region: id.slice(0, 2) } }),
      crashPoints,
      isSynchronous: true,
    },
  },
  client(env, { layers, params }) {
    const client = layers.makeCopsClient(env, configOf(params, env.labels['region']));
    return {
      read: (key) => client.get(key),
      write: (key, value) => client.put(key, value),
      snapshot: (keys) => client.getTransaction(keys),
    };
  },
  // A datacenter is only cut off, because a lasting crash would also stop its clients.
  tolerates: (params) => sitesOf(params).map((nodes) => ({ nodes, kinds: ['cut-off'] })),
  clientsRestart: true,
  cluster: {
    size: 'servers',
    // The servers of a datacenter hold different keys, so they are not a group of replicas.
    fixedRoles: (params) =>
      Object.fromEntries(datacentersOf(params).map((nodes, i) => [regionNames[i]!, nodes])),
    // A get transaction has two rounds.
    delayLimits: ({ transTimeMs }) => ({ transTimeMs: transTimeMs / 2 }),
  },
  timeouts: () => ({ repeat: REPEAT_MS }),
  world: { profile: 'wan' },
  chaos: () => ({ profiles: ['wan', 'wan', 'lan', 'madsim', 'vopr'] }),
  scenarios: [...scenarios, ...families],
  variants: { 'cops/plain-': { defaults: { transactions: false } } },
  measurements: [dependencies],
  bugs,
  hints: [
    {
      checks: [LEVEL_CHECK],
      scenarios: ['cops/album'],
      isEssential: true,
      guarantee: 'a replicated write becomes visible only after the writes that it depends on',
      source: 'COPS §4.3, §4.4',
      tests: [],
      questions: [
        'Does a put carry the versions that its client has read or written before?',
        'Does a server check those dependencies in its own datacenter before it reveals the write?',
      ],
    },
    {
      checks: ['operations are local'],
      isEssential: true,
      guarantee: 'a datacenter that is cut off continues to serve all operations',
      source: 'COPS §2',
      tests: [],
      questions: ['Does a put or a get wait for a message from another datacenter?'],
    },
    {
      checks: [OWN_KEYS_CHECK],
      isEssential: true,
      guarantee: 'each key is served by its own server, and no server orders a whole datacenter',
      source: 'COPS §4.1, §4.2',
      tests: [],
      questions: ['Does a put or a get involve any server other than `serverOf(config, key)`?'],
    },
    {
      checks: [INDEPENDENT_CHECK],
      guarantee: 'a replicated write becomes visible as soon as its own dependencies are',
      source: 'COPS §4.4',
      tests: [],
      questions: [
        'Does a write that waits for a dep_check block the writes that arrive after it?',
        'Does the sender wait for the commit of one write before it sends the next?',
      ],
    },
  ],
  figures: [dependencyFigure],
  lessons: [photoAndAlbum],
  views,
});
