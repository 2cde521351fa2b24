/** Describes the packages in which each year of the course ships its tests. */
import { labNumberIn, type Edition } from './edition.ts';
import type { SourceRole } from './instrument.ts';

/** A package in which the course ships tests. */
export interface TestPackage {
  readonly folder: string;
  /** The lab in the current numbering, in which Raft is lab 3. */
  readonly lab: number;
  /**
   * The folder of the code under test, if it is not `folder`. The tests run only if the student has
   * written code in that folder.
   */
  readonly solution?: string;
  /** The part of the lab, such as `B`, for tests whose names do not end in one. Default: none. */
  readonly letter?: string;
  /** The programs in main/ that the tests start since 2026. */
  readonly programs?: readonly string[];
}

/** The test packages of all course years, in the order of the labs. */
export const TEST_PACKAGES: readonly TestPackage[] = [
  { folder: 'mr', lab: 1, programs: ['mrcoordinator', 'mrworker', 'mrsequential'] },
  { folder: 'kvsrv', lab: 2 },
  { folder: 'kvsrv1', lab: 2, programs: ['kvsrv1d'] },
  { folder: 'kvsrv1/lock', lab: 2, programs: ['kvsrv1d'] },
  { folder: 'raft', lab: 3 },
  { folder: 'raft1', lab: 3, programs: ['raft1d'] },
  { folder: 'kvraft', lab: 4 },
  { folder: 'kvraft1/rsm', lab: 4, programs: ['rsm1d'] },
  { folder: 'kvraft1', lab: 4, programs: ['kvraft1d'] },
  { folder: 'shardmaster', lab: 5, letter: 'A' },
  { folder: 'shardctrler', lab: 5, letter: 'A' },
  { folder: 'shardkv', lab: 5, letter: 'B' },
  {
    folder: 'shardkv1',
    lab: 5,
    solution: 'shardkv1/shardgrp',
    programs: ['kvsrv1d', 'shardgrp1d'],
  },
];

/** Returns the lab part that a test belongs to, such as `2C`, as numbered in the year `edition`. */
export function partOf(test: string, { lab, letter = '' }: TestPackage, edition: Edition): string {
  return `${labNumberIn(edition, lab)}${/\d([A-D])$/.exec(test)?.[1] ?? letter}`;
}

/** Returns the source file of a program, relative to the root of the labs. */
export function programFile(program: string): string {
  return `main/${program}.go`;
}

/** Returns true for the tests of challenge exercises, which the course does not require. */
export function isChallenge(test: string): boolean {
  return test.startsWith('TestChallenge');
}

/** Matches the names that the course gives its test files. Students add files with other names. */
export const COURSE_TEST_FILE: RegExp =
  /(^|\/)(test|mr|kvsrv|lock|raft|rsm|kvraft|shardkv)_test\.go$/;

const TESTER_FILES: readonly RegExp[] = [
  /_test\.go$/,
  /^(labrpc|labgob|tester1|kvtest1|models1?|porcupine|linearizability|main|mrapps)\//,
  /^mr\/util\.go$/,
  /^(kvsrv|raft|kvraft|shardmaster|shardctrler|shardkv)\/config\.go$/,
  /^raft\/persister\.go$/,
  /^(kvsrv1|raft1|kvraft1|kvraft1\/rsm|shardkv1)\/test\.go$/,
  /^(raft1|kvraft1\/rsm)\/(server|proxy)\.go$/,
];

/**
 * Returns true if a file belongs to the tester, which the course replaces for grading.
 * @param file a path relative to the root of the labs
 */
export function isTesterFile(file: string): boolean {
  return TESTER_FILES.some((pattern) => pattern.test(file));
}

/** Returns true if a file has the steps of tests, and no part of their servers or network. */
export function isScriptFile(file: string): boolean {
  return isTesterFile(file) && /(_test|\/test)\.go$|^kvtest1\//.test(file);
}

/**
 * Returns whether a file is part of the solution, the tester or the linearizability model, which
 * determines the scheduler hooks that are inserted into it. Returns undefined for libraries, which
 * get no hooks.
 */
export function roleOf(file: string): SourceRole | undefined {
  if (/^(vendor|porcupine|linearizability)\//.test(file)) return undefined;
  if (/^models1?\//.test(file)) return 'model';
  return isTesterFile(file) ? 'tester' : 'solution';
}
