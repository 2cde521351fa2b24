/**
 * The names under which results, saved files and JSON store the checks that have been renamed. The
 * code and the reports know a check only by its current name. This table is applied where a result
 * or a failure signature is built, so that users' programs and saved regressions keep working. A
 * new check needs no entry.
 */

/** Current names of checks, keyed by stored name. */
type Renames = Readonly<Record<string, string>>;

/** The renamed checks of the harness and its workloads, which users' scenarios run too. */
export const RENAMED_COMMON_CHECKS: Renames = {
  linearizable: 'the history is linearizable',
  'linearizable accounts': 'the operations on each account are linearizable',
  'strictly serializable': 'the transactions are strictly serializable',
  'consistency level': 'the history satisfies the promised consistency level',
  'the order of the servers': 'the order that the servers report explains every result',
  'the run comes to an end': 'the run finishes',
  'clients finish once the world has healed': 'all clients finish after the faults have ended',
  'all locks come free': 'all locks are released after the last transaction',
  'clerks do not give up': 'a clerk retries until it gets a reply',
};

/** All renamed checks. */
export const RENAMED_CHECKS: Renames = {
  ...RENAMED_COMMON_CHECKS,
  // lab1-mapreduce
  'the job is done once the world has healed': 'the job finishes after the faults have ended',
  'the job is done in time': 'the job finishes in time',
  'the output is that of the sequential run': 'the output equals the output of a sequential run',
  'nobody leaves before the job is done': 'no process exits before the job has finished',
  'workers pause before they ask again': 'a worker pauses before it asks for a task again',
  'outputs are final when the first one leaves':
    'the output files do not change after the first process exits',
  'the outputs one after the other are in order': 'the concatenated output files are sorted',
  // lab2-kv
  'mutual exclusion': 'at most one client holds a lock at a time',
  'no request storm': 'a clerk pauses between retries',
  'a clerk says what the server said': 'a clerk returns the result that the server sent',
  'no state per client': 'the server stores no state per client',
  'put answers as the contract says': 'put returns the result that the contract specifies',
  'get answers as the contract says': 'get returns the result that the contract specifies',
  'a put happens once': 'each put is applied exactly once',
  'every client comes to its end': 'every client finishes',
  'nobody else is inside': 'only the lock holder is in the critical section',
  // lab3-raft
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
  // lab4-kvraft
  "a get holds the client's own last append":
    "a get returns a value that contains the client's own last append",
  'a put that was refused has written nothing': 'a rejected put has no effect',
  'every append is there once and in order': 'every append appears exactly once, and in order',
  'what a minority was asked is not carried out':
    'a request that only a minority received is not applied',
  'size of a snapshot': 'a snapshot stays within its size limit',
  'no progress in a minority': 'a minority partition completes no request',
  'completion after healing': 'pending requests complete after the partition has healed',
  'every request has an answer of its own': 'each inc request returns a different value',
  'an inc answers the value it has led to': "an inc request returns the counter's new value",
  'a minority answers nothing': 'a leader without a majority completes no request',
  'a deposed leader answers': 'a deposed leader returns from its pending requests',
  'a deposed leader answers all requests within 1 s':
    'a deposed leader returns from all pending requests within 1 s',
  'a deposed leader answers with an error':
    'a deposed leader returns an error for its pending requests',
  'no snapshots unless they are asked for': 'no snapshot is taken while snapshots are disabled',
  'a request is carried out within 10 s': 'a request is applied within 10 s',
  'replicas come to the same value': 'all replicas converge to the same value',
  'a get answers what was put': 'a get returns the value that was put',
  'what is said not to happen does not happen':
    'a request that was reported as rejected is never applied',
  'a put at the present version is not refused': 'a put with the current version is accepted',
  'a request leaves no memory behind': 'memory use does not grow with the number of requests',
  'a request leaves no work behind': 'the work per request does not grow over time',
  'a request is answered when it is carried out':
    'a request returns the result of its own log entry',
  'requests are carried out in order': 'requests are applied in log order',
  'a request that is carried out is answered': 'a request that has been applied returns its result',
  'replicas answer alike': 'all replicas compute the same result for each request',
  // lab5-shardkv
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
  // chain-replication
  'all servers are members again': 'all servers rejoin the chain after the faults end',
  'updates go on with one server': 'updates continue while only one server is left',
  'Update Propagation Invariant':
    "a server's updates are a prefix of its predecessor's (Update Propagation)",
  'Inprocess Requests Invariant':
    'a server keeps each forwarded update until the tail has it (Inprocess Requests)',
  // paxos
  'a majority allows each proposal':
    'every proposed value is allowed by the promises of a majority',
  'one value is chosen': 'at most one value is chosen per instance',
  'only what all are done with is forgotten':
    'an instance is forgotten only after all peers are done with it',
  // pbft
  'f + 1 honest replicas keep a stable state':
    'at least f + 1 correct replicas have the state of each stable checkpoint',
  'one request prepares for a number of a view':
    'at most one request prepares per view and sequence number',
  'one request is committed for a number': 'at most one request commits per sequence number',
  'who has left a view is silent in it': 'a replica takes no part in a view that it has left',
  'a replica sticks to what it has accepted':
    'a replica accepts at most one request per view and sequence number',
  'an honest primary sticks to its proposals':
    'a correct primary proposes at most one request per view and sequence number',
  'a view change tells of all that has prepared':
    'a view-change message includes every prepared request',
  // two-phase-commit
  'all or nothing': 'all nodes agree on the outcome of a transaction',
  'nobody waits in a circle': 'transactions do not deadlock',
  'everybody gets a turn': 'no transaction starves',
  'other keys stay usable': 'a blocked transaction does not block unrelated keys',
  // vm-ft
  'one host goes live in a generation': 'at most one host of a primary-backup pair goes live',
  'both guests are in the same state at each entry':
    "the backup's guest is in the same state as the primary's at each log entry",
  'the guest stops when the buffer is full':
    'the primary pauses its guest while too many log entries are unacknowledged',
  'no output leaves before the backup can follow':
    'the primary sends output only after the backup has its log entry',
  'there is a backup again': 'a new backup is started after a failure',
  // spanner
  'a transaction has happened at its time stamp':
    "a read at a commit timestamp sees that transaction's writes",
  'younger ones do not abort the oldest': 'a transaction is aborted only by older transactions',
  'time stamps grow, also from leader to leader (§4.1.2)':
    'timestamps increase, also across leaders (§4.1.2)',
  'nobody sees a commit before its time stamp has passed (§4.1.2)':
    'a commit becomes visible only after its timestamp has passed (§4.1.2)',
  // farm
  'transactions go on': 'transactions complete after the faults have ended',
  'all transactions end': 'every transaction is eventually aborted or truncated',
  // chardonnay
  'snapshots are whole': 'a snapshot contains exactly the transactions up to its epoch',
  'locks are free again': 'all locks are eventually released',
  // dynamodb
  'the ledger decides': 'partitions commit or cancel only as the ledger has decided',
  'time stamps only grow': "a partition's timestamps never decrease",
  'the table keeps to its capacity': 'the table does not exceed its capacity',
  'nothing is refused without need': 'no request is rejected without a conflict',
  'nothing stays pending': 'no item is pending after the last transaction',
  'nothing stays open': 'every transaction in the ledger is eventually completed',
  // zookeeper
  'all servers carry out the same, as sessions allow':
    'all servers apply the same writes, in the order of each session',
  'who holds the lock leads': 'only the holder of the lock acts as the leader',
  'a client has one place in line': "a client has at most one znode in a lock's queue",
  'a lock goes to the first in line': 'a lock is granted to the first client in its queue',
  'exists alone waits for a node that is not there':
    'only exists can set a watch on a znode that does not exist',
  'an event is of something that is watched':
    'a client receives events only for the znodes that it watches',
  'an event comes before the change is seen':
    'a client receives a watch event before it can read the change',
  'a session never goes back in time': 'the zxids that a client sees never decrease',
  'a free lock wakes one client': 'releasing a lock wakes only one waiting client',
  'who is there keeps its session': 'the session of an active client does not expire',
  'a read answers the state that it names': 'a read returns the state at the zxid in its reply',
  'a configuration that is ready is whole': 'a configuration that is marked as ready is complete',
  // grove
  'reads go on': 'reads continue during a reconfiguration',
  'one primary in an epoch': 'each epoch has at most one primary',
  'replicas stop only for a later configuration':
    'a replica is sealed or steps down only after a later epoch has been reserved',
  'the same at the same index': 'all replicas apply the same operation at each index',
  'what is committed is everywhere': 'every replica has stored each committed operation',
  // frangipani
  fsck: 'the file system is consistent after all logs have been replayed',
};

/**
 * The prefix of a check's name if the check is only an assumption of the test. Faults that the user
 * adds can make such a check fail without breaking a safety guarantee.
 */
export const PREMISE = 'premise: ';

const STORED_NAMES: ReadonlyMap<string, string> = new Map(
  Object.entries(RENAMED_CHECKS).map(([stored, current]) => [current, stored]),
);

/** Returns the name under which a check is stored. A stored name is returned unchanged. */
export function storedCheckName(name: string): string {
  if (name.startsWith(PREMISE)) return PREMISE + storedCheckName(name.slice(PREMISE.length));
  return STORED_NAMES.get(name) ?? name;
}
