/** Finds the parts of a started lab whose functions are still those of the course's skeleton. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { Stub } from '../../harness/user-code/stubs.ts';
import { isTesterFile } from '../course/course-packages.ts';
import type { LabModule } from './node-module.ts';
import { goFilesBelow, goFilesIn } from './node-sources.ts';
import { functionsIn, maskCommentsAndLiterals } from './source-text.ts';

/** A method that a part of a lab cannot do without. */
interface PartMethod {
  readonly part: string;
  readonly folder: string;
  readonly name: string;
  /** The method's body in the skeleton, without comments and white space. Default: empty. */
  readonly body?: string;
  /** Returns true if other code may do the method's work. Default: none does. */
  isReplaced?(): boolean;
}

function partMethods({ root, raft, edition, labs, started }: LabModule): PartMethod[] {
  const start = 'index:=-1term:=-1isLeader:=truereturnindex,term,isLeader';
  // Up to 2024, a service can call any method of its Raft, such as one that trims the log.
  const mayTrimOtherwise = (): boolean =>
    edition <= 2020 || labs.some((lab) => /^lab[45]-2024/.test(lab));
  const ctrler = 'shardkv1/shardctrler';
  const methods: PartMethod[] = [
    { part: '3B', folder: raft, name: 'Start', body: start },
    { part: '3C', folder: raft, name: 'persist', isReplaced: () => savesAnything(root) },
    { part: '3D', folder: raft, name: 'Snapshot', isReplaced: mayTrimOtherwise },
    { part: '4C', folder: 'kvraft1', name: 'Snapshot', body: 'returnnil' },
    { part: '5A', folder: ctrler, name: 'ChangeConfigTo' },
    { part: '5B', folder: ctrler, name: 'InitController' },
  ];
  // Lab 5 shares the snapshots of the replicated state machine, but not those of lab 4's server.
  const skipsLab4 = labs.includes('lab5') && !started.includes('kvraft1');
  return methods.filter(
    ({ part }) =>
      labs.some((lab) => lab === `lab${parseInt(part)}`) && !(part === '4C' && skipsLab4),
  );
}

/** Returns the first unwritten method of each part, in course order. */
export function findGoStubs(module: LabModule): Stub[] {
  return partMethods(module).flatMap(({ part, folder, name, body = '', isReplaced }) => {
    const methods = ownFiles(module.root, goFilesIn(module.root, folder)).flatMap(
      ({ file, source }) =>
        functionsIn(source)
          .filter((one) => one.isMethod && one.name === name)
          .map((one) => ({ ...one, file, line: source.slice(0, one.start).split('\n').length })),
    );
    // Another type, such as a log, may have an empty method of the same name.
    if (methods.length === 0 || methods.some((one) => one.body !== body)) return [];
    const { file, line } = methods[0]!;
    return isReplaced?.() === true ? [] : { part, file, line };
  });
}

function savesAnything(root: string): boolean {
  return ownFiles(root, goFilesBelow(root)).some(({ source }) =>
    /\.\s*Save(RaftState|StateAndSnapshot)?\b/.test(maskCommentsAndLiterals(source)),
  );
}

/** Reads those of some files that do not belong to the course's tester. */
function ownFiles(root: string, files: readonly string[]): { file: string; source: string }[] {
  return files
    .filter((file) => !isTesterFile(file))
    .map((file) => path.join(root, file))
    .map((file) => ({ file, source: readFileSync(file, 'utf8') }));
}
