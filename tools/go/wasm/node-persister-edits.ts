/** Finds a student's edits of the course's `Persister`, and whether the simulator can run them. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { declaredNames, extractDeclarations } from '../build/declarations.ts';
import type { LabModule } from '../build/node-module.ts';
import { functionsIn, maskCommentsAndLiterals, type GoFunction } from '../build/source-text.ts';

/**
 * The statements that follow {@link LOCKING} in the course's methods. `$0` and `$1` stand for the
 * parameters. The methods that read are included, because they may decode what a Save has encoded.
 */
const COURSE_METHODS: ReadonlyMap<string, string> = new Map([
  ['Save', 'ps.raftstate = clone($0); ps.snapshot = clone($1)'],
  ['SaveStateAndSnapshot', 'ps.raftstate = clone($0); ps.snapshot = clone($1)'],
  ['SaveRaftState', 'ps.raftstate = clone($0)'],
  ['ReadRaftState', 'return clone(ps.raftstate)'],
  ['ReadSnapshot', 'return clone(ps.snapshot)'],
  ['RaftStateSize', 'return len(ps.raftstate)'],
  ['SnapshotSize', 'return len(ps.snapshot)'],
]);

const LOCKING = 'ps.mu.Lock(); defer ps.mu.Unlock();';

const COURSE_FIELDS = new Set(['mu', 'raftstate', 'snapshot']);

/** Matches a use of the file system, or of a lock operation that the course's mutex lacks. */
const UNAVAILABLE_CALL = /\b(?:os|ioutil)\.(?:Open|Create|Read|Write|Mkdir|Temp)\w*|\bmu\.RLock/;

/** The outcome for the methods of the course's `Persister` that a student has edited. */
interface PersisterEdits {
  /** The methods that run in place of Faultlab's, written as `Persister.Save`. */
  readonly methods: ReadonlySet<string>;
  /** A note for the user. Set only if there are edits that the simulator cannot run. */
  readonly note?: string;
}

/**
 * Compares a module's persister.go with the course's. The edited methods may depend on each other,
 * so either all of them run or none does.
 */
export function findPersisterEdits({ root, raft }: LabModule): PersisterEdits {
  const file = `${raft === 'raft' ? 'raft' : 'tester1'}/persister.go`;
  if (!existsSync(path.join(root, file))) return { methods: new Set() };
  const code = maskCommentsAndLiterals(readFileSync(path.join(root, file), 'utf8'));
  const type = extractDeclarations(code, new Set(['Persister']));
  const hasClone = /\bclone\(/.test(code);
  const edited = functionsIn(type)
    .filter((method) => isEdited(method, hasClone))
    .map(({ name }) => `Persister.${name}`);
  const used = withCallees(code, edited);
  const field = addedFields(type).find((name) => new RegExp(String.raw`\.${name}\b`).test(used));
  const obstacle =
    field === undefined ? UNAVAILABLE_CALL.exec(used)?.[0] : `the added field ${field}`;
  if (obstacle === undefined) return { methods: new Set(edited) };
  const note =
    `${file}: the simulator ignores your edits of ${edited.join(', ')}, because they use ` +
    `${obstacle}, which its Persister does not support`;
  return { methods: new Set(), note };
}

/**
 * Returns true if one of the course's methods differs in more than comments, layout and the names
 * of its parameters.
 * @param hasClone false for the early editions, whose methods do not copy the data
 */
function isEdited({ name, parameters, body }: GoFunction, hasClone: boolean): boolean {
  const statements = COURSE_METHODS.get(name);
  if (statements === undefined) return false;
  const names = parameters.match(/(?<=(?:^|,)\s*)\w+/g) ?? [];
  if (names.length !== statements.split('$').length - 1) return true;
  const expected = (LOCKING + statements)
    .replace(/\$(\d)/g, (_, i: string) => names[Number(i)]!)
    .replace(/clone\((.*?)\)/g, hasClone ? '$&' : '$1');
  return body.replaceAll(';', '') !== expected.replace(/[ ;]/g, '');
}

/** Returns the code of some functions of a file, and of all of its functions that they reach. */
function withCallees(code: string, names: readonly string[]): string {
  const text = extractDeclarations(code, new Set(names));
  const called = new Set(text.match(/\w+(?=\()/g));
  const callees = declaredNames(code).filter(
    (name) => !names.includes(name) && called.has(name.split('.').at(-1)!),
  );
  return callees.length === 0 ? text : withCallees(code, [...names, ...callees]);
}

function addedFields(code: string): string[] {
  const [, fields = ''] = /\bPersister\s+struct\s*\{((?:[^{}]|\{[^}]*\})*)/.exec(code) ?? [];
  const names = fields.match(/(?<=(?:^|[,;])\s*)\w+/gm) ?? [];
  return names.filter((name) => !COURSE_FIELDS.has(name));
}
