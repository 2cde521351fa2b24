import type { Scenario } from '../../../harness/define/scenario.ts';
import { putAtAnyVersion } from '../../../harness/workload/versioned-kv.ts';
import { tryAnyRequests } from '../../lab2-kv/any-request.ts';
import { addRecordedClerk } from '../cluster.ts';
import { scriptedScenario } from '../kv-scripted.ts';

export const kvRaftAnyVersion: Scenario = scriptedScenario({
  name: 'kvraft/any-version',
  description: 'one client puts with current, past and future versions of a key',
  servers: 3,
  maxRaftState: -1,
  async script({ t, replicas }) {
    t.addClient('c0', (env) =>
      putAtAnyVersion(addRecordedClerk(t, env, replicas.ids), env.random, 60),
    );
    await t.clientsDone();
  },
});

export const kvRaftAnyRequest: Scenario = scriptedScenario({
  name: 'kvraft/any-request',
  description: 'clients use unusual keys, values and versions, with lost messages and a restart',
  servers: 3,
  maxRaftState: -1,
  atLeast: { OK: 10, ErrVersion: 5, ErrNoKey: 1, ErrMaybe: 1 },
  script: ({ t, replicas }) =>
    tryAnyRequests(
      t,
      (env) => addRecordedClerk(t, env, replicas.ids),
      () => replicas.restart(),
    ),
});
