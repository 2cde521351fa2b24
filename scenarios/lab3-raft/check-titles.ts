import type { CheckTitles } from '../../harness/judge/check-titles.ts';

/** The wording that reports use for the checks of lab 3. */
export const checkTitles: CheckTitles = {
  'Election Safety': 'at most one leader is elected per term (Election Safety)',
  'Leader Append-Only': 'a leader never overwrites or deletes its entries (Leader Append-Only)',
  'Log Matching': 'logs that share an entry are identical up to that entry (Log Matching)',
  'Leader Completeness': "a leader's log contains all committed entries (Leader Completeness)",
  'State Machine Safety': 'all servers apply the same entry at each index (State Machine Safety)',
  'Elected by a Majority': 'a leader has the votes of a majority',
  'Term Adoption': 'a server adopts any higher term that it receives',
  'Durable Promises':
    'the term, vote and log entries that a server has acknowledged survive a crash',
  'Monotone State':
    "a server's term and indices never decrease, and it never changes its vote within a term",
  'Match Index': "a leader's matchIndex covers only entries that the follower has",
  'Commit Rule': 'a leader commits only an entry of its own term that a majority has stored',
  'one leader a term': 'at most one leader is elected per term',
  'one vote a term': 'a server votes at most once per term',
  'terms only grow': "a server's term never decreases",
  'terms begin at 1': "the first leader's term is at least 1",
  'a leader within 5 s': 'a leader is elected within 5 s',
  'a leader once the world has healed': 'a leader is elected after the faults have ended',
  'no leader without a quorum': 'no leader is elected without a majority',
  'a leader stays without failures': 'the leader and the term do not change while nothing fails',
  agreement: 'all servers apply the same commands',
  'agreement within 10 s': 'a command is committed within 10 s',
  'agreement within 31 s': 'a command is committed within 31 s',
  'all servers agree once the world has healed':
    'all servers apply the same log after the faults have ended',
  'nothing is committed before it is started': 'no entry is applied before a command is submitted',
  'every command that was started appears': 'every command that the leader accepts is committed',
  'commands started at once take the next indices': 'concurrent commands get consecutive indices',
  'the new index is 2 or 3': 'a command submitted after the partition heals gets index 2 or 3',
  'apply order': 'entries are applied in index order, without gaps',
  'what was committed stays': 'a committed command stays in the log',
  'a server finds its state undamaged': 'a server can read its saved state after a restart',
  'a candidate advertises what it has applied':
    "a candidate's lastLogTerm is at least the term of the last entry that it applied",
  'a candidate follows the winner':
    'a candidate becomes a follower when another server wins its term',
  'who has voted waits': 'a server resets its election timer when it grants a vote',
  'elections are few': 'electing a new leader takes few terms',
  'a term lasts long enough': 'a term lasts long enough to commit concurrent commands',
  'what a leader begins ends with its term':
    'a leader stops its background work when its term ends',
  'a leader takes every command': 'a leader accepts every command',
  'requests of earlier terms are refused': 'requests from earlier terms are rejected',
  'indices grow over a restart': 'log indices continue to increase after a restart',
  'commands keep their pace': 'commands do not get slower over time',
  'heartbeats keep their pace': 'the heartbeat rate does not drop over time',
  'calls to a dead server stay few': 'the rate of RPCs to a crashed server stays bounded',
  'bytes sent': 'replication does not send too many bytes',
  'RPCs of an election': 'an election does not use too many RPCs',
  'RPCs of agreement': 'committing commands does not use too many RPCs',
  'RPCs of idleness': 'an idle cluster does not send too many RPCs',
  'size of the persisted state': 'the persisted state stays within its size limit',
  'bound on the heap': 'memory use does not grow with the number of operations',
};
