/** Finds the parts of a started lab whose functions do no more than those of the skeleton. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { Stub } from '../../../framework/loader/user-code/stubs.ts';
import { isTesterFile } from './course-packages.ts';
import { importsIn } from './imports.ts';
import type { Lab, LabModule } from './node-module.ts';
import { goFilesIn } from './node-sources.ts';
import { functionsIn, maskCommentsAndLiterals, type GoFunction } from './source-text.ts';
import {
  alwaysReturnsMinusOne,
  doesNothing,
  effectiveCode,
  ignoresArguments,
  type EffectiveCode,
} from './stub-bodies.ts';

/** A function that a part of a lab cannot do without. */
interface PartFunction {
  readonly lab: Lab;
  readonly part: string;
  readonly folder: string;
  readonly name: string;
  /** Excludes namesakes with fewer parameters, such as the `Start` of a timer. Default: 0. */
  readonly minParameters?: number;
  isUnwritten(code: EffectiveCode): boolean;
}

interface SourceFile {
  readonly file: string;
  readonly source: string;
}

const SAVE = /\.\s*Save(RaftState|StateAndSnapshot)?\b/;

/** Matches a use of Raft's `Snapshot`, but not the field of an `ApplyMsg` with that name. */
const SNAPSHOT_CALL = /\.\s*Snapshot\((?!\))|\b(rf|raft)\.Snapshot\b/;

/** The methods of Raft with parameters that the course provides for a service. */
const COURSE_METHODS = ['Start', 'Snapshot', 'CondInstallSnapshot'];

function partFunctions(module: LabModule): PartFunction[] {
  const { edition, labs, started } = module;
  const raft = { lab: 'lab3', folder: module.raft } as const;
  const ctrler = { lab: 'lab5', folder: 'shardkv1/shardctrler', isUnwritten: doesNothing } as const;
  const functions: PartFunction[] = [
    {
      ...raft,
      part: '3B',
      name: 'Start',
      minParameters: 1,
      isUnwritten: (code) => ignoresArguments(code) && alwaysReturnsMinusOne(code),
    },
    {
      ...raft,
      part: '3C',
      name: 'persist',
      isUnwritten: (code) => doesNothing(code) && !SAVE.test(codeWithImports(module, raft.folder)),
    },
    {
      ...raft,
      part: '3D',
      name: 'Snapshot',
      minParameters: 2,
      isUnwritten: (code) =>
        edition > 2020 &&
        ignoresArguments(code) &&
        !started.some((one) => /^(kvraft|shard)/.test(one) && mayTrimOtherwise(module, one)),
    },
    { lab: 'lab4', part: '4C', folder: 'kvraft1', name: 'Snapshot', isUnwritten: doesNothing },
    {
      lab: 'lab4-2024',
      part: '4C',
      folder: 'kvraft',
      name: 'StartKVServer',
      isUnwritten: () => takesNoSnapshots(module, 'kvraft'),
    },
    { ...ctrler, part: '5A', name: 'ChangeConfigTo' },
    { ...ctrler, part: '5B', name: 'InitController' },
  ];
  // Lab 5 shares the snapshots of the replicated state machine, but not those of lab 4's server.
  const skipsLab4 = labs.includes('lab5') && !started.includes('kvraft1');
  return functions.filter(({ lab }) => labs.includes(lab) && !(lab === 'lab4' && skipsLab4));
}

/** Returns the first unwritten function of each part, in course order. */
export function findGoStubs(module: LabModule): Stub[] {
  return partFunctions(module).flatMap(({ part, folder, name, minParameters = 0, isUnwritten }) => {
    const found = functionsOf(module, folder)
      .filter((one) => one.name === name)
      .map((one) => ({ ...one, code: effectiveCode(one.source, one) }))
      .filter(({ code }) => code.parameters.length >= minParameters);
    // Another type, such as a log, may have an empty method of the same name.
    if (found.length === 0 || !found.every(({ code }) => isUnwritten(code))) return [];
    const { file, source, start } = found[0]!;
    return { part, file, line: source.slice(0, start).split('\n').length };
  });
}

/** Returns true if the servers of lab 4 or 5 cannot take snapshots yet. */
export function lacksSnapshots(module: LabModule, lab: Lab): boolean {
  if (lab === 'lab5-2024' && takesNoSnapshots(module, 'shardkv')) return true;
  return findGoStubs(module).some(
    ({ part }) => part === '3D' || (part === '4C' && lab.startsWith('lab4')),
  );
}

/** Returns true if a service of 2021 to 2024 never asks its Raft to trim the log. */
function takesNoSnapshots(module: LabModule, service: string): boolean {
  return (
    module.edition > 2020 &&
    !SNAPSHOT_CALL.test(codeWithImports(module, service)) &&
    !mayTrimOtherwise(module, service)
  );
}

/** Returns true if a service saves by itself, or uses an added method of Raft that may trim. */
function mayTrimOtherwise(module: LabModule, service: string): boolean {
  const code = codeWithImports(module, service);
  const functions = functionsOf(module, module.raft);
  const raftType = functions.find(({ name }) => name === 'GetState')?.receiver;
  const added = functions
    .filter(({ receiver, name }) => receiver === raftType && /^[A-Z]/.test(name))
    .filter(({ name }) => !COURSE_METHODS.includes(name))
    .filter(({ name, parameters }) => parameters !== '' || /trim|compact|discard/i.test(name));
  return SAVE.test(code) || added.some(({ name }) => new RegExp(`\\.\\s*${name}\\b`).test(code));
}

/** Returns the masked code of a package and of all that it imports, except an imported Raft. */
function codeWithImports(module: LabModule, first: string): string {
  const folders = new Set([first]);
  const code: string[] = [];
  for (const folder of folders) {
    for (const { source } of ownFiles(module, folder)) {
      code.push(maskCommentsAndLiterals(source));
      for (const { path: imported } of importsIn(source)) {
        const next = imported.startsWith('.')
          ? path.posix.join(folder, imported)
          : imported.replace(`${module.name}/`, '');
        if (next !== module.raft) folders.add(next);
      }
    }
  }
  return code.join('\n');
}

function functionsOf(module: LabModule, folder: string): (GoFunction & SourceFile)[] {
  return ownFiles(module, folder).flatMap((file) =>
    functionsIn(file.source).map((one) => ({ ...one, ...file })),
  );
}

/** Reads the files of a package that do not belong to the course's tester. */
function ownFiles({ root }: LabModule, folder: string): SourceFile[] {
  return goFilesIn(root, folder)
    .filter((file) => !isTesterFile(file))
    .map((file) => path.join(root, file))
    .map((file) => ({ file, source: readFileSync(file, 'utf8') }));
}
