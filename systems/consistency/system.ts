import { z } from 'zod';
import {
  causalWorkload,
  fleet,
  LEVEL_CHECK,
  type Pack,
  regionNames,
  satisfiesLevel,
  settableMs,
} from '../../framework/authoring/index.ts';
import { bugs } from './bugs.ts';
import type { RegisterConfig, Strength } from './contract.ts';
import { figure4, staleness } from './figure.ts';
import { readsSeeLastWrite } from './last-write.ts';
import { fourLevels } from './lesson.ts';
import { quorums } from './quorum-lesson.ts';
import { registerLayers } from './reference.ts';
import { moves, type RegisterParams, scenarios } from './scenarios.ts';
import { views } from './view.ts';
import { defineCourseSystem } from '../parts/course-system.ts';

const REPLICAS = fleet('s', regionNames.length);
const REPEAT_MS = 300;
const STRENGTHS = ['linearizable', 'sequential', 'causal', 'eventual'] as const;
/**
 * Maps each register strength to the consistency level that its history is checked against. The
 * eventual register has no such check, because it guarantees only convergence.
 */
const LEVELS = {
  linearizable: 'linearizable',
  sequential: 'sequential',
  causal: 'causal+',
  eventual: undefined,
} as const;

function quorum(description: string): z.ZodDefault<z.ZodInt> {
  const error = `a quorum must have between 1 and ${REPLICAS.length} replicas`;
  return z.int().min(1, error).max(REPLICAS.length, error).default(1).describe(description);
}

function configOf({ strength, readQuorum, writeQuorum, gossipMs }: RegisterParams): RegisterConfig {
  return { strength, replicas: REPLICAS, readQuorum, writeQuorum, gossipMs, repeatMs: REPEAT_MS };
}

export const consistency: Pack = defineCourseSystem({
  name: 'consistency',
  file: 'systems/consistency/system.ts',
  isBuiltIn: true,
  title: 'Consistency levels',
  topic: 'Weak consistency',
  summary:
    'One register in three regions shows the trade between speed and consistency: each weaker ' +
    'level removes a wait and permits a new anomaly.',
  params: {
    strength: z
      .enum(STRENGTHS)
      .default('causal')
      .describe('the consistency level that the register implements'),
    checkedAs: z
      .enum(['promised', ...STRENGTHS])
      .default('promised')
      .describe(
        'the consistency level to check the history against; "promised" means the register\'s own',
      ),
    readQuorum: quorum('number of replies that a read of the eventual register waits for (R)'),
    writeQuorum: quorum('number of replies that a write to the eventual register waits for (W)'),
    gossipMs: settableMs(10, 100, 'time between two rounds of anti-entropy'),
  },
  defaults: { keys: 3, operations: 30 },
  layers: registerLayers,
  contract: { makeRegisterReplica: [], makeRegisterClient: ['read', 'write'] },
  parts: { 'strict-quorums': { hasStrictQuorums: [] } },
  loadFollowsFaults: true,
  workload: causalWorkload({
    sites: () => regionNames.map((region, i) => ({ name: REPLICAS[i]!, region })),
    canMove: true,
    checks: [
      satisfiesLevel(({ strength, checkedAs }) => {
        return LEVELS[(checkedAs === 'promised' ? strength : checkedAs) as Strength];
      }),
    ],
  }),
  observer(t) {
    const { strength, readQuorum, writeQuorum, gossipMs } = t.params;
    if (strength !== 'eventual' && readQuorum + writeQuorum > 2) {
      t.refuse(
        `readQuorum and writeQuorum apply only to the eventual register, not to ${strength}`,
      );
    }
    if (gossipMs > 2000) {
      t.refuse(
        `gossipMs is ${gossipMs}, but must be at most 2000, because the replicas must converge ` +
          'within 10 s',
      );
    }
    return undefined;
  },
  roles: {
    replica: {
      nodes: () => REPLICAS,
      start: (env, { layers, params }) => void layers.makeRegisterReplica(env, configOf(params)),
      options: (id) => ({ labels: { region: regionNames[REPLICAS.indexOf(id)]! } }),
      crashes: 'never',
      isSynchronous: true,
    },
  },
  client: (env, { layers, params }) => layers.makeRegisterClient(env, configOf(params)),
  clientsRestart: true,
  cluster: {
    assumes: ({ strength, checkedAs }) => ({
      [`clients expect no more than the ${strength} register promises`]:
        checkedAs === 'promised' || STRENGTHS.indexOf(checkedAs) >= STRENGTHS.indexOf(strength),
    }),
    resize: (servers) =>
      servers === REPLICAS.length ? {} : `${REPLICAS.length} replicas, one per region`,
    fixedRoles: () => Object.fromEntries(regionNames.map((name, i) => [name, [REPLICAS[i]!]])),
  },
  timeouts: () => ({ repeat: REPEAT_MS }),
  world: { profile: 'wan' },
  chaos: () => ({ profiles: ['wan', 'wan', 'lan', 'madsim', 'vopr'], disks: ['perfect'] }),
  scenarios,
  measurements: [staleness],
  bugs,
  hints: [
    {
      checks: [LEVEL_CHECK],
      when: ({ scenario }) => moves.some(({ name }) => name === scenario),
      isEssential: true,
      guarantee: 'each level keeps its promise when a client moves to a replica that is behind',
      source: "the system's handout",
      tests: [],
      questions: [
        'What does a client remember of its own reads and writes, and send with each request?',
        'Does a replica wait until it has everything that the client has seen?',
      ],
    },
    {
      checks: ['operations complete without contacting another region'],
      isEssential: true,
      guarantee: 'the causal and the eventual register stay available in a partitioned region',
      source: "the system's handout",
      tests: [],
      questions: ['Does an operation wait for a message from another region?'],
    },
    {
      checks: [readsSeeLastWrite.name, 'an operation waits only for its quorum'],
      guarantee: 'if R + W > N, any R replicas include one that has the last completed write',
      source: "the system's handout",
      tests: [],
      questions: [
        'Is the timestamp of a write higher than that of every write that completed before it?',
        'Does an operation count replies from distinct replicas, and only those to this request?',
        'Does it ask all replicas, so that any R or W of them suffice?',
      ],
    },
  ],
  figures: [figure4],
  lessons: [fourLevels, quorums],
  views,
});
