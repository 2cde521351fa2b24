/** A storage node: it replicates a partition, serves its RPCs and notices stalled transactions. */
import { type Env, LaterReply } from '../../sim/index.ts';
import { serveWithCheckQuorum, type ServiceReplica } from '../parts/service.ts';
import { type DynamoPartition, type PartitionSummary, STALLED_MS } from './contract.ts';
import type { PartitionRequest, PrepareRequest, WriteRequest } from './messages.ts';

/** The events that a storage node reports to the checks, each after its change is durable. */
export type StorageEvent =
  | { readonly type: 'COMMITTED' | 'CANCELLED' | 'WRITTEN'; readonly id: string }
  | {
      readonly type: 'summary';
      readonly after: PartitionRequest['op'] | 'start';
      readonly summary: PartitionSummary;
    };

export interface StorageConfig {
  /** The replicas of this partition. */
  readonly nodes: readonly string[];
  readonly coordinators: readonly string[];
  readonly report: (event: StorageEvent) => void;
  /** Returns false to throttle a client's `get`. Default: no limit. */
  readonly admits?: (() => boolean) | undefined;
}

/**
 * The name of the probe for a request that finds an item whose prepared transaction has been
 * pending for at least `STALLED_MS`.
 */
export const FOUND_PENDING = 'somebody asked for an item that was pending for long';

export function servePartition(
  env: Env,
  partition: DynamoPartition,
  config: StorageConfig,
): ServiceReplica {
  const { nodes, coordinators, report, admits } = config;
  const reportOutcome = (type: 'COMMITTED' | 'CANCELLED' | 'WRITTEN', id: string): void => {
    env.show({ transaction: id, state: type });
    report({ type, id });
  };
  const onApplied = (executed: unknown, reply: unknown): void => {
    const request = executed as PartitionRequest;
    if (reply === undefined) throw new TypeError(`doOp() returned nothing for "${request.op}"`);
    if (request.op === 'get') return;
    if (request.op === 'write' && reply === 'yes') reportOutcome('WRITTEN', request.id);
    if (request.op === 'commit') reportOutcome('COMMITTED', request.id);
    if (request.op === 'cancel') reportOutcome('CANCELLED', request.id);
    const summary = partition.summary?.();
    if (summary !== undefined) report({ type: 'summary', after: request.op, summary });
  };
  const replica = serveWithCheckQuorum(env, nodes, partition, { onApplied });
  const summary = partition.summary?.();
  if (summary !== undefined) report({ type: 'summary', after: 'start', summary });
  // After a restart, report the saved writes again, because the node may have crashed between
  // saving a write and reporting it.
  for (const { id, answer } of Object.values(summary?.written ?? {})) {
    if (answer === 'yes') reportOutcome('WRITTEN', id);
  }

  const recoverStalled = stallDetector(env, partition, coordinators);
  const submit = (op: PartitionRequest['op'], request: object): LaterReply => {
    const reply = new LaterReply();
    replica.submit({ op, ...request }, (result) => reply.answer(result));
    return reply;
  };
  env.serve({
    prepare(request: PrepareRequest) {
      recoverStalled(request.operations.map(({ key }) => key));
      return submit('prepare', request);
    },
    write(request: WriteRequest) {
      recoverStalled([request.operation.key]);
      return submit('write', request);
    },
    get(request: { readonly keys: readonly string[] }, from) {
      if (admits !== undefined && !coordinators.includes(from) && !admits()) return 'throttled';
      recoverStalled(request.keys);
      return submit('get', request);
    },
    commit: (request: { readonly id: string }) => submit('commit', request),
    cancel: (request: { readonly id: string }) => submit('cancel', request),
  });
  return replica;
}

/**
 * Returns a function to call with the keys of each request. If a transaction has been pending on
 * one of those keys for `STALLED_MS`, the function asks a coordinator to recover it (§3.5).
 */
function stallDetector(
  env: Env,
  partition: DynamoPartition,
  coordinators: readonly string[],
): (keys: readonly string[]) => void {
  const seenAt = new Map<string, number>();
  return (keys) => {
    const pending = partition.pending();
    for (const id of new Set(keys.flatMap((key) => pending.get(key) ?? []))) {
      const since = seenAt.get(id) ?? env.monotonic();
      seenAt.set(id, since);
      if (env.monotonic() - since < STALLED_MS) continue;
      // Reset the transaction's stall timer. Recovery sends requests for the same keys, which would
      // otherwise trigger a second recovery.
      seenAt.set(id, env.monotonic());
      env.probe(FOUND_PENDING);
      env.request(env.random.pick(coordinators), 'recover', { id }, () => {});
    }
  };
}
