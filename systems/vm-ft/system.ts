import { z } from 'zod';
import {
  anyOf,
  fleet,
  type Pack,
  refuseLong,
  settableMs,
} from '../../framework/authoring/index.ts';
import { bugs } from './bugs.ts';
import { makeClient, tokenWorkload } from './client.ts';
import { crashPoints } from './contract.ts';
import { figures, logging } from './figure.ts';
import { boundedBuffer, HostObserver, invariants } from './invariants.ts';
import { twoAlive } from './lesson.ts';
import { hostLayers } from './reference.ts';
import { aimedAtPair, scenarios } from './scenarios.ts';
import { views } from './view.ts';
import { channelHint, heldLog } from './channel.ts';
import { defineCourseSystem } from '../parts/course-system.ts';

/** The time within which a spare host must become the new backup once the faults have ended. */
const REJOIN_MS = 500;

export const vmFt: Pack = defineCourseSystem({
  name: 'vm-ft',
  file: 'systems/vm-ft/system.ts',
  isBuiltIn: true,
  title: 'VMware FT',
  topic: 'Replication and consensus',
  summary:
    'An unmodified virtual machine survives the loss of its host, because a backup replays ' +
    'its inputs and no output leaves until the backup has them.',
  params: {
    hosts: z.int().min(2).max(5).default(3).describe('number of hosts, including spares'),
    timeoutMs: settableMs(20, 100, 'time without a message after which a host suspects its peer'),
    buffer: z.int().min(1).default(50).describe('maximum number of unacknowledged log entries'),
    replaySteps: z
      .int()
      .min(1)
      .default(8)
      .describe('number of instructions that the backup runs for every four that the primary runs'),
  },
  defaults: { operations: 30 },
  layers: hostLayers,
  contract: { makeFtHost: ['status'] },
  workload: tokenWorkload,
  observer(t) {
    refuseLong(t, 'timeoutMs');
    return new HostObserver(t.world);
  },
  invariants,
  roles: {
    host: {
      nodes: ({ hosts }) => fleet('h', hosts),
      start(env, { params: { hosts, timeoutMs, buffer, replaySteps }, layers, observer, report }) {
        const config = { hosts: fleet('h', hosts), timeoutMs, buffer, replaySteps, report };
        observer.add(env, layers.makeFtHost(env, config, layers.rules));
      },
      crashes: 'one-at-a-time',
      crashPoints,
      isSynchronous: true,
      options: () => ({ disk: 'shared' }),
    },
  },
  client: (env, { params }) => makeClient(env, fleet('h', params.hosts)),
  clientsRestart: true,
  cluster: {
    size: 'hosts',
    canLose: (_, { observer }) => observer.expendable('backup') !== undefined,
    hasLostState: ({ observer }) => observer.hasLostGuest(),
    // A new primary expects to hear from its backup within this time.
    delayLimits: ({ timeoutMs }) => ({ timeoutMs: (3 * timeoutMs) / 4 }),
  },
  timeouts: ({ timeoutMs }) => ({ failure: timeoutMs }),
  recoveryMs: ({ timeoutMs }) => timeoutMs + REJOIN_MS,
  selectors: {
    primary: (_, { observer }) => observer.expendable('primary'),
    backup: (_, { observer }) => observer.expendable('backup'),
  },
  chaos: () => ({ disks: ['perfect'], aimed: aimedAtPair }),
  async afterHealing(t, { observer }) {
    await t.sleep(REJOIN_MS);
    t.expectInTime(
      'a new backup is started after a failure',
      observer.expendable('backup') !== undefined,
      () => {
        return `the primary has no backup ${REJOIN_MS} ms after the clients have finished`;
      },
    );
  },
  // A host that is cut off still reaches the disk, so it may go live where no client reaches it.
  tolerates: ({ hosts }) => anyOf(fleet('h', hosts), 1, { kinds: ['down'] }),
  without: { 'slow-outage': 'only the crash of a host is tolerated, not the loss of its network' },
  scenarios: [...scenarios, heldLog],
  measurements: [logging],
  // A longer backlog only delays a failover.
  advice: [boundedBuffer.name],
  bugs,
  hints: [
    channelHint,
    {
      checks: invariants.map(({ name }) => name),
      guarantee: 'the backup executes exactly what the primary did, and only one of them goes live',
      source: 'VMware FT §2',
      tests: [],
      questions: [
        'Is every input in the log, and is every interrupt delivered at its exact instruction?',
        'Which log entry must the backup acknowledge before an output is released?',
        'What does a host do if its peer is unreachable but still running?',
      ],
    },
    {
      checks: ['a new backup is started after a failure'],
      guarantee: 'a host that runs alone gets a new backup',
      source: 'VMware FT §3.1',
      tests: [],
      questions: [
        'What happens if a join request, or the copy of the guest for a new backup, is lost?',
      ],
    },
  ],
  figures,
  lessons: [twoAlive],
  views,
});
