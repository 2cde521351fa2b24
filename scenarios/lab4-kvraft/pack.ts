import { definePack } from '../../framework/pack/define-pack.ts';
import type { Pack } from '../../framework/pack/pack.ts';
import { RAFT_NAMES } from '../../raft/checking/rpc-names.ts';
import { RAFT_LAYER, SERVICE_ON_RAFT } from '../lab3-raft/reference-layer.ts';
import type { Scenario } from '../../framework/definitions/define/scenario.ts';
import { rsmAnyRaft, rsmAnySnapshot } from './any-raft/any-raft.ts';
import { kvRaftGrowth } from './scripted/growth.ts';
import { kvStuckLeader } from './scripted/stuck-leader.ts';
import { kvRaftAnyRequest, kvRaftAnySnapshot, kvRaftAnyVersion } from './scripted/any-version.ts';
import { kvRaftChaos } from './chaos/chaos.ts';
import { bugs } from './bugs/bugs.ts';
import { courseFigures } from './course-figures.ts';
import { kvEverything } from './chaos/all-faults.ts';
import { kvAppends } from './chaos/appends.ts';
import { tests4B, tests4C } from './official/kv-official.ts';
import { kvRestarts } from './scripted/first-after-restart.ts';
import { replicatedLockChaos } from './chaos/lock-chaos.ts';
import { kvRaftEachRpc } from './scripted/each-rpc.ts';
import { kvRaftLongOutage } from './scripted/long-outage.ts';
import { kvMemory } from './scripted/memory.ts';
import { kvLeaderChanges } from './scripted/leader-changes.ts';
import { kvOldLeader } from './scripted/old-leader.ts';
import { kvSteadyLoad } from './scripted/steady-load.ts';
import { rsmGivenUp, rsmIndexAgain } from './scripted/deposed-leader.ts';
import { snapshot4C, tests4A } from './official/rsm-official.ts';
import { variants } from './variants.ts';
import { diagnoseRaftStall } from '../lab3-raft/diagnosis/stall.ts';
import { drivenKvRaft } from './driven.ts';
import { gradedTests, ungradedTests } from './test-table.ts';
import { hints } from './hints.ts';
import { duplicateRequests, kvRaftBank } from './lessons/duplicate-requests.ts';
import { readsAreLogged } from './lessons/reads-are-logged.ts';
import { kvRaftCluster, quietService } from './cluster-view.ts';
import { keysView } from '../lab2-kv/views.ts';
import { kvWords } from '../lab2-kv/message-labels.ts';
import { bankCluster, bankWords } from '../lab3-raft/bank/view.ts';
import { raftCluster } from '../lab3-raft/cluster-view.ts';
import { raftViews } from '../lab3-raft/views.ts';
import { withRules } from '../handout-rules.ts';
import { rulesUpToLab4 } from './rules.ts';
import { labComponents } from '../lab-components.ts';
import { kvDeposedPut } from './scripted/deposed-put.ts';

/** The scenarios that have no counterpart among the course's tests. */
const others: readonly Scenario[] = [
  kvRaftAnyVersion,
  kvRaftAnyRequest,
  kvRaftAnySnapshot,
  kvRaftGrowth,
  kvStuckLeader,
  rsmAnyRaft,
  rsmAnySnapshot,
  kvRaftLongOutage,
  kvRaftEachRpc,
  kvAppends,
  kvRestarts,
  kvOldLeader,
  kvDeposedPut,
  kvLeaderChanges,
  kvSteadyLoad,
  kvMemory,
  ...rsmGivenUp,
  rsmIndexAgain,
  ...[3, 5, 7].map(kvRaftChaos),
  replicatedLockChaos,
  kvEverything,
  ...variants,
  kvRaftBank,
];

/** Lab 4: the replicated state machine, and the key/value service on it. */
export const lab4: Pack = definePack({
  name: 'lab4-kvraft',
  file: 'scenarios/lab4-kvraft/pack.ts',
  title: 'KV on Raft',
  topic: 'The labs',
  summary:
    'A key/value service survives the loss of a minority of its servers, because all of them ' +
    'apply the same Raft log.',
  lab: 4,
  mainScenario: 'kvraft/chaos-5',
  components: labComponents[4],
  labParts: [
    {
      name: '4A',
      title: 'Replicated state machine',
      handout: 'handouts/lab4-kvraft.md#4a-replicated-state-machine',
      playground: { scenario: 'rsm/basic', seed: '1' },
    },
    {
      name: '4B',
      title: 'Key/value service',
      handout: 'handouts/lab4-kvraft.md#4b-keyvalue-service',
      // The final comparison of the servers would need their snapshots.
      playground: { ...quietService, params: { ...quietService.params, safetyOnly: true } },
    },
    { name: '4C', title: 'Snapshots', handout: 'handouts/lab4-kvraft.md#4c-snapshots' },
  ],
  scenarios: withRules([...tests4A, ...tests4B, snapshot4C, ...tests4C, ...others], rulesUpToLab4),
  unlisted: [drivenKvRaft],
  bugs,
  views: [
    ...raftViews,
    keysView,
    kvWords,
    bankWords,
    bankCluster,
    { ...raftCluster, scenarios: ['rsm/'], requests: [] },
    kvRaftCluster,
  ],
  courseFigures,
  gradedTests,
  ungradedTests,
  contracts: {
    makeRsm: ['submit', 'getState', 'handlers'],
    makeReplicatedKvServer: ['getState', 'handlers.get', 'handlers.put'],
    makeReplicatedKvClerk: ['get', 'put'],
  },
  hints,
  diagnoseStall: diagnoseRaftStall,
  lowerLayerNames: RAFT_NAMES,
  lowerLayerSource: RAFT_LAYER,
  timelineStyle: SERVICE_ON_RAFT,
  lessons: [duplicateRequests, readsAreLogged],
});
