/** The sequential specification of a directory tree with small files. */
import { ILLEGAL, type Model } from '../../../porcupine-ts/index.ts';

/** A file system call. `rename` and `unlink` apply only to files, and `rename` replaces nothing. */
export interface DirectoryCall {
  readonly op: 'mkdir' | 'create' | 'unlink' | 'rename' | 'list' | 'read' | 'write';
  readonly path: string;
  /** The new path of a renamed file. */
  readonly to?: string | undefined;
  /** The new content of a written file. */
  readonly content?: string | undefined;
  /** If true, a write returns only when its content is durable, like a write followed by fsync. */
  readonly isSynced?: boolean | undefined;
}

/** The result of a call: a POSIX error name, a file's content, or a directory's sorted names. */
export interface DirectoryResult {
  readonly error?: string | undefined;
  readonly value?: string | undefined;
  /** The server that executed the call. The model ignores it. */
  readonly server?: string | undefined;
}

/**
 * An entry of the tree: null for a directory, or for a file the contents that a read may return,
 * oldest first. A file has several contents if a crash may have discarded its latest writes.
 */
type Entry = null | readonly string[];
type Tree = Readonly<Record<string, Entry>>;

/** A call in the history. `mayBeLost` is true for a write that a crash may have discarded. */
export type RecordedCall = DirectoryCall & { readonly mayBeLost?: boolean };

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/')) || '/';
}

/** Returns the error for a path whose parent is not a directory. */
function parentError(tree: Tree, path: string): string | undefined {
  if (path === '/') return undefined;
  const parent = parentOf(path);
  if (tree[parent] === null) return undefined;
  return parentError(tree, parent) ?? (parent in tree ? 'ENOTDIR' : 'ENOENT');
}

const ABSOLUTE_PATH = /^(\/[^/]+)+$/;

/**
 * Matches a path that contains `.`, `..`, `__proto__`, whitespace or a name of 256 or more
 * characters. A file system may either reject such a name with EINVAL or treat it like any other.
 */
const UNUSUAL_NAME = /\/(\.\.?|__proto__)(\/|$)|\s|[^/]{256}/;

function errorOf(tree: Tree, { op, path, to = path }: DirectoryCall): string | undefined {
  const isRootListing = op === 'list' && path === '/';
  if (!isRootListing && ![path, to].every((one) => ABSOLUTE_PATH.test(one))) return 'EINVAL';
  const error = parentError(tree, path) ?? parentError(tree, to);
  if (error !== undefined) return error;
  if (op === 'create' || op === 'mkdir') return path in tree ? 'EEXIST' : undefined;
  if (!(path in tree)) return 'ENOENT';
  if (op === 'list') return tree[path] === null ? undefined : 'ENOTDIR';
  if (tree[path] === null) return 'EISDIR';
  return op === 'rename' && to in tree ? 'EEXIST' : undefined;
}

/** Returns a tree with sorted keys, so that equal trees have equal JSON. */
function changed(tree: Tree, changes: Readonly<Record<string, Entry | undefined>>): Tree {
  const entries = Object.entries({ ...tree, ...changes }).filter(
    ([, entry]) => entry !== undefined,
  );
  return Object.fromEntries(entries.toSorted(([a], [b]) => (a < b ? -1 : 1))) as Tree;
}

export const directoryModel: Model<Tree, RecordedCall, DirectoryResult> = {
  name: 'directory tree',
  init: () => ({ '/': null }),
  step(tree, call, result) {
    const { op, path, to, content, mayBeLost } = call;
    const isUnusual = UNUSUAL_NAME.test(path) || UNUSUAL_NAME.test(to ?? '');
    if (isUnusual && result?.error === 'EINVAL') return tree;
    const error = errorOf(tree, call);
    if (result !== undefined && result.error !== error) return ILLEGAL;
    if (error !== undefined) return tree;
    if (op === 'mkdir' || op === 'create')
      return changed(tree, { [path]: op === 'mkdir' ? null : [''] });
    if (op === 'unlink') return changed(tree, { [path]: undefined });
    if (op === 'rename') return changed(tree, { [path]: undefined, [to!]: tree[path] });
    if (op === 'write')
      return changed(tree, { [path]: [...(mayBeLost === true ? tree[path]! : []), content!] });
    if (result === undefined) return tree;
    if (op === 'read') {
      // A read of an older content shows that the later writes were lost. Of equal contents, assume
      // the newest, which excludes the fewest later reads.
      const index = tree[path]!.lastIndexOf(result.value!);
      return index < 0 ? ILLEGAL : changed(tree, { [path]: tree[path]!.slice(0, index + 1) });
    }
    const children = Object.keys(tree).filter((one) => one !== '/' && parentOf(one) === path);
    return children.map((one) => one.split('/').at(-1)).join(' ') === result.value ? tree : ILLEGAL;
  },
  isReadOnly: ({ op }, { error }) => op === 'list' || error !== undefined,
  describeOperation({ op, path, to, content }, result) {
    const args = [path, to, content].filter((one) => one !== undefined).join(', ');
    const value = result?.value === undefined ? 'ok' : `"${result.value}"`;
    return `${op}(${args}) -> ${result === undefined ? '?' : (result.error ?? value)}`;
  },
};
