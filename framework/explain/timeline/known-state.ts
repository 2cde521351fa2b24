/** Holds what one node has published and saved, and names its parts. */
import { isComposite, isHousekeeping } from '../../common/decoded.ts';
import type { ViewedItem } from '../../definitions/recording/layer-call.ts';
import { canonicalJson } from '../../../sim/network/canonical-json.ts';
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
  /** The fields of the layer below whose changes may be shown. */
  readonly lowerFields: Map<string, unknown> = new Map();
  /**
   * The items of the running incarnation's view by their names, with every status that they had.
   */
  readonly items: Map<string, { item: ViewedItem; statuses: Set<string> }> = new Map();
  readonly files: Map<string, File> = new Map();
  /** The names of the files whose content a fault has changed. */
  readonly damagedFiles: Set<string> = new Set();
  /** For each field of the files, the names of the files that have ever had it. */
  readonly owners: Map<string | number | undefined, Set<string>> = new Map();
  /** The files that have each element of a list, and the elements of each file, as JSON. */
  private readonly holders = new Map<string, Set<string>>();
  private readonly indexed = new Map<string, string[]>();
  /** The files that have changed since they were last added to those two maps. */
  private readonly unindexed = new Set<string>();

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

  /** @param file undefined to delete the file */
  setFile(name: string, file: File | undefined): void {
    for (const key of this.indexed.get(name) ?? []) this.holders.get(key)!.delete(name);
    this.indexed.delete(name);
    this.unindexed.add(name);
    if (file === undefined) this.files.delete(name);
    else this.files.set(name, file);
  }

  /** Returns true if a list in a file other than `name` has an element equal to this record. */
  hasEntryElsewhere(name: string, entry: unknown): boolean {
    if (!isRecord(entry)) return false;
    for (const other of this.unindexed) if (other !== name) this.index(other);
    const holders = this.holders.get(canonicalJson(entry));
    return holders !== undefined && holders.size > Number(holders.has(name));
  }

  private index(name: string): void {
    const entriesIn = (value: unknown): unknown[] =>
      Array.isArray(value)
        ? value.filter(isRecord)
        : Object.values(isComposite(value) ? value : {}).flatMap(entriesIn);
    const keys = entriesIn(this.files.get(name)?.value).map((entry) => canonicalJson(entry));
    for (const key of keys) this.holders.set(key, (this.holders.get(key) ?? new Set()).add(name));
    this.indexed.set(name, keys);
    this.unindexed.delete(name);
  }

  /** Names a part of a file. The file is left out if no other one has such a field. */
  nameOf(path: Path): string {
    return pathText(this.hasShortName(path) ? path.slice(1) : path);
  }

  private hasShortName([, field]: Path): boolean {
    return this.owners.get(field)?.size === 1 && /^\D/.test(String(field));
  }
}

/** Returns the status that an item has after a step. */
export function statusOf({ after }: ViewedItem): string {
  return String(after).split(' ')[0]!;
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
