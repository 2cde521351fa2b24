import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import { FileError } from '../../../../framework/common/file-error.ts';
import { parseJson, validate } from '../../../../framework/definitions/files/json-file.ts';
import { UserCodeError } from '../../../../framework/common/user-code-error.ts';
import type { LabModule } from '../../build/node-module.ts';

/** The name of the optional configuration file next to a solution's labs or its go.mod. */
export const CONFIG_FILE = 'faultlab.json';

/**
 * The names of the Raft struct's fields, as the user has given them in faultlab.json. A given name
 * is used instead of a guess. `false` means that Faultlab must not read that part of Raft's state.
 */
export interface FieldNames {
  readonly term?: string | undefined;
  readonly role?: string | undefined;
  readonly log?: string | undefined;
  readonly commitIndex?: string | undefined;
  readonly lastApplied?: string | false | undefined;
  readonly votedFor?: string | false | undefined;
  readonly snapshotIndex?: string | false | undefined;
  readonly snapshotTerm?: string | false | undefined;
  readonly lock?: string | undefined;
}

/** The validated content of {@link CONFIG_FILE}. */
export interface GoConfig {
  /** The file's path. Undefined if the solution has no such file. */
  readonly file: string | undefined;
  /** `false` turns off all checks that read Raft's fields. */
  readonly raftFields: FieldNames | false;
  /** With `--schedule switches`, the longest time that a goroutine stalls, in ms. Default: none. */
  readonly maxStallMs?: number | undefined;
}

/**
 * The largest `maxStallMs` that a user may configure. A goroutine's stall must stay well below the
 * 10 s after which a blocked call counts as a deadlock.
 */
const MAX_STALL_MS = 3000;

const stallError = ({ input }: { readonly input?: unknown }): string =>
  expected(`an integer from 1 to ${MAX_STALL_MS}`, input);

const required = z.string({ error: ({ input }) => expected('a field name', input) }).optional();

const optional = z
  .union([z.string(), z.literal(false)], {
    error: ({ input }) => expected('a field name or false', input),
  })
  .optional();

const fieldsSchema = objectWith(
  {
    term: required,
    role: required,
    log: required,
    commitIndex: required,
    lastApplied: optional,
    votedFor: optional,
    snapshotIndex: optional,
    snapshotTerm: optional,
    lock: required,
  },
  'an object or false',
);

const fileSchema = objectWith(
  {
    raftFields: z.preprocess((value) => (value === false ? {} : value), fieldsSchema).optional(),
    maxStallMs: z.int({ error: stallError }).min(1).max(MAX_STALL_MS).optional(),
  },
  'an object',
);

/**
 * Reads the configuration of a solution. Returns the defaults if it has no configuration file.
 * @throws UserCodeError if the file cannot be read or is invalid
 */
export function readConfig({ root, modFolder }: Pick<LabModule, 'root' | 'modFolder'>): GoConfig {
  const folders = new Set([root, modFolder ?? root]);
  const files = [...folders].map((folder) => path.join(folder, CONFIG_FILE)).filter(existsSync);
  const [file, second] = files;
  if (file === undefined) return { file, raftFields: {} };
  if (second !== undefined) {
    throw new UserCodeError(`found both ${file} and ${second}. Keep only one of them.`);
  }
  try {
    const text = readFileSync(file, 'utf8').replace(/^\uFEFF/, '');
    const content = parseJson(text, file);
    const { raftFields = {}, maxStallMs } = validate(fileSchema, content, file, text);
    const isOff = (content as { raftFields?: unknown }).raftFields === false;
    return { file, raftFields: isOff ? false : raftFields, maxStallMs };
  } catch (error) {
    const { message } = error as Error;
    const text = error instanceof FileError ? message : `${file}: cannot be read: ${message}`;
    throw new UserCodeError(text, { cause: error });
  }
}

function objectWith<S extends z.ZodRawShape>(
  shape: S,
  what: string,
): z.ZodObject<S, z.core.$strict> {
  return z.strictObject(shape, {
    error: (issue) =>
      issue.code === 'unrecognized_keys'
        ? `unknown key "${issue.keys[0]}". The keys are ${Object.keys(shape).join(', ')}`
        : expected(what, issue.input),
  });
}

function expected(what: string, value: unknown): string {
  return `expected ${what}, got ${JSON.stringify(value)}`;
}
