import { z } from 'zod';
import {
  anyOf,
  fleet,
  type Pack,
  refuseLong,
  replicatedKinds,
  settableMs,
  textsAreLinearizable,
} from '../../framework/authoring/index.ts';
import { maxRenewalMs } from '../parts/lease.ts';
import { clockProfile, type NodeOptions } from '../../sim/index.ts';
import { trustsClockBound } from '../parts/clock-bound.ts';
import { bugs } from './bugs.ts';
import { serveConfiguration } from './configuration.ts';
import { crashPoints } from './contract.ts';
import { change, replacement } from './figure.ts';
import { stopsOnlyForLaterEpoch, onePrimary, GroveObserver, invariants } from './invariants.ts';
import { readsWithoutARound } from './lesson.ts';
import { monitor, reconfigurationPoints } from './reconfigure.ts';
import { groveLayers } from './reference.ts';
import { scenarios } from './scenarios.ts';
import { views } from './view.ts';
import { type GroveSettings, groupOf, groveWorkload, makeClient, serversOf } from './workload.ts';
import { localReads, localReadsHint } from './local-reads.ts';
import { defineCourseSystem } from '../parts/course-system.ts';

/**
 * Returns node options for a clock that is synchronized once per second, to within `clockMs` of the
 * true time.
 */
function boundedClock(_: string, { clockMs }: GroveSettings): NodeOptions {
  const error = { syncErrorUs: 1000 * clockMs, boundUs: 1000 * clockMs, driftPpm: 0 };
  return { clock: clockProfile({ name: 'grove', description: '', syncEveryMs: 1000, ...error }) };
}

export const grove: Pack = defineCourseSystem({
  name: 'grove',
  file: 'systems/grove/system.ts',
  isBuiltIn: true,
  title: "Grove's key/value store",
  topic: 'Replication and consensus',
  summary:
    'Every replica serves up-to-date reads alone, because it holds a lease that must expire ' +
    'before the set of replicas can change.',
  params: {
    servers: z.int().min(1).max(20).default(3).describe('number of replicas'),
    spares: z.int().min(0).max(20).default(1).describe('number of spare servers'),
    administrators: z
      .int()
      .min(0)
      .max(5)
      .default(2)
      .describe('number of nodes that change the configuration at random times'),
    leaseMs: settableMs(4, 1000, 'length of a read lease'),
    silenceMs: settableMs(
      4,
      300,
      'time without a successful write that triggers a reconfiguration',
    ),
    clockMs: settableMs(0, 10, "largest error of a server's clock"),
  },
  defaults: { warmUpMs: 300 },
  sizes: ['servers'],
  layers: groveLayers,
  contract: { makeGroveReplica: [] },
  loadFollowsFaults: true,
  workload: groveWorkload,
  observer(t) {
    refuseLong(t, 'leaseMs');
    return new GroveObserver();
  },
  invariants,
  roles: {
    configuration: {
      nodes: () => ['config'],
      start(env, { params: { servers, leaseMs }, layers, observer }) {
        const onReserve = (epoch: number): void => void (observer.reserved = epoch);
        const onChange = (members: readonly string[]): void => void (observer.members = members);
        serveConfiguration(
          env,
          { servers: fleet('s', servers), leaseMs, onReserve, onChange },
          layers.rules,
        );
      },
      isSynchronous: true,
      options: boundedClock,
    },
    replica: {
      nodes: serversOf,
      start(env, { params, layers, report }) {
        const { masters, leaseMs, repeatMs } = groupOf(params);
        const config = { configService: masters[0], leaseMs, repeatMs, report };
        layers.makeGroveReplica(env, config, layers.rules);
      },
      crashPoints,
      isSynchronous: true,
      options: boundedClock,
    },
    monitor: {
      nodes: () => ['watch'],
      start(env, { params }) {
        return monitor(env, groupOf(params), serversOf(params), params.silenceMs);
      },
      crashPoints: reconfigurationPoints,
    },
  },
  client: (env, { params, layers }) => makeClient(env, params, layers),
  clientsRestart: true,
  cluster: {
    ...trustsClockBound('--set clockMs'),
    size: 'servers',
    servers: serversOf,
    roles: {
      primary: (_, { observer }) => observer.members[0],
      backup: (_, { observer }) => observer.members[1],
    },
    // The monitor pauses, looks up the primary, and then waits two round trips for its write.
    delayLimits: ({ silenceMs, leaseMs }) => ({
      silenceMs: silenceMs / 4,
      leaseMs: maxRenewalMs(leaseMs),
    }),
  },
  // Each random reconfiguration would be an outage that the experiment has not named.
  experiment: { paramsFor: () => ({ administrators: 0 }) },
  timeouts: ({ leaseMs, silenceMs }) => ({ lease: leaseMs, silence: silenceMs }),
  // Inject no clock faults, because leases are safe only if clock error stays within `clockMs`.
  chaos: () => ({ disks: ['perfect', 'lossy'], kinds: { ...replicatedKinds, clock: 0 } }),
  tolerates: (params) =>
    params.servers > 1 && serversOf(params).length > 2 ? anyOf(serversOf(params)) : [],
  scenarios: [...scenarios, localReads, replacement],
  // A restarted primary may resume if it stores each operation before sending it, and stepping
  // down early only causes a reconfiguration.
  advice: [onePrimary.name, stopsOnlyForLaterEpoch.name],
  bugs,
  hints: [
    localReadsHint,
    {
      checks: [textsAreLinearizable.name],
      scenarios: ['grove/cut-off'],
      isEssential: true,
      guarantee:
        'a replica serves a read only of committed writes, and only while it holds a lease',
      source: 'the handout',
      tests: [],
      questions: [
        'Does a replica that is cut off stop serving reads before a new epoch can start?',
        'Which end of `env.interval()` must be before the end of the lease?',
        'Does a read wait until the write that it returns is committed?',
      ],
    },
    {
      checks: invariants.map(({ name }) => name),
      guarantee:
        'in each epoch, one primary orders the writes, and commits a write only once all ' +
        'replicas have stored it',
      source: 'the handout',
      tests: [],
      questions: [
        'Does a replica reject operations from another epoch, and apply a duplicated operation ' +
          'only once?',
        'Can a restarted primary reuse the index of an operation that it had sent to the ' +
          'backups but not stored itself?',
      ],
    },
  ],
  figures: [change],
  lessons: [readsWithoutARound],
  views,
});
