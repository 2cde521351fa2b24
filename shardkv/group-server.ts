import { throughTheLog } from '../kvsrv/index.ts';
import type { Invalid } from '../kvsrv/replicated/contract.ts';
import { synchronous } from '../raft/factory.ts';
import type { Rsm, StateMachine } from '../raft/index.ts';
import type { Env } from '../sim/index.ts';
import type { GroupView, InstallArgs, MakeShardGroup, ShardGroupHost } from './contract.ts';
import { GroupMachine, type GroupRequest } from './group-machine.ts';
import { groupRules, type GroupRules } from './group-rules.ts';

/** The functions through which a group's server uses its replicated state machine. */
export interface GroupPorts {
  /** Executes a request. Returns the reply, or a promise or LaterReply for it. */
  submit(rsm: Rsm, request: GroupRequest, machine: GroupMachine): unknown;
}

export const groupPorts: GroupPorts = {
  // Gets and shard moves also go through the log, so that they are ordered with respect to puts.
  submit: (rsm, request) => throughTheLog(rsm, request),
};

/**
 * Builds a server for a lab 5 replica group. `rules` decides how it handles each request, and
 * `ports` submits the requests to Raft.
 */
export function shardGroup(rules: GroupRules, ports: GroupPorts): MakeShardGroup {
  const make: MakeShardGroup = (env, host: ShardGroupHost) => {
    const { makeRsm, gid, shards, owned, ...below } = host;
    const machine = new GroupMachine(rules, { shards, owned });
    const rsm = makeRsm(env, below, withPublishedShards(env, gid, machine));
    const submit = (request: GroupRequest): unknown =>
      refusalOf(request, shards) ?? ports.submit(rsm, request, machine);
    return {
      handlers: {
        ...rsm.handlers,
        get: ({ key }) => submit({ op: 'get', key }),
        put: ({ key, value, version }) => submit({ op: 'put', key, value, version }),
        freezeShard: ({ shard, num }) => submit({ op: 'freezeShard', shard, num }),
        installShard(args) {
          const { op: _, ...fields }: InstallArgs & { readonly op?: unknown } = args;
          return submit({ op: 'installShard', ...fields });
        },
        deleteShard: ({ shard, num }) => submit({ op: 'deleteShard', shard, num }),
      },
      getState: () => rsm.getState(),
      view: () => machine,
    };
  };
  return synchronous(make);
}

/** Creates one server of the reference implementation of a shard group. */
export const makeShardGroup: MakeShardGroup = shardGroup(groupRules, groupPorts);

/** Refuses a request on which every replica would throw, again after each restart. */
function refusalOf(request: GroupRequest, shards: number): Invalid | undefined {
  const refuse = (expected: string, value: unknown): Invalid => ({
    err: 'ErrInvalid',
    reason: `${request.op}: expected ${expected}, got ${JSON.stringify(value)}`,
  });
  if (request.op === 'get' || request.op === 'put')
    return typeof request.key === 'string' ? undefined : refuse('a string as the key', request.key);
  const { shard } = request;
  // A controller that loops over `config.shards` with `for...in` sends its shards as strings.
  const exists = /^(0|[1-9]\d*)$/.test(String(shard)) && shard < shards;
  return exists ? undefined : refuse(`a shard from 0 to ${shards - 1}`, shard);
}

/** Wraps the state machine so that it publishes its shards with `env.show` whenever they change. */
function withPublishedShards(env: Env, gid: number, machine: GroupMachine): StateMachine {
  let published = -1;
  const publish = (): void => {
    if (machine.changes === published) return;
    published = machine.changes;
    env.show({ gid, ...ownership(machine) });
  };
  publish();
  return {
    doOp(request) {
      const answer = machine.doOp(request);
      publish();
      return answer;
    },
    snapshot: () => machine.snapshot(),
    restore(snapshot) {
      machine.restore(snapshot);
      publish();
    },
  };
}

/**
 * Summarizes a group's state for display: the shards that it serves, its frozen shards and its
 * latest configuration number. All three are computed in one loop, because with a thousand shards,
 * separate loops took a fifth of the run time.
 */
function ownership({ shards }: GroupView): Readonly<Record<string, unknown>> {
  let serves = '';
  let frozen = '';
  let config = 0;
  for (let i = 0; i < shards.length; i++) {
    const { status, num } = shards[i]!;
    if (num > config) config = num;
    if (status === 'serving') serves += serves === '' ? i : ` ${i}`;
    else if (status === 'frozen') frozen += frozen === '' ? i : ` ${i}`;
  }
  return { serves, frozen, config };
}
