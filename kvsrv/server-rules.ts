import type { GetReply, PutArgs, PutErr, Version } from './contract.ts';

/** The value and version that the server stores for a key. */
export interface Entry {
  readonly value: string;
  readonly version: Version;
}

/** The server's protocol decisions, as pure functions. */
export interface ServerRules {
  /** Returns `OK` if the put may write, and otherwise the error to reply with. */
  judgePut(entry: Entry | undefined, args: PutArgs): PutErr;
  /** Returns the new entry after a successful put. */
  written(entry: Entry | undefined, args: PutArgs): Entry;
  answerGet(entry: Entry | undefined): GetReply;
}

export const serverRules: ServerRules = {
  judgePut(entry, { version }) {
    if (entry === undefined) return version === 0 ? 'OK' : 'ErrNoKey';
    return version === entry.version ? 'OK' : 'ErrVersion';
  },

  // The version counts the writes to a key and never repeats, so a delayed put cannot match again.
  written: (entry, { value }) => ({ value, version: (entry?.version ?? 0) + 1 }),

  answerGet: (entry) =>
    entry === undefined
      ? { value: '', version: 0, err: 'ErrNoKey' }
      : { value: entry.value, version: entry.version, err: 'OK' },
};
