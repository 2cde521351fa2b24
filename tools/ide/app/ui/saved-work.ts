/**
 * Keeps the student's work in the browser's local storage, which is written synchronously, so that
 * closing a tab loses nothing.
 *
 * Later versions of the page must read this format. Every key starts with `faultlab.course.`:
 * - `format` is `1`.
 * - `file.PATH` is the text of a file. A skeleton that was never edited has no key.
 * - `history` is a {@link HISTORY} in JSON.
 * - `progress` is a {@link Progress} in JSON. Until version 0.23.0, its field `labs` had the last
 *   result of each unit.
 * - `result.UNIT.INPUTS` is a {@link SavedResult} in JSON. An invalid one is ignored.
 * - `history.2`, `progress.2` and so on take over if the key before them has an invalid value,
 *   which stays as it is.
 * - `running` describes the test that is running, and `output` has its last lines in JSON; see
 *   `unfinished-run.ts`.
 * - `notation` may be left from an earlier version, and is ignored.
 *
 * Results give way to code and settings, because a test restores them. Only the student deletes
 * versions to make room. A write that fails changes nothing.
 */
import * as z from 'zod/mini';
import { EXERCISE, type Files } from '../../page-data.ts';
import type { Verdicts } from '../verdicts.ts';

const PREFIX = 'faultlab.course.';
const FILE = 'file.';
const RESULT = 'result.';
const FORMAT = 1;

/** The number of versions in the history. */
export const MAX_VERSIONS = 60;

/** The number of versions of a unit's code whose results are kept. */
export const MAX_RESULTS = 8;

/** The student's files at one time. */
export interface Version {
  /** The time in ms since 1970. */
  readonly time: number;
  /** Says why the version was kept, or what its test found. */
  readonly label: string;
  readonly files: Files;
}

/** The versions, newest first. A file is an index into `texts`, which has each text once. */
const HISTORY = z
  .object({
    texts: z.array(z.string()),
    versions: z.array(
      z.object({ time: z.number(), label: z.string(), files: z.record(z.string(), z.number()) }),
    ),
  })
  .check(
    z.refine(({ texts, versions }) =>
      versions.every(({ files }) => Object.values(files).every((i) => i in texts)),
    ),
  );

const VERDICTS = z.object({
  parts: z.record(z.string(), z.object({ state: z.string() })),
  tests: z.optional(z.record(z.string(), z.object({ kind: z.string() }))),
  passed: z.optional(z.record(z.string(), z.string())),
  score: z.optional(z.object({ parts: z.array(z.object({})), caps: z.array(z.object({})) })),
  notes: z.optional(z.array(z.string())),
});

/** Checks verdicts without removing the fields that {@link VERDICTS} does not list. */
const WHOLE_VERDICTS = z.custom<Verdicts>((report) => VERDICTS.safeParse(report).success);

const SAVED_RESULT = z.object({
  unit: z.string(),
  inputs: z.number(),
  release: z.number(),
  time: z.number(),
  report: WHOLE_VERDICTS,
});

/** A stored {@link Progress}. Earlier versions of the page wrote fewer fields. */
const PROGRESS = z.partial(
  z.looseObject({
    labs: z.record(z.string(), WHOLE_VERDICTS),
    layout: z.record(z.string(), z.number()),
    onReference: z.array(z.number()),
    place: z.string(),
  }),
);

/** The results of all tests of one version of a unit's code. */
export interface SavedResult {
  /** The unit's ID. */
  readonly unit: string;
  /** The `hashOfInputs` of the code. Undefined if version 0.23.0 or earlier has stored it. */
  readonly inputs: number | undefined;
  /** The `hashOfRelease` of the test. Undefined if `inputs` is. */
  readonly release: number | undefined;
  /** The time at which the code was last tested, in ms since 1970. */
  readonly time: number;
  readonly report: Verdicts;
}

export interface Progress {
  /** The sizes that the student has given the panes. */
  readonly layout: Readonly<Record<string, number>>;
  /** The labs that run on the reference implementation of the earlier labs. */
  readonly onReference: readonly number[];
  /** The address of the part that was open last. */
  readonly place: string;
}

export interface WorkListener {
  /** Called when another tab has changed or removed a file. */
  changed(path: string, text: string | undefined): void;
  /** Called when another tab has stored a result. */
  tested(result: SavedResult): void;
  /** Called when another tab has changed a setting. */
  configured(progress: Progress): void;
  /** Called with a sentence if the work cannot be saved, and with undefined once it can again. */
  problem(text: string | undefined): void;
}

