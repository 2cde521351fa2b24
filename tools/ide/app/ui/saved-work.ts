/**
 * Keeps the student's work in the browser's local storage, which is written synchronously, so that
 * closing a tab loses nothing.
 *
 * Later versions of the page must read this format. Every key starts with `faultlab.course.`:
 * - `format` is `1`.
 * - `file.PATH` is the text of a file. A skeleton that was never edited has no key.
 * - `history` is a {@link HISTORY} in JSON.
 * - `progress` is a {@link Progress} in JSON. It is only a cache.
 * - `history.2`, `progress.2` and so on take over if the key before them has an invalid value,
 *   which stays as it is.
 * - `running` describes the test that is running, and `output` has its last lines in JSON; see
 *   `unfinished-run.ts`.
 * - `notation` may be left from an earlier version, and is ignored.
 *
 * A write that fails changes nothing. Only the student deletes versions to make room.
 */
import * as z from 'zod/mini';
import { EXERCISE, type Files } from '../../page-data.ts';
import type { UnitReport } from '../reports.ts';

const PREFIX = 'faultlab.course.';
const FILE = 'file.';
const FORMAT = 1;

/** The number of versions in the history. */
export const MAX_VERSIONS = 60;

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

const UNIT_REPORT = z.object({
  parts: z.record(z.string(), z.object({ state: z.string() })),
  tests: z.optional(z.record(z.string(), z.unknown())),
  passed: z.optional(z.record(z.string(), z.string())),
  score: z.optional(z.object({ parts: z.array(z.object({})), caps: z.array(z.object({})) })),
  notes: z.optional(z.array(z.string())),
});

/** A stored {@link Progress}. Earlier versions of the page wrote fewer fields. */
const PROGRESS = z.partial(
  z.looseObject({
    labs: z.record(
      z.string(),
      z.custom<Progress['labs'][string]>((report) => UNIT_REPORT.safeParse(report).success),
    ),
    layout: z.record(z.string(), z.number()),
    onReference: z.array(z.number()),
    place: z.string(),
  }),
);

interface StoredResult extends UnitReport, Partial<Record<'inputs' | 'release', number>> {
  /** True if the tests had not ended. */
  readonly isPartial?: boolean;
}

export interface Progress {
  /** The result of each unit's last test, by the unit's ID. See `UnitResult` for the hashes. */
  readonly labs: Readonly<Record<string, StoredResult>>;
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
    try {
      for (const key of Object.keys(this.storage()).toSorted()) {
        const path = pathOf(key);
        if (path !== undefined) this.seen.set(path, this.read(FILE + path)!);
      }
    } catch {
      // `flush` has reported it.
    }
    return Object.fromEntries(this.seen);
  }

  /** Follows a change that another tab has made. */
  onStorage(key: string | null): void {
    const path = pathOf(key ?? '');
    if (path === undefined || this.unsaved.has(path)) return;
    const text = this.read(FILE + path);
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
    return this.write(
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
    // Version 0.7.0 called the first exercise lab 0.
    const { 0: exercise, ...others } = stored.labs ?? {};
    const labs = { ...(exercise && { [EXERCISE]: exercise }), ...others };
    return { ...stored, labs, layout, onReference, place };
  }

  saveProgress(change: Partial<Progress>): void {
    const stored = this.progress();
    this.write(
      this.readValid('progress', PROGRESS).key,
      JSON.stringify({ ...stored, ...change, labs: { ...stored.labs, ...change.labs } }),
    );
  }

  /**
   * Returns the first of the keys `name`, `name.2` and so on that is unused or valid, with its
   * value. An invalid value is thus never overwritten, and can still be recovered.
   */
  private readValid<T>(name: string, schema: z.ZodMiniType<T>): { key: string; value?: T } {
    for (let number = 1; ; number++) {
      const key = number === 1 ? name : `${name}.${number}`;
      const text = this.read(key);
      if (text === undefined) return { key };
      try {
        return { key, value: schema.parse(JSON.parse(text)) };
      } catch {
        // The value is invalid, so the next key takes over.
      }
    }
  }

  private flush(): void {
    const isWritable = this.write('format', String(FORMAT));
    for (const [path, text] of this.unsaved) {
      if (!this.write(FILE + path, text)) continue;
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

function pathOf(key: string): string | undefined {
  return key.startsWith(PREFIX + FILE) ? key.slice((PREFIX + FILE).length) : undefined;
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
