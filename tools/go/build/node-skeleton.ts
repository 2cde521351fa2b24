/** Detects which labs of a module the student has started, by comparing them with the skeleton. */
import { readPackage } from './node-sources.ts';
import { functionsIn, type GoFunction } from './source-text.ts';

/** A program that Faultlab can build from a module. Each has a folder of that name in shims/. */
export type Lab =
  | 'lab1'
  | 'lab2'
  | 'lab2-2024'
  | 'lab3'
  | 'lab4'
  | 'lab4-2024'
  | 'lab5'
  | 'lab5-2024';

/** A function that the course's skeleton leaves for the student to write. */
interface Stub {
  readonly name: string;
  /** The function's body in the skeleton, without comments and white space. Default: empty. */
  readonly body?: string;
}

/** A package that students write. */
export interface SolutionPackage {
  readonly folder: string;
  readonly lab: Lab;
  readonly stub: Stub;
  /** The names of the scenario factories that the package provides, such as `makeRaft`. */
  readonly layers: readonly string[];
}

const KV = ['makeKvServer', 'makeKvClerk'];
const REPLICATED_KV = ['makeReplicatedKvServer', 'makeReplicatedKvClerk'];
const SHARDED_KV = ['makeShardGroup', 'makeShardCtrler', 'makeShardClerk'];

/** The packages that students write, in all course years. */
export const SOLUTION_PACKAGES: readonly SolutionPackage[] = [
  {
    folder: 'mr',
    lab: 'lab1',
    stub: { name: 'Done', body: 'ret:=falsereturnret' },
    layers: ['makeCoordinator', 'makeWorker'],
  },
  { folder: 'kvsrv1', lab: 'lab2', stub: { name: 'Put' }, layers: KV },
  { folder: 'kvsrv1/lock', lab: 'lab2', stub: { name: 'Acquire' }, layers: ['makeLock'] },
  { folder: 'kvsrv', lab: 'lab2-2024', stub: { name: 'Get' }, layers: KV },
  { folder: 'raft1', lab: 'lab3', stub: { name: 'RequestVote' }, layers: ['makeRaft'] },
  { folder: 'raft', lab: 'lab3', stub: { name: 'RequestVote' }, layers: ['makeRaft'] },
  {
    folder: 'kvraft1/rsm',
    lab: 'lab4',
    stub: { name: 'Submit', body: 'returnrpc.ErrWrongLeader,nil' },
    layers: ['makeRsm'],
  },
  { folder: 'kvraft1', lab: 'lab4', stub: { name: 'Put' }, layers: REPLICATED_KV },
  { folder: 'kvraft', lab: 'lab4-2024', stub: { name: 'Get' }, layers: REPLICATED_KV },
  { folder: 'shardkv1/shardgrp', lab: 'lab5', stub: { name: 'Put' }, layers: SHARDED_KV },
  { folder: 'shardmaster', lab: 'lab5-2024', stub: { name: 'Join' }, layers: [] },
  { folder: 'shardctrler', lab: 'lab5-2024', stub: { name: 'Join' }, layers: [] },
  { folder: 'shardkv', lab: 'lab5-2024', stub: { name: 'Get' }, layers: SHARDED_KV },
];

/**
 * Returns true if the student has started to write a package. A package counts as not started only
 * if it still has the skeleton's stub and no working RPC handler. File names do not matter.
 */
export function isStarted(root: string, { folder, stub }: SolutionPackage): boolean {
  const sources = readPackage(root, folder);
  if (sources.length === 0) return false;
  const functions = sources.flatMap(functionsIn);
  const hasStub = functions.some(
    ({ name, body }) => name === stub.name && body === (stub.body ?? ''),
  );
  return !hasStub || functions.some(isWorkingHandler);
}

/** RPC handlers that the skeleton or the course's tester already implement. */
const COURSE_HANDLERS = /^(Example|\w+RPC)$/;

function isWorkingHandler({ name, isMethod, parameters, body }: GoFunction): boolean {
  const hasHandlerSignature =
    isMethod && /^[A-Z]/.test(name) && /^[^,]+,[^,]*\*[^,]+$/.test(parameters);
  return hasHandlerSignature && body !== '' && !COURSE_HANDLERS.test(name);
}
