/**
 * @module
 * The versioned key/value service: a single server with its clerk and lock (lab 2), and a
 * replicated version (lab 4).
 */
export type {
  ClerkOptions,
  ClerkRequest,
  GetArgs,
  GetReply,
  KvClerk,
  KvLayers,
  KvServer,
  Lock,
  MakeKvClerk,
  MakeKvServer,
  MakeLock,
  PutArgs,
  PutErr,
  PutOutcome,
  PutReply,
  Version,
} from './contract.ts';
export { makeKvClerk } from './clerk.ts';
export { makeLock } from './lock.ts';
export { makeKvServer } from './server.ts';
export type { Entry } from './server-rules.ts';
export type {
  MakeReplicatedKvClerk,
  MakeReplicatedKvServer,
  ReplicatedGetReply,
  ReplicatedKvHost,
  ReplicatedKvLayers,
  ReplicatedKvServer,
  ReplicatedPutReply,
  TooLarge,
  WrongLeader,
} from './replicated/contract.ts';
export { makeReplicatedKvClerk } from './replicated/clerk.ts';
export { makeReplicatedKvServer } from './replicated/server.ts';
export type { KvView } from './contract.ts';
export { kvInvariant, type KvState } from './invariant.ts';
