/** Words of a step's text, and the words of the state at the step's end that confirm them. */
type Fact = readonly [claim: string, state: string];

/** The outcomes that captions and answers state, by lesson and step. See lessons.slow.test.ts. */
export const lessonFacts: Readonly<Record<string, Readonly<Record<string, Fact>>>> = {
  'last-task': {
    'first-map': ['It waits', 'W1 idle'],
    reassign: ['gives map 1 to W1', 'map 1 running on W1'],
    exit: ['W2 exits while both reduce', 'reduce 0 running on W3 reduce 1 running on W1'],
  },
  'err-maybe': {
    versions: ['replies ErrVersion', 'Bob put seat Bob 0 → ErrVersion'],
    'lost-request': ['replies OK', 'Ann put seat Ann 0 → OK'],
    'lost-reply': ['reports ErrMaybe', 'Ann put seat Ann 0 → ErrMaybe'],
    resolve: ['Ann finds her own name', 'Ann get seat → Ann'],
  },
  'split-vote': {
    election: ['leads term 1', 'S1 leader term 1'],
    crash: ['S2 starts term 2, and wins', 'S2 leader term 2'],
    return: ['follows S2', 'S1 follower term 2'],
    'slow-requests': [
      'term 1 ends without a leader',
      'S1 candidate term 1 S2 candidate term 1 S3 candidate term 1',
    ],
    'next-term': ['in term 2, and wins', 'S1 leader term 2'],
  },
  replication: {
    followers: ['The followers apply their logs', 'balance $50 $50 $50 down down'],
    'two-withdrawals': ['end with $10', 'balance $10 $10 $10 $10 $10'],
    majority: ['cannot commit it', 'Ann no reply yet'],
    heal: ['S1 sees term 2 and steps down', 'S1 follower term 2'],
  },
  'log-repair': {
    'short-log': ['S5 cannot win', 'S5 candidate term 3'],
    'new-leader': ['4, after its own log', 'nextIndex 4 4 4 4 matchIndex 0 0 0 0'],
    check: ['its matchIndex becomes 3', 'nextIndex 3 4 4 2 matchIndex 0 0 3 0'],
    resend: ['raise matchIndex to 3', 'matchIndex 3 0 3 3'],
  },
  'figure-8': {
    b: ['the leader of term 3', 'S5 leader term 3'],
    c: [
      'S1 wins term 4',
      'S1 leader term 4 S2 follower term 4 S3 follower term 4 S4 follower term 3',
    ],
    d: ['takes it to term 5', 'S5 leader term 5'],
    e: ['blocks every candidate', 'S5 candidate term 5'],
  },
  'votes-are-kept': {
    'log-on-disk': ['The entry, and $0', 'memory: log 1 1 1 memory: balance $0 $0 $0'],
    replay: ['arrives at $70', 'balance $70 $70 $70'],
    'vote-on-disk': ['term 1, voted for S1', 'disk: vote S1/T1 S1/T1 S3/T1'],
  },
  snapshots: {
    delete: ['she has $20', 'Ann told: balance $20'],
    restart: ['with commitIndex 4', 'commitIndex 5 4 5 balance $90 $80 $90'],
  },
  'duplicate-requests': {
    retry: ['her balance is $100', 'Ann told: balance $100'],
    'serial-numbers': ['returns the old result', 'Ann told: balance $50'],
    versions: ['Ann learns only ErrMaybe', '→ ErrMaybe'],
  },
  'reads-are-logged': {
    partition: [
      'elects a leader for term 2',
      'S1 leader term 1 S2 follower term 2 S3 leader term 2',
    ],
    'local-read': ['Ann reads $5', 'Bob put price $8 1 → OK Ann get price → $5'],
    heal: ['returns $8', 'Ann get price → $8'],
  },
  'moving-shard': {
    freeze: ['Neither', '2 frozen 3 frozen Group 2 (empty)'],
    install: ['Two store it, one serves it', '2 frozen 3 frozen Group 2 2 serving 3 serving'],
    'put-during-move': ['delayed, but not lost', 'Bob put dessert cake 0 → OK'],
  },
  'cut-off-tail': {
    'head-replies': ['An empty cart', 'Bob add milk to cart done Cleo read cart empty'],
    'tail-replies': ['Bob is still waiting', 'Bob add milk to cart waiting Cleo read cart empty'],
    middle: ['the chain has no gap', 's2 1 milk'],
    'cut-off': ['confirms the eggs', 'Cleo add eggs to cart done'],
  },
  'chosen-for-good': {
    prepare: ['here 10', 's0 10 - - s1 10 - - s2 10 - -'],
    'second-proposer': ['Pizza, with a higher number', 'Proposal 22: pizza'],
    minority: ['Sushi, which came second', 's0 10 10 pizza s1 22 22 sushi s2 22 22 sushi'],
  },
  'two-faced-primary': {
    'first-reply': ['Mallory is on the list', 'Ann get list → Mallory'],
    timeout: ['Then it proposes B', '4 B accepted in view 1'],
  },
  'prepared-must-wait': {
    'restart-before-vote': ['They keep their $100', 'savings South 100 -1 100'],
    'vote-from-memory': ['never reached the wallet', 'South 100 -1 99 wallet North 100 +1 100'],
    'vote-from-disk': ['applies the decision', 'wallet North 100 +1 101'],
    'coordinator-crashes': [
      'the wallet stays locked',
      'South 100 -1 99 wallet North 100 +1 locked',
    ],
  },
  'two-hosts-alive': {
    'reply-at-once': ['A different number', 'order 405395 Cleo read cart order 421308'],
    'timeout-only': ['both hosts went live', 'h0 live alone pair 1 h1 live alone'],
    'test-and-set': ['The loser stops its guest', 'h0 live alone pair 1 h1 spare'],
  },
  'commit-wait': {
    timestamp: ['about 28 ms wide', 'TT.now() at West -7 21'],
    'reply-at-once': ['The old balance, $157', 'Bob read wallet → 157'],
    'read-again': ['Bob sees the transfer', 'Bob read wallet → 158'],
    'late-outcome': ['East is prepared', '$158 prepared'],
  },
  'one-sided': {
    'trust-reads': ['a total of $201', '→ 100 101'],
    validate: ['balances that belong together', '→ 99 101'],
    'cut-off': ['configuration 2', 's3 savings primary config 2'],
    'no-lease': ['the balance from before it', 'Bob read savings → 100'],
    'coordinator-crash': ['the transfer commits', 's0 wallet $101'],
  },
  'whole-epochs': {
    'slow-disk': ['locked during both disk reads', 'savings 45 ms'],
    'dry-run': ['only a few round trips', 'savings 5 ms'],
    epoch: ['Ann reads epoch 21', 'West 21 savings = 99 committed East 21'],
    'ignore-locks': ['$199', 'West 23 savings = 99 East 23 wallet = 100'],
    'late-commit': ['East waits', 'East 23 waits'],
  },
  'old-request': {
    prepare: ['The balances have not changed', "savings 100 - Ann's transfer wallet 100 -"],
    'no-timestamps': ['$98', 'savings 98'],
    timestamps: ['p1 rejects it', 'savings 99'],
  },
  lineage: {
    'no-memory': ['the job takes 250 ms', 'took 250 ms'],
    persist: ['the job takes 130 ms', 'took 130 ms'],
    crash: ['gives its task to w0', 'pass2[1] w0 again'],
    'lost-votes': ['computes the votes again', 'votes1[1] w0 again'],
  },
  partitioners: {
    unordered: ['Twice', 'on w1 2×'],
    'partition-by': ['Only the votes', 'on w1 1×'],
  },
  ownership: {
    nested: ['w0, which made the call', 'decode w0 done on w1'],
    'lost-value': ['load1 and map1', 'load1 w0 again'],
    'dead-owner': ['runs both again', 'prepare w1 again'],
  },
  borrowers: {
    crash: ['w2 owns that future', 'detect w2 sent to'],
  },
  'cold-start': {
    download: ['loads all 50 chunks', 'w0 50 chunks'],
    'large-image': ['six of 50', 'w0 0 0 6'],
    'all-five': ['about 250 ms', 'took 252 ms'],
    'paused-cache': ['The start takes 7 ms', 'took 7 ms'],
  },
  'interrupted-collection': {
    'late-read': ['raises an alarm', 'root 1 alarm'],
  },
  'never-back': {
    'cut-off': ['the copy on s0 falls behind', 's0 4 6 behind s1 10 current'],
    'any-client': ['without her latest additions', 's0 web1 s1 web1 web2'],
    'expired-session': ['his session has expired', 'session expired'],
  },
  'reads-without-a-round': {
    'read-at-once': ['and it was empty', 'Bob read cart milk Cleo read cart empty'],
    uncommitted: ['Bob waits', 'Bob read cart waiting Cleo read cart empty'],
  },
  'joint-consensus': {
    joint: [
      'S1 commits nothing, and steps down',
      'S1 follower term 1 S2 follower term 2 S3 leader term 2',
    ],
  },
  'membership-loses-a-write': {
    add: ['S1 and S5 now count five voters', '3 of 4 S5 S1 S2 S3 S4 S5 3 of 5'],
    remove: ['The voters are now S2, S3 and S4', 'S2 S2 S3 S4 2 of 3'],
  },
  'lease-with-a-slow-clock': {
    expiry: ['S2 is elected', 'S1 follower term 1 S2 leader term 2'],
    drift: ['two leaders serve reads at once', 'held S2 S1 S2 S3 2 of 3 held'],
  },
  'names-on-a-chain': {
    preorder: ['the name nodes ignore Eve', 'n0 14 ann.id → Ann n1 14 ann.id → Ann'],
    'hold-back': ['took the name', 'ann.id → Eve'],
    partition: ['Ann on one side, Bob on the other', 'pizza.id → Ann n1 30 pizza.id → Bob'],
    reconnect: ['n0 stays at block 14', 'n0 block 14 stopped'],
  },
  'longest-chain': {
    block: ['drop the conflicting payment', '9 to shop 0 rejected'],
    change: ['three blocks deep', '6 to shop 2 to Ann 3 accepted'],
    secret: ['secret branch is already longer', '3 blocks Mallory mining in secret 4 blocks'],
  },
  'four-levels': {
    linearizable: ['She has to wait', 'Cleo #1 read {key:answer} waiting'],
    sequential: ['Her write blocks', 'value:hello} waiting'],
    eventual: ['Only the answer', 'question why? why? empty answer because because because'],
  },
  'overlapping-quorums': {
    'two-replies': ['Take the newer value', 'Cleo read place → park'],
    'own-counter': ["Ann's cafe", 'Cleo read place → cafe'],
    'read-first': ['the last finished write', 'Cleo read place → beach'],
    'slow-write': ['has reached only s0', 'place park empty empty'],
  },
  'photo-and-album': {
    dependencies: ['holds the entry back', 'eu1 holds album back'],
    unrelated: ['As soon as it arrives', 'Cleo read song → blues'],
    'get-transaction': ['The one in the dependency', '→ friends private'],
  },
  'stale-forever': {
    race: ['gets the old name', 'us-db Bob us-a0 Ann (stale)'],
    lease: ['rejects web2', 'us-db Bob us-a0 not cached'],
    'stale-value': ['web3 gets', 'web3 read name → Ann'],
    'local-deletes': ['removes the stale copy', 'eu-a0 not cached'],
  },
  'file-regions': {
    'two-appends': ['rice is at 2', 'jam → 1 Cleo append /orders rice → 2'],
    'own-end': ['At offset 1', 'Cleo read /orders → tea jam'],
    retry: ['Twice, at different offsets', '1 jam jam version 2 2 jam'],
    overlap: ['worLO', '7 r r version 1 8 L L'],
    restart: ['s2 still has version 1', 's1 v2 s2 v1'],
  },
  'one-writer': {
    'writer-crash': ['cuts them all to two words', '1 be be version 3 s1'],
  },
  'caches-and-logs': {
    create: ['its directory is still empty', 's0 todo write 1 s1 no copy none 0 Petal empty'],
    crash: ['todo, after a delay', 'Bob list / → todo'],
    'old-record': ['s1 skips the record', 'Petal empty'],
    'memory-crash': ['No trace of todo', 's1 empty read 0 Petal empty'],
  },
  'zone-plus-one': {
    zone: ['Four copies are enough', 's3 stored stored s4 s5 state durable'],
    'three-down': ['Only three nodes store', 's2 stored stored s3 s4 s5 state waiting'],
    'new-disks': ['six copies again', 's3 stored stored s4 stored stored s5 stored stored'],
  },
  'two-trees': {
    forge: ['the bank finds out', 'monitor found a forgery'],
    erase: ['the old tree is not part of the new one', 'Ann accuses the log'],
    'own-tree': ['Neither of them', 'Ann browser sees 4 Bob browser sees 3'],
    gossip: ['anyone can see that the log lied', 'monitor accuses the log'],
  },
  'a-fork-is-forever': {
    alter: ['Bob rejects the file', 'Bob detected a lie'],
    hide: ['signs 1,2,1', 'Ann 2 1 1 4 Bob 1 2 1'],
    show: ['He reports that the server lied', 'Bob detected a lie'],
    box: ['he stops working', 'Bob stopped'],
  },
};