export class SavedWork {
  private readonly storage: () => Storage;
  private readonly listener: WorkListener;
  /** The stored text of each file, as this tab has last seen it. */
  private readonly seen = new Map<string, string>();
  /** The edits that could not be stored yet. Undefined removes a file. */
  private readonly unsaved = new Map<string, string | undefined>();

  /** @param storage returns the storage, or throws if it is blocked */
  constructor(storage: () => Storage, listener: WorkListener) {
    this.storage = storage;
    this.listener = listener;
  }

  /** Returns the stored files, and reports it if there will be no way to save. */
  open(): Files {
    this.flush();
    for (const key of this.keys(FILE)) this.seen.set(key.slice(FILE.length), this.read(key)!);
    return Object.fromEntries(this.seen);
  }

  /** Follows a change that another tab has made. */
  onStorage(fullKey: string | null): void {
    const key = fullKey?.startsWith(PREFIX) === true ? fullKey.slice(PREFIX.length) : '';
    if (key.startsWith('progress')) this.listener.configured(this.progress());
    const result = key.startsWith(RESULT) ? this.readJson(key, SAVED_RESULT) : undefined;
    if (result !== undefined) this.listener.tested(result);
    const path = key.slice(FILE.length);
    if (!key.startsWith(FILE) || this.unsaved.has(path)) return;
    const text = this.read(key);
    if (text === this.seen.get(path)) return;
    this.see(path, text);
    this.listener.changed(path, text);
  }

  /**
   * Saves or removes a file.
   * @returns the text that this replaces, if another tab has written it and this tab never saw it
   */
  saveFile(path: string, text: string | undefined): string | undefined {
    const stored = this.read(FILE + path);
    const isForeign = stored !== this.seen.get(path) && stored !== text;
    this.see(path, stored);
    this.unsaved.set(path, text);
    this.flush();
    return isForeign ? stored : undefined;
  }

  history(): Version[] {
    const { texts = [], versions = [] } = this.readValid('history', HISTORY).value ?? {};
    return versions.map(({ time, label, files }) => ({
      time,
      label,
      files: Object.fromEntries(Object.entries(files).map(([path, i]) => [path, texts[i]!])),
    }));
  }

  /**
   * Adds a version to the history. It replaces the newest one if that has the same files.
   * @returns false if it could not be stored
   */
  addVersion(version: Version): boolean {
    const all = this.history();
    const isSame = JSON.stringify(all[0]?.files) === JSON.stringify(version.files);
    const versions = [version, ...all.slice(Number(isSame))];
    return this.writeOverResults(
      this.readValid('history', HISTORY).key,
      packed(versions.slice(0, MAX_VERSIONS)),
    );
  }

  /** Deletes all but the newest `count` versions, and saves the edits that had no room. */
  shortenHistory(count: number): void {
    this.write(this.readValid('history', HISTORY).key, packed(this.history().slice(0, count)));
    this.flush();
  }

  progress(): Progress {
    const stored = this.readValid('progress', PROGRESS).value ?? {};
    const { layout = {}, onReference = [], place = '' } = stored;
    return { layout, onReference, place };
  }

  saveProgress(change: Partial<Progress>): void {
    const { key, value } = this.readValid('progress', PROGRESS);
    this.writeOverResults(key, JSON.stringify({ ...value, ...change }));
  }

  /** Returns the stored results of all units, newest first. */
  results(): SavedResult[] {
    const { labs = {} } = this.readValid('progress', PROGRESS).value ?? {};
    // Version 0.7.0 called the first exercise lab 0.
    const { 0: exercise, ...others } = labs;
    const earlier = Object.entries({ ...(exercise && { [EXERCISE]: exercise }), ...others }).map(
      ([unit, report]) => ({ unit, inputs: undefined, release: undefined, time: 0, report }),
    );
    return [...this.resultEntries().flatMap(({ result }) => result ?? []), ...earlier];
  }

  result(unit: string, inputs: number | undefined): SavedResult | undefined {
    return this.readJson(`${RESULT}${unit}.${inputs}`, SAVED_RESULT);
  }

  /** Stores a result if there is room, and deletes the unit's results beyond the newest ones. */
  saveResult(result: SavedResult): void {
    const prefix = `${RESULT}${result.unit}.`;
    const key = `${prefix}${result.inputs}`;
    const isNew = this.read(key) === undefined;
    if (!this.writeOverResults(key, JSON.stringify(result)) || !isNew) return;
    const others = this.resultEntries(prefix).filter((entry) => entry.key !== key);
    for (const entry of others.slice(MAX_RESULTS - 1)) this.write(entry.key, undefined);
  }

