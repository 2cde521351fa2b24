import { finishWithoutStall } from '../../../framework/definitions/define/phases.ts';
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import { putAtAnyVersion } from '../../../framework/authoring/workload/versioned-kv.ts';
import { tryAnyRequests } from '../../lab2-kv/any-request.ts';
import { addRecordedClerk } from '../cluster.ts';
import { scriptedScenario } from '../kv-scripted.ts';

export const kvRaftAnyVersion: Scenario = scriptedScenario({
  name: 'kvraft/any-version',
  description: 'one client puts with current, past and future versions of a key',
  servers: 3,
  maxRaftState: -1,
  async script({ t, replicas }) {
    t.addClient('c0', (env) => putAtAnyVersion(t, env, addRecordedClerk(t, env, replicas.ids), 60));
    await finishWithoutStall(t);
  },
});

function anyRequest(name: string, description: string, maxRaftState: number): Scenario {
  return scriptedScenario({
    name,
    description,
    servers: 3,
    maxRaftState,
    atLeast: {
      OK: 10,
      ErrVersion: 5,
      ErrNoKey: 1,
      ErrMaybe: 1,
      ...(maxRaftState > 0 && { 'snapshots taken': 10 }),
    },
    script: ({ t, replicas }) =>
      tryAnyRequests(
        t,
        (env) => addRecordedClerk(t, env, replicas.ids),
        () => replicas.restart(),
      ),
  });
}

export const kvRaftAnyRequest: Scenario = anyRequest(
  'kvraft/any-request',
  'clients use unusual keys, values and versions, with lost messages and a restart',
  -1,
);

export const kvRaftAnySnapshot: Scenario = anyRequest(
  'kvraft/any-snapshot',
  'like kvraft/any-request, but the servers restart from snapshots',
  1000,
);
