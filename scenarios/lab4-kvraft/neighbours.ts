/** The faults and the neighbours that `clustersFor` draws for lab 4. */
import type { KeyedWork } from '../../framework/authoring/workload/keyed.ts';
import type { LoadParams } from '../../framework/definitions/define/follow-faults.ts';
import {
  asNeighbours,
  orLostLeaders,
  PHASES,
  RECIPE_MS,
  type ClusterRecipe,
  type ClusterSize,
} from '../driven/neighbours.ts';
import { neighbourKeys, PLAIN_NEIGHBOURS, withLockHolders } from '../lab2-kv/neighbours.ts';
import type { StorageParams } from '../lab3-raft/chaos/chaos-plan.ts';
import { drawKvRaftChaos, KEYS, MAX_RAFT_STATE } from './chaos/chaos-plan.ts';

/** The work of a neighbour in labs 4 and 5. It is busy only around faults, which saves CPU time. */
export const WORK: Omit<KeyedWork, 'keys'> & LoadParams = {
  operations: 100,
  thinkMs: 20,
  load: 'faults',
};

const WITH_HOLDERS = PLAIN_NEIGHBOURS + 2;

export const kvRaftRecipe: ClusterRecipe<ClusterSize & StorageParams & { servers: number }> = {
  choices: {
    neighbours: [PLAIN_NEIGHBOURS, PLAIN_NEIGHBOURS, PLAIN_NEIGHBOURS, WITH_HOLDERS],
    recoverAtMs: [RECIPE_MS],
    servers: [3, 3, 5],
    maxRaftState: MAX_RAFT_STATE,
  },
  draw(stream, { servers, storage, neighbours = 0 }) {
    const keys = neighbourKeys(stream('keys of neighbours').pick(KEYS));
    const sizes = { servers, storage, keys, clients: Math.max(neighbours, WITH_HOLDERS) };
    const chaos = drawKvRaftChaos(stream, { ...PHASES, ...WORK, ...sizes });
    const plan = orLostLeaders(stream, chaos, { isClerk: () => true });
    return withLockHolders(stream, asNeighbours(plan), 4);
  },
};
