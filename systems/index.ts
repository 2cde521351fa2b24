/**
 * @module The building blocks that Faultlab's systems share, such as locks, leases and logs, for
 *   use in your own systems. Each system's contract is a separate module, such as
 *   `faultlab/systems/paxos`.
 */
export { busy } from './parts/busy.ts';
export {
  type Choose,
  firstMember,
  GroupClient,
  type Reply,
  type Request,
  type Texts,
} from './parts/group-client.ts';
export type { IdealHash } from './parts/ideal-hash.ts';
export { JsonMachine } from './parts/json-machine.ts';
export { GroupCaller, type RetryOptions, retryUntilReply } from './parts/retry.ts';
export {
  LeaderLease,
  type LeaseHost,
  type LoggedLease,
  mayGrantLease,
} from './parts/leader-lease.ts';
export { isOver, Lease } from './parts/lease.ts';
export { type LockMode, LockTable } from './parts/locks.ts';
export { type InEpoch, Member, type Participant } from './parts/member.ts';
export type { Group, View } from './parts/membership.ts';
export { GroupWatch } from './parts/roles.ts';
export { serveMachine, type ServiceReplica } from './parts/service.ts';
export {
  ignoringMalformed,
  isBoolean,
  isNatural,
  isNumber,
  isString,
  listOf,
  objectOf,
  type Shape,
  signed,
} from './parts/shapes.ts';
export type { Sign, Signatures, Signed } from './parts/signatures.ts';
export { type Numbered, Stream, StreamReceiver } from './parts/stream.ts';
export { type Age, isOlder, type Step } from './parts/transaction.ts';
export { WriteAheadLog } from './parts/write-ahead-log.ts';
