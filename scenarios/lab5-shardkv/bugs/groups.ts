import type { Bug } from '../../../framework/pack/define-pack.ts';
import { throughTheLog } from '../../../kvsrv/index.ts';
import { type GroupRequest, groupRules, shardOf, type Shards } from '../../../shardkv/index.ts';
import { withGroup } from './parts.ts';

/** The largest configuration number that a group has seen for any shard. */
const largest = (all: Shards): number => Math.max(...all.map(({ num }) => num));

/**
 * Returns true if the server currently serves the shard of a get or put. Always returns true for
 * other kinds of request.
 */
function isServedNow(request: GroupRequest, shards: Shards): boolean {
  if (request.op !== 'get' && request.op !== 'put') return true;
  return groupRules.mayServe(shards[shardOf(request.key, shards.length)]!);
}

/** Known bugs in the servers of a shard group. */
export const groupBugs: readonly Bug[] = [
  {
    id: 'S1',
    title: 'A group serves a frozen shard',
    guarantee: 'writes after a shard was frozen are not lost',
    lesson:
      'Once a shard is frozen, a copy of it is on its way to the new group. A put that the ' +
      'old group still accepts is missing from that copy, and a get at the old group misses ' +
      "later writes at the new one. The course's tests can expose this only when the shard " +
      'of one particular key moves.',
    scenarios: ['shardkv/chaos-3'],
    layers: withGroup({ mayServe: ({ status }) => status !== 'absent' }),
  },
  {
    id: 'S3',
    title: 'An install is applied regardless of its configuration number',
    guarantee: 'a shard is installed once per configuration, and older state never returns',
    lesson:
      'After a lost reply or a controller crash, the controller sends the same install ' +
      "again, which overwrites newer client writes. The group must use the shard's " +
      'configuration number to recognize that it has already installed the shard.',
    scenarios: ['shardkv/late-requests', 'shardkv/repeated-requests', 'shardkv/chaos-3'],
    layers: withGroup({ judgeInstall: () => 'OK' }),
  },
  {
    id: 'S5',
    title: 'Deleting a shard also deletes its configuration number',
    guarantee: 'configuration numbers never decrease',
    lesson:
      'The configuration number is the only protection against delayed requests. Without it, ' +
      'an old install restores data that has since been changed elsewhere.',
    scenarios: ['shardkv/join-basic', 'shardkv/chaos-3'],
    layers: withGroup({ deleted: (shard) => groupRules.deleted(shard, 0) }),
  },
  {
    id: 'S7',
    title: 'The configuration number is stored per group instead of per shard',
    guarantee: 'every shard of a change is moved',
    lesson:
      'A change can affect several shards of one group. Once the first shard has advanced the ' +
      "group's number, requests for the other shards are mistaken for duplicates.",
    scenarios: ['shardkv/join-basic', 'shardkv/chaos-3'],
    layers: withGroup({
      judgeInstall: (_shard, num, all) => {
        const seen = largest(all);
        return num < seen ? 'ErrOldConfig' : num === seen ? 'done' : 'OK';
      },
    }),
  },
  {
    id: 'S15',
    title: 'Shard ownership is checked before a request is logged, not when it is applied',
    seam: 'contract',
    guarantee: 'no request is applied to a frozen shard',
    lesson:
      'A freeze can enter the log after the server has checked that it owns the shard, but ' +
      "before the client's request does. Only the log order determines which came first, so " +
      'ownership must be checked when the request is applied.',
    scenarios: ['shardkv/chaos-3'],
    layers: withGroup(
      { mayServe: () => true },
      {
        submit: (rsm, request, machine) =>
          isServedNow(request, machine.shards)
            ? throughTheLog(rsm, request)
            : { err: 'ErrWrongGroup' },
      },
    ),
  },
  {
    id: 'S17',
    title: 'A snapshot contains the keys but not shard ownership',
    guarantee: 'a restarted group owns the same shards as before',
    lesson:
      'A group that restarts from such a snapshot reverts to its initial shards. The official ' +
      'tests never restart a group that has a snapshot, so published solutions with this bug ' +
      'pass them.',
    scenarios: ['shardkv/join-leave-basic', 'shardkv/chaos-3'],
    layers: withGroup({
      shardsOf: (snapshot, born) =>
        groupRules.shardsOf(snapshot, born).map(({ entries }, i) => ({ ...born[i]!, entries })),
    }),
  },
  {
    id: 'S23',
    title: 'Duplicate detection state does not move with its shard',
    guarantee: 'a put is applied once, wherever its shard is',
    lesson:
      'The state that detects duplicate puts must move with the shard. Earlier editions of ' +
      'the lab used a table of requests for this, and the current one uses key versions. The ' +
      "course's tests put each checked key only once, so they do not notice if a move resets " +
      'its version to 1.',
    scenarios: ['shardkv/chaos-3'],
    layers: withGroup({
      entriesOf: (state) =>
        new Map(
          [...groupRules.entriesOf(state)].map(([key, { value }]) => [key, { value, version: 1 }]),
        ),
    }),
  },
  {
    id: 'S29',
    title: 'The source discards a frozen shard as soon as it returns it',
    guarantee: 'at least one group stores each acknowledged put at all times',
    lesson:
      'Until the shard is installed, the reply to the freeze is the only copy. If that reply ' +
      'is lost or the controller crashes, a repeated freeze has no data to return. Without ' +
      'those faults, reading the keys back does not reveal the bug.',
    scenarios: ['shardkv/join-basic', 'shardkv/chaos-3'],
    layers: withGroup({
      frozen: (shard, num) => ({ ...groupRules.frozen(shard, num), entries: new Map() }),
    }),
  },
];