  /** Returns the results whose keys have a prefix, newest first. Invalid ones come last. */
  private resultEntries(prefix = RESULT): { key: string; result: SavedResult | undefined }[] {
    return this.keys(prefix)
      .map((key) => ({ key, result: this.readJson(key, SAVED_RESULT) }))
      .toSorted((a, b) => (b.result?.time ?? 0) - (a.result?.time ?? 0));
  }

  /**
   * Sets or removes a key, and deletes as many results as that needs. Those of earlier releases go
   * first, and the newest one of each unit last.
   */
  private writeOverResults(key: string, value: string | undefined): boolean {
    if (this.write(key, value)) return true;
    const progress = this.readValid('progress', PROGRESS);
    const { labs, ...settings } = progress.value ?? {};
    const results = Map.groupBy(this.resultEntries(), ({ result }) => result?.unit)
      .values()
      .flatMap((entries) => entries.map((entry, age) => ({ key: entry.key, age })))
      .toArray()
      .toSorted((a, b) => a.age - b.age)
      .toReversed();
    const deletions: { key: string; rest?: string }[] = [
      ...(labs ? [{ key: progress.key, rest: JSON.stringify(settings) }] : []),
      ...results,
    ];
    const deleted = new Map<string, string | undefined>();
    for (const deletion of deletions.filter((one) => one.key !== key)) {
      deleted.set(deletion.key, this.read(deletion.key));
      this.write(deletion.key, deletion.rest);
      if (this.write(key, value)) return true;
    }
    for (const [name, text] of deleted) this.write(name, text);
    return false;
  }

  /**
   * Returns the first of the keys `name`, `name.2` and so on that is unused or valid, with its
   * value. An invalid value is thus never overwritten, and can still be recovered.
   */
  private readValid<T>(name: string, schema: z.ZodMiniType<T>): { key: string; value?: T } {
    for (let number = 1; ; number++) {
      const key = number === 1 ? name : `${name}.${number}`;
      if (this.read(key) === undefined) return { key };
      const value = this.readJson(key, schema);
      if (value !== undefined) return { key, value };
    }
  }

  /** Returns undefined if the key is unused, or if its value is invalid. */
  private readJson<T>(key: string, schema: z.ZodMiniType<T>): T | undefined {
    try {
      return schema.parse(JSON.parse(this.read(key) ?? ''));
    } catch {
      return undefined;
    }
  }

  /** Returns the keys that start with `start`, in order and without their common prefix. */
  private keys(start: string): string[] {
    try {
      const keys = Object.keys(this.storage()).filter((key) => key.startsWith(PREFIX + start));
      return keys.map((key) => key.slice(PREFIX.length)).toSorted();
    } catch {
      return [];
    }
  }

  private flush(): void {
    const isWritable = this.write('format', String(FORMAT));
    for (const [path, text] of this.unsaved) {
      if (!this.writeOverResults(FILE + path, text)) continue;
      this.see(path, text);
      this.unsaved.delete(path);
    }
    const cause = this.isNewer()
      ? 'a newer version of this page has stored it. Reload the page'
      : "this browser's storage is full or blocked";
    const isSaved = isWritable && this.unsaved.size === 0;
    this.listener.problem(isSaved ? undefined : `Your work is not being saved, because ${cause}.`);
  }

  private see(path: string, text: string | undefined): void {
    if (text === undefined) this.seen.delete(path);
    else this.seen.set(path, text);
  }

  private isNewer(): boolean {
    return Number(this.read('format')) > FORMAT;
  }

  /** Returns the value of a key without its prefix. */
  read(key: string): string | undefined {
    try {
      return this.storage().getItem(PREFIX + key) ?? undefined;
    } catch {
      return undefined;
    }
  }

  /** Sets or removes a key. Returns false if that is not possible. */
  write(key: string, value: string | undefined): boolean {
    if (this.isNewer()) return false;
    try {
      if (value === undefined) this.storage().removeItem(PREFIX + key);
      else this.storage().setItem(PREFIX + key, value);
      return true;
    } catch {
      return false;
    }
  }
}

function packed(versions: readonly Version[]): string {
  const texts = [...new Set(versions.flatMap(({ files }) => Object.values(files)))];
  const indexesOf = (files: Files): Record<string, number> =>
    Object.fromEntries(Object.entries(files).map(([path, text]) => [path, texts.indexOf(text)]));
  const stored: z.infer<typeof HISTORY> = {
    texts,
    versions: versions.map((one) => ({ ...one, files: indexesOf(one.files) })),
  };
  return JSON.stringify(stored);
}
