import type { CheckTitles } from '../../harness/judge/check-titles.ts';
import { checkTitles as kvRaftTitles } from '../lab4-kvraft/check-titles.ts';

/** The wording that reports use for the checks of lab 5. */
export const checkTitles: CheckTitles = {
  ...kvRaftTitles,
  'what is acknowledged is kept': 'acknowledged writes are not lost',
  'all is as it should be once the world has healed':
    'the cluster converges after the faults have ended',
  'all comes to rest': 'the cluster converges after the last configuration change',
  'whoever owns a shard serves it': 'the group that owns a shard serves it',
  'the group is a member': 'the joining group is in the current configuration',
  'a change that others have finished is made':
    'a change that another controller has finished is reported as successful',
  'nobody goes back': 'an old controller does not restore an earlier configuration',
  'gets of a group that is down hang': 'a get blocks while its group is down',
  'gets of other groups are answered': 'gets for the other groups return',
  'some gets hang while a group is down': 'some gets block while a group is down',
  'a group that is back answers': 'a group serves requests again after it has restarted',
  'a group that was away answers':
    'a group that has missed configuration changes serves requests again',
  'groups that take part have shards that stay':
    'a group that loses shards also keeps at least one',
  'groups come and go meanwhile': 'configuration changes finish while the gets are running',
  'a change ends when the group is back':
    'a configuration change finishes after the group has restarted',
  'a change comes to its end': 'a configuration change finishes in time',
  'every number belongs to one change': 'each successful change gets its own configuration number',
  'every change has an author': 'every configuration was requested by a controller',
  'the last change is in force': 'the current configuration is the result of the last change',
  'numbers never go back': "a shard's configuration number never decreases",
  'one owner a shard and configuration': 'each shard has one owner per configuration',
  'one group serves a shard': 'at most one group serves a shard at a time',
  'what is deleted is elsewhere': 'a shard is deleted only after another group has installed it',
  'the change was left half-done': 'a new controller finds the interrupted change',
  'configurations go on': 'the configuration number continues to increase after a recovery',
  'members are those that the change asked for':
    'the configuration has the groups that the change requested',
  'a change that nobody else disturbs succeeds':
    'a change succeeds if no other controller competes with it',
  'the configuration is what was asked for':
    'the current configuration is the one that was requested',
  'a clerk finds the shard where it is now': 'a clerk finds a shard after it has moved',
  'a clerk finds the servers that a gid has now':
    'a clerk finds a group that has rejoined with other servers',
  'a dead group holds up nobody but its own shards':
    'a group that is down blocks only its own shards',
  'a group without shards keeps nothing': 'a group that owns no shards stores no shard data',
  'every controller gets its changes in': 'every controller completes its changes',
  'shards that have moved are served before the change is over':
    'a shard that has moved is served while others are still moving',
  'late requests stop nobody': 'delayed requests from an old change do not block clients',
  'late requests change nothing': 'delayed requests from an old change have no effect',
  'a long shard moves': 'a large shard moves in time',
  'a long shard is whole': 'a large shard is complete after it has moved',
  'what was carried out is not refused': 'a put that was applied is not reported as rejected',
  'a change that skips a number is refused':
    'a change that skips a configuration number is rejected',
};
