/** Holds what one node has published and saved, and names its parts. */
import { isComposite, isHousekeeping } from '../../harness/decoded.ts';
import { isEqual, pathText, type Difference } from './differences.ts';

type Path = Difference['path'];

export interface File {
  /** Undefined if the trace has only the file's size. */
  readonly text: string | undefined;
  readonly value: unknown;
}

/** A published field, or a part of a file. */
export interface StateEntry {
  readonly path: Path;
  readonly value: unknown;
  readonly isOnDisk: boolean;
  readonly name: string;
}

/** The state of one node, or of a disk that several nodes share. */
export class NodeState {
  isDown = false;
  /** The published fields. A crash leaves them, only for the line of the restart itself. */
  readonly fields: Map<string, unknown> = new Map();
  /** The fields that the running incarnation has published. */
  readonly current: Set<string> = new Set();
  readonly files: Map<string, File> = new Map();
  /** The names of the files whose content a fault has changed. */
  readonly damagedFiles: Set<string> = new Set();
  /** For each field of the files, the names of the files that have ever had it. */
  readonly owners: Map<string | number | undefined, Set<string>> = new Map();

  /** Returns the published fields and the saved ones. A field that is both appears once. */
  entries(): StateEntry[] {
    const published = [...this.current].map((name) => ({
      ...{ name, path: [name], value: this.fields.get(name), isOnDisk: false },
    }));
    const partsOf = (path: Path, value: unknown): StateEntry[] =>
      isRecord(value) &&
      this.hasShortName([...path, Object.keys(value)[0]!]) &&
      isWrapper(path, value)
        ? Object.entries(value).flatMap(([key, part]) => partsOf([...path, key], part))
        : [{ name: this.nameOf(path), path, value, isOnDisk: true }];
    const saved = [...this.files]
      .filter(([file]) => !this.damagedFiles.has(file))
      .flatMap(([file, { value }]) => partsOf([file], value))
      .filter(({ path }) => !isHousekeeping('save', path))
      .filter(({ path, value }) => {
        const name = String(path.at(-1));
        return !this.current.has(name) || !isEqual(value, this.fields.get(name));
      });
    return [...published, ...saved];
  }

  /** Returns true if a list in a file other than `name` has an element equal to this record. */
  hasEntryElsewhere(name: string, entry: unknown): boolean {
    const has = (value: unknown): boolean =>
      Array.isArray(value)
        ? value.some((item) => isEqual(item, entry))
        : isComposite(value) && Object.values(value).some(has);
    return (
      isRecord(entry) && [...this.files].some(([own, file]) => own !== name && has(file.value))
    );
  }

  /** Names a part of a file. The file is left out if no other one has such a field. */
  nameOf(path: Path): string {
    return pathText(this.hasShortName(path) ? path.slice(1) : path);
  }

  private hasShortName([, field]: Path): boolean {
    return this.owners.get(field)?.size === 1 && /^\D/.test(String(field));
  }
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return isComposite(value) && !Array.isArray(value);
}

/** Returns true for a file, and for a field of a file that holds lists or objects itself. */
function isWrapper(path: Path, value: object): boolean {
  return path.length === 1 || (path.length === 2 && Object.values(value).some(isComposite));
}

/** Returns the field, list or file of a path, without digits, so `log-1` equals `log-2`. */
export function placeOf(path: Path): string {
  return pathText(path).replace(/\[.*|\d+/g, '');
}
