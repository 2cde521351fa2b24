import { createHash, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { packageFile } from '../harness/user-code/node-user-code.ts';
import { UserCodeError } from '../harness/user-code/user-code-error.ts';
import { packageOf, withOnly } from './declarations.ts';
import { cacheFolder, deleteUnused, keep } from './node-cache.ts';
import { passedVariables } from './node-environment.ts';
import { idCounterFiles } from './node-counters.ts';
import { filesOf, sourcesOf, type Lab, type LabModule } from './node-module.ts';
import { patchedLibrary } from './node-patches.ts';
import { findToolchain, runGo, type Toolchain } from './node-toolchain.ts';

/** A program for the nodes of a run. */
export interface Program {
  /** Where it is kept. */
  readonly folder: string;
  readonly code: Uint8Array;
  /** The name of the module that it is built of. */
  readonly module: string;
  /** The `wasm_exec.js` that belongs to it. */
  readonly support: string;
  /** Variables of the environment that its sources name: many print more if one is set. */
  readonly variables: Readonly<Record<string, string>>;
}

/** Packages of the course that ours stand in for. */
const REPLACED = ['labrpc', 'labgob', 'tester1', 'kvtest1'];

/** Packages of the editions until 2024 that a file of ours joins. */
const JOINED = ['raft', 'kvraft', 'shardkv'];

/**
 * Files of the course's tests that stand among those of a solution. Until 2024 each lab had a
 * config.go of them; the folders since then end in a digit, and one there is the solution's own.
 */
const LEFT_OUT = new RegExp(
  String.raw`^((raft1|kvraft1/rsm)/(test|server|proxy)|(kvsrv|kvraft|shardkv)1/test` +
    String.raw`|(raft|kvsrv|kvraft|shardkv|shardctrler|shardmaster)/(config|test)` +
    String.raw`|raft/persister)\.go$`,
);

function isOfTests(file: string): boolean {
  return REPLACED.includes(file.split('/')[0]!) || LEFT_OUT.test(file) || file.endsWith('_test.go');
}

interface Recipe {
  readonly toolchain: Toolchain;
  /** What the compiler is to see in place of what is there. */
  readonly files: ReadonlyMap<string, string | undefined>;
  /** The files of the tests, by their names in the module: see {@link borrowed}. */
  readonly tests: ReadonlyMap<string, string>;
  /** Where the program is, once it has been built. */
  readonly folder: string;
}

/** What the program of a lab is built of. */
export async function recipeOf(module: LabModule, lab: Lab): Promise<Recipe> {
  const toolchain = await findToolchain(module.root);
  const files = new Map([
    ...overlayOf(module),
    ...idCounterFiles(module),
    ...patchedLibrary(toolchain),
  ]);
  const hash = hashOf(module);
  const recipe = createHash('sha256').update(`${hash} ${toolchain.version} ${lab}\n`);
  const tests = new Map(
    filesOf(module)
      .filter(isOfTests)
      .map((file) => [file, readFileSync(path.join(module.root, file), 'utf8')]),
  );
  // A copy in another folder is the same program.
  for (const [file, text] of [...files, ...tests]) {
    recipe.update(`${file.replace(module.root, '')}\0${text ?? ''}\0`);
  }
  const folder = path.join(cacheFolder(), recipe.digest('hex').slice(0, 24));
  return { toolchain, files, tests, folder };
}

/**
 * Build the program of a lab with the user's own toolchain, or take what was built of the same
 * sources.
 */
export async function buildModule(module: LabModule, lab: Lab): Promise<Program> {
  const recipe = await recipeOf(module, lab);
  const { toolchain, folder } = recipe;
  const built = path.join(folder, 'main.wasm');
  if (!existsSync(built)) {
    deleteUnused();
    await build(module, lab, recipe);
  }
  keep(folder);
  return {
    folder,
    code: new Uint8Array(readFileSync(built)),
    module: module.name,
    support: supportOf(toolchain),
    variables: passedVariables(module),
  };
}

function supportOf({ root, version }: Toolchain): string {
  const places = ['lib', 'misc'].map((folder) => path.join(root, folder, 'wasm', 'wasm_exec.js'));
  const place = places.find((file) => existsSync(file));
  if (place === undefined) {
    throw new UserCodeError(`${version} has no wasm_exec.js in ${places.join(' or ')}`);
  }
  return readFileSync(place, 'utf8');
}

/** Our files by where the compiler is to see them; undefined = there is no such file. */
function overlayOf(module: LabModule): Map<string, string | undefined> {
  const { root, name, raft } = module;
  const files = new Map<string, string | undefined>();
  for (const source of sourcesOf(module)) {
    const [folder = ''] = source.split('/');
    const place = path.join(root, source);
    if (isOfTests(source)) files.set(place, undefined);
    else if (!['main', 'vendor'].includes(folder)) {
      const text = readFileSync(place, 'utf8');
      const watched = withOurs(withNames(text, source, module), name);
      if (watched !== text) files.set(place, watched);
    }
  }
  // Its name in 2020.
  const ctrler = existsSync(path.join(root, 'shardmaster')) ? 'shardmaster' : 'shardctrler';
  const own = packageFile('go/shims');
  for (const shim of readdirSync(own, { recursive: true, encoding: 'utf8' }).toSorted()) {
    if (!shim.endsWith('.go')) continue;
    const folder = shim.split(path.sep)[0]!;
    const isJoined = JOINED.includes(folder);
    if (isJoined && raft !== 'raft') continue;
    const isTheirs = isJoined || REPLACED.includes(folder);
    const place = path.join(root, ...(isTheirs ? [] : ['faultlab']), shim);
    const text = readFileSync(path.join(own, shim), 'utf8')
      .replaceAll('"6.5840/raft1"', `"6.5840/${raft}"`)
      .replaceAll('"6.5840/shardctrler"', `"6.5840/${ctrler}"`)
      .replaceAll('"6.5840/', `"${name}/`);
    files.set(place, text);
  }
  return files;
}

/** A file that imports its module's packages by their names, instead of by where they are. */
function withNames(text: string, source: string, module: LabModule): string {
  const { root, name, modFolder } = module;
  return text.replace(
    /^(import |[\t ]+)([\w.]+ )?"([\w./]+)"/gm,
    (all, before: string, alias: string | undefined, given: string) => {
      const isRelative = given.startsWith('.');
      if (!isRelative && modFolder !== undefined) return all;
      const from = isRelative ? path.posix.dirname(source) : '';
      const folder = path.posix.join(from, given);
      return existsSync(path.join(root, folder))
        ? `${before}${alias ?? ''}"${name}/${folder}"`
        : all;
    },
  );
}

/** Packages of Go's library that ours stand in for in a solution, and what ours lack or have. */
const STAND_INS: Readonly<Record<string, { readonly ours: string; readonly suits: RegExp }>> = {
  sync: { ours: 'locks', suits: /^/ },
  'net/rpc': { ours: 'rpc', suits: /^/ },
  'net/http': { ours: 'http', suits: /^(?!.*\bhttp\.(?!Serve\b))/s },
};

/**
 * The beginning of a loop, up to its brace; one that may belong to a value is left alone. Without
 * a space before it, it has to end a line in which no bracket is open.
 */
const LOOP = new RegExp(
  String.raw`^(\s*(?:\w+:\s*)?for(?: (?:(?!\bfunc\b|["'\x60]).)*?)??` +
    String.raw`(?<!\][\w.*]*|struct|interface)(?: \{|(?<!\s|[({][^)}\n]*)\{(?=[\t ]*$)))`,
  'gm',
);

/** A jump, which may lead back; one in a line with texts or a comment is left alone. */
const JUMP = /^([^"'`/\n]*)\b(goto \w+)/gm;

/**
 * A file with our packages where they do, in which loops say that they go on; its lines stay where
 * they are.
 */
function withOurs(text: string, module: string): string {
  const counted = text
    .replace(LOOP, '$1 faultlab.Loop();')
    .replace(JUMP, '$1{ faultlab.Loop(); $2 }');
  // There are no files that hold the time zones.
  const zones = text.includes('time.LoadLocation(') ? '; import _ "time/tzdata"' : '';
  const host = `; import faultlab "${module}/faultlab/host"${zones}`;
  // What looks like a loop may stand in a comment, so that nothing else uses the package.
  const imported =
    counted === text && zones === ''
      ? text
      : `${counted.replace(/^\uFEFF?package \w+/m, `$&${host}`)}\nvar _ = faultlab.Loop\n`;
  return imported.replace(
    /^(import |\t| +)(\w+ )?"([\w/]+)"/gm,
    (all, before: string, alias: string | undefined, name: string) => {
      const standIn = STAND_INS[name];
      if (standIn === undefined || !standIn.suits.test(text)) return all;
      const known = alias ?? `${path.posix.basename(name)} `;
      return `${before}${known}"${module}/faultlab/${standIn.ours}"`;
    },
  );
}

/** Identity of the user's sources, whatever they are built with. */
export function hashOf(module: LabModule): string {
  const hash = createHash('sha256');
  const { root, modFolder = root } = module;
  for (const file of ['go.mod', 'go.sum', ...sourcesOf(module)]) {
    const place = path.join(file.endsWith('.go') ? root : modFolder, file);
    if (existsSync(place)) hash.update(`${file}\0`).update(readFileSync(place)).update('\0');
  }
  return hash.digest('hex').slice(0, 12);
}

async function build(module: LabModule, lab: Lab, { files, tests, folder }: Recipe): Promise<void> {
  // Another process may build the same: each has a folder of its own until it is done.
  const work = `${folder}-${randomUUID()}`;
  mkdirSync(work, { recursive: true });
  try {
    const wanted = new Map<string, Set<string>>();
    let complaint = await compile(module, lab, files, work);
    while (complaint !== undefined && wantMore(wanted, complaint, tests)) {
      const all = new Map([...files, ...borrowed(module, wanted, tests)]);
      complaint = await compile(module, lab, all, work);
    }
    if (complaint !== undefined) {
      const isMissing = complaint.includes('GOPROXY=off');
      const hint = isMissing ? '\nNothing is downloaded here; get it by: go mod download' : '';
      throw new UserCodeError(`${module.root} does not compile:\n${complaint}${hint}`);
    }
    for (const file of readdirSync(work)) {
      if (file !== 'main.wasm') rmSync(path.join(work, file));
    }
    if (!existsSync(folder)) renameSync(work, folder);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/**
 * Note, by the files of the tests, the names that the compiler misses and that they declare.
 * @returns whether any of them is new
 */
function wantMore(
  wanted: Map<string, Set<string>>,
  complaint: string,
  tests: Recipe['tests'],
): boolean {
  let isMore = false;
  const missing = complaint.matchAll(/^(.+\.go):\d+:\d+: undefined: (?:(\w+)\.)?(\w+)/gm);
  for (const [, user = '', from, name = ''] of missing) {
    const folder = path.posix.dirname(user.replaceAll('\\', '/'));
    for (const [file, text] of tests) {
      const isThere =
        from === undefined ? path.posix.dirname(file) === folder : packageOf(text) === from;
      const names = wanted.get(file) ?? new Set<string>();
      if (!isThere || names.has(name) || withOnly(new Set([name]), text) === undefined) continue;
      wanted.set(file, names.add(name));
      isMore = true;
    }
  }
  return isMore;
}

/**
 * Solutions use constants and helpers that stand in the files of the tests, and the skeleton of
 * 2026 does so itself. These are taken from there, and nothing else is.
 */
function borrowed(
  module: LabModule,
  wanted: ReadonlyMap<string, ReadonlySet<string>>,
  tests: Recipe['tests'],
): [string, string][] {
  return [...wanted].map(([file, names]) => [
    path.join(module.root, file.replace(/\.go$/, '_borrowed.go')),
    withOurs(withNames(withOnly(names, tests.get(file)!)!, file, module), module.name),
  ]);
}

/**
 * Make main.wasm in a folder.
 * @returns what the compiler has said if it has made none
 */
async function compile(
  { root, name, modFolder }: LabModule,
  lab: Lab,
  files: Recipe['files'],
  work: string,
): Promise<string | undefined> {
  const replace = [...files].map(([place, text], i): [string, string] => {
    if (text === undefined) return [place, ''];
    const copy = path.join(work, `${i}.go`);
    writeFileSync(copy, text);
    return [place, copy];
  });
  // The compiler may complete go.mod, so it is given a copy.
  const modFile = path.join(work, 'go.mod');
  for (const file of ['go.mod', 'go.sum']) {
    const place = path.join(modFolder ?? root, file);
    if (existsSync(place)) writeFileSync(path.join(work, file), readFileSync(place));
  }
  if (modFolder === undefined) {
    writeFileSync(modFile, `module ${name}\n\ngo 1.13\n`);
    replace.push([path.join(root, 'go.mod'), modFile]);
  }
  const overlay = path.join(work, 'overlay.json');
  writeFileSync(overlay, JSON.stringify({ Replace: Object.fromEntries(replace) }));
  const out = path.join(work, 'main.wasm');
  const isVendored = existsSync(path.join(modFolder ?? root, 'vendor', 'modules.txt'));
  const mode = `-mod=${isVendored ? 'vendor' : 'mod'}`;
  const options = ['-overlay', overlay, '-modfile', modFile, mode, '-trimpath', '-ldflags=-s -w'];
  try {
    await runGo(['build', ...options, '-o', out, `${name}/faultlab/${lab}`], root);
    return undefined;
  } catch (error) {
    const { stderr = '', message } = error as { stderr?: string; message: string };
    // The compiler names the copies that it was given, from where it runs if that is shorter.
    const named = replace.reduce(
      (all, [place, copy]) =>
        copy === '' ? all : all.replaceAll(copy, path.relative(root, place)),
      stderr.trim().replace(/(?<=^|\t)\.[^:\n]*\.go(?=:\d)/gm, (file) => {
        const whole = path.resolve(root, file);
        return whole.startsWith(work) ? whole : file;
      }),
    );
    const told = named.replaceAll(`${work}${path.sep}`, '').replaceAll('\t', '    ');
    return told === '' ? message : told;
  }
}
