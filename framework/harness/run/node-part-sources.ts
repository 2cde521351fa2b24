/** Finds out from the sources whether a part that has an earlier version was edited. */
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { hashString } from '../../../sim/index.ts';
import type { Implementation } from '../define/implementation.ts';
import { packageFile } from '../files/node-package-file.ts';
import type { EditedParts, PartName, PartSource } from './earlier-parts.ts';

interface Part {
  readonly files: readonly string[];
  /** The declarations that make up the part. Default: the whole files. */
  readonly names?: readonly string[];
  /** True if the part cannot be told from the rest of its files, or a parameter selects it. */
  readonly isKept?: true;
}

const PARTS: Readonly<Record<PartName, Part>> = {
  'flow control': { files: ['raft/core/flow.ts'] },
  'group commit': { files: ['raft/storage/persister-storage.ts'], isKept: true },
  'limit of vote requests': {
    files: ['raft/core/rules.ts'],
    names: ['repeatsVoteRequest', 'MAX_VOTE_REQUESTS'],
  },
  'leader search': { files: ['kvsrv/replicated/leader-search.ts'] },
  'numbering of tasks': {
    files: ['mapreduce/coordinator.ts'],
    names: ['makeCoordinator', 'firstNumber'],
  },
  'announcement of commits': {
    files: ['systems/parts/service.ts'],
    names: ['announcingRaftRules'],
  },
  'retransmission of streams': { files: ['systems/parts/stream.ts'], isKept: true },
  'renewal of leases': { files: ['systems/parts/membership.ts'], isKept: true },
  'storage node': { files: ['systems/aurora/storage.ts'], isKept: true },
  'retry of joins': { files: ['systems/chain-replication/chain.ts'], names: ['joinRetryMs'] },
  'handling of late epochs': {
    files: ['systems/chardonnay/rules.ts'],
    names: ['acceptsLateEpoch'],
    isKept: true,
  },
  'transaction coordinator': { files: ['systems/dynamodb/coordinator.ts'], isKept: true },
  'handling of removed machines': {
    files: ['systems/farm/manager.ts', 'systems/farm/server.ts', 'systems/farm/client.ts'],
    isKept: true,
  },
  master: { files: ['systems/gfs/master.ts'], isKept: true },
  'limit of retry delays': { files: ['systems/paxos/consensus.ts'], names: ['cappedMs'] },
  'retransmission of proposals': {
    files: ['systems/paxos/consensus.ts'],
    names: ['abandonsRound', 'prepareRequest', 'promises'],
    isKept: true,
  },
  'routing of votes and ticks': {
    files: ['systems/spanner/rules.ts'],
    names: ['voteRecipients', 'deferredTick'],
  },
  'replacement of connections': { files: ['systems/zookeeper/server.ts'], names: ['replaces'] },
};

/**
 * The hashes of the reference's versions of these parts, to which `npm run refresh -- release`
 * adds. Earlier hashes stay, because a checkout of an earlier release is not an edit.
 */
export const REFERENCE_HASHES: string = `
7c0dbe07 460674fa 3312cb3d 4ae5fdb8 0e92e07b 8bc812d4 1ac9e710 c1cba995 7b5b38bb 4757d17d
2123a94b 0eea0769 c18a1bbd 9f51e5fc c3cb7431 9315c524 7b31c158 85ecdb39 3f0a00ec 5d8474e4
311530ef eaeff008 5e37a263 aa6987da
672a2193
cc1d39df
b6d44409
bf7a1c00
b3aecc62
bb9a1920
3ee143f5
a3a41b52
2a86aab3
a408f450
e3fd78d9
19ba50f4
239ec0b8
`;

/** Returns a part's code in a file without comments and spacing. Empty if the file lacks it. */
function codeOf({ names }: Part, file: string): string {
  if (!existsSync(file)) return '';
  const text = readFileSync(file, 'utf8').replaceAll(/\/\*[^]*?\*\/|\/\/.*|\r/g, '');
  // A declaration includes the lines that are indented further, and its closing bracket.
  const head = String.raw`^([ \t]*)(?:\w+ )*(?:${names?.join('|')})\b ?[(:=].*`;
  const declaration = String.raw`${head}(?:\n+\1[ \t)}\]].*)*`;
  const code =
    names === undefined ? text : (text.match(new RegExp(declaration, 'gm')) ?? []).join('');
  return code.replaceAll(/\s/g, '');
}

/** Returns the hash of a part's code in a file. */
function hashOfPart(part: Part, file: string): string {
  return (hashString(codeOf(part, file)) >>> 0).toString(16).padStart(8, '0');
}

/** Returns the hashes of a checkout's parts that {@link REFERENCE_HASHES} lacks. */
export function unknownPartHashes(root: string = packageFile('.')): string[] {
  return Object.values(PARTS)
    .flatMap((part) => part.files.map((file) => hashOfPart(part, resolve(root, file))))
    .filter((hash) => !REFERENCE_HASHES.includes(hash));
}

/** Returns true if `file` is a copy of `original`, possibly in a folder with another name. */
function isCopyOf(part: Part, original: string, file: string): boolean {
  if (basename(file) !== basename(original)) return false;
  if (part.names !== undefined) return codeOf(part, file) !== '';
  return basename(dirname(resolve(file))) === basename(dirname(original));
}

function readPart(part: Part, bundled: readonly string[] = []): PartSource {
  const sources = part.files.map((original) => {
    const copy = bundled.find((file) => isCopyOf(part, original, file));
    const path = copy ?? packageFile(original);
    // An installed package has no sources, and so no edits.
    const isEdited = existsSync(path) && !REFERENCE_HASHES.includes(hashOfPart(part, path));
    const isKept = part.isKept === true;
    return { file: copy ?? original, isEdited, isCopy: copy !== undefined, isKept };
  });
  return sources.find(({ isEdited }) => isEdited) ?? sources[0]!;
}

/** A source is read once, so that an edit during a command does not change its later runs. */
const found = new WeakMap<Implementation, Partial<Record<PartName, PartSource>>>();

/** Returns a part's source in the code under test, or else in the running Faultlab. */
export function findPart(name: PartName, implementation: Implementation): PartSource {
  if (!found.has(implementation)) found.set(implementation, {});
  return (found.get(implementation)![name] ??= readPart(PARTS[name], implementation.files?.()));
}

/**
 * Returns the parts that are edited in the running Faultlab.
 * @public because cli/build/pages.mjs imports it from the build
 */
export function editedParts(): EditedParts {
  const sources = Object.entries(PARTS).map(([name, part]) => [name, readPart(part)] as const);
  return Object.fromEntries(sources.filter(([, { isEdited }]) => isEdited));
}
