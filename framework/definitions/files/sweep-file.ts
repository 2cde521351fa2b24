import { z } from 'zod';
import { readAs, runtimeSchema, type JsonFormat } from './json-file.ts';
import type { ProbeBound } from '../define/check.ts';
import { isSeedRange } from '../define/seed-range.ts';
import type { CodeRuntime } from '../define/code-runtime.ts';
import type { OtherTests } from './other-tests.ts';

/** The version of sweep files that this Faultlab reads and writes. */
export const SWEEP_FORMAT = 1;

/** Places a sweep in a comparison, which `sweep --vary` runs as one sweep per row. */
export interface ComparisonRow {
  /** A hash of the comparison's scenarios, fixed options and variables. */
  readonly comparison: string;
  /** The scenarios and the fixed options, as in `kvraft --crash random`. */
  readonly title: string;
  /** The number of this row from 1, and the number of all rows. */
  readonly number: number;
  readonly of: number;
  readonly values: readonly (readonly [name: string, value: string])[];
  /** The keys of the numbers that `--measure` has chosen. Default: the usual measurements. */
  readonly measures?: readonly string[] | undefined;
}

/** The first line of a sweep file. One result per line follows, and the summary comes last. */
export interface SweepHeader {
  readonly format: typeof SWEEP_FORMAT;
  readonly kind: 'sweep';
  /** The version of Faultlab, and a fingerprint of its build. */
  readonly faultlab: string;
  readonly build?: string | undefined;
  readonly scenario: string;
  /** The scenario as the user named it: a scenario name, an official test or a path. */
  readonly target: string;
  /** Hash of the code under test. Undefined for the reference implementation. */
  readonly code?: string | undefined;
  /** The Go toolchain version and environment variables. Set only for code in Go. */
  readonly runtime?: CodeRuntime | undefined;
  /** Describes the code that was not taken from the checkout that `--impl` names, if any. */
  readonly notes?: readonly string[] | undefined;
  /** The command-line arguments of the sweep, other than the scenario and the seeds. */
  readonly options: readonly string[];
  /** Hash of the resolved options. It differs if, for example, the `--faults` file has changed. */
  readonly settings: string;
  /** The seeds of this shard of the sweep, such as `4f2c/1..50`. */
  readonly seeds: string;
  /** The seeds of all shards of the sweep together. */
  readonly whole: string;
  /** Set if the sweep is a row of a comparison. */
  readonly row?: ComparisonRow | undefined;
  /** The shard that this file holds, such as `2/8`. */
  readonly shard?: string | undefined;
  readonly probes: readonly ProbeBound[];
  /** Minimum medians of activity counters; see {@link Scenario.atLeast}. */
  readonly atLeast: Readonly<Record<string, number>>;
  /** The tests that run between the seeds. Set only in a sweep of a whole lab or system. */
  readonly otherTests?: OtherTests | undefined;
}

const seedRange = z.string().refine(isSeedRange, 'expected FROM..TO or PREFIX/FROM..TO');

const header = z.strictObject({
  format: z.literal(SWEEP_FORMAT),
  kind: z.literal('sweep'),
  faultlab: z.string(),
  build: z.string().optional(),
  scenario: z.string(),
  target: z.string(),
  code: z.string().optional(),
  runtime: runtimeSchema.optional(),
  notes: z.array(z.string()).optional(),
  options: z.array(z.string()),
  settings: z.string(),
  seeds: seedRange,
  whole: seedRange,
  row: z
    .strictObject({
      comparison: z.hex(),
      title: z.string(),
      number: z.int(),
      of: z.int(),
      values: z.array(z.tuple([z.string(), z.string()])).min(1),
      measures: z.array(z.string()).optional(),
    })
    .optional(),
  shard: z
    .string()
    .regex(/^\d+\/\d+$/)
    .optional(),
  probes: z.array(z.strictObject({ name: z.string(), within: z.number() })),
  atLeast: z.record(z.string(), z.number()),
  otherTests: z
    .strictObject({
      planned: z.array(z.string()),
      skipped: z.array(z.strictObject({ test: z.string(), reason: z.string() })),
      code: z.string().optional(),
      parts: z.array(z.strictObject({ name: z.string(), tests: z.array(z.string()) })).optional(),
    })
    .optional(),
});

const sweepFormat: JsonFormat<SweepHeader> = {
  kind: 'sweep',
  format: SWEEP_FORMAT,
  shape: `a first line {"format": ${SWEEP_FORMAT}, "kind": "sweep", ...}`,
  schema: header,
};

/** @throws FileError that names the file, the field and the expected form */
export function parseSweepHeader(line: string, file: string): SweepHeader {
  const read = readAs(sweepFormat, line, file);
  // Sweeps before 0.3.0 store `--bug` under its first name.
  return { ...read, options: read.options.map((word) => (word === '--specimen' ? '--bug' : word)) };
}
