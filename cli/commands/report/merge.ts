import { existsSync } from 'node:fs';
import { FileError } from '../../../framework/common/file-error.ts';
import {
  parseSeedRange,
  rangeText,
  seedCount,
} from '../../../framework/definitions/define/seed-range.ts';
import type { SweepHeader } from '../../../framework/definitions/files/sweep-file.ts';
import {
  sweepName,
  sweepPath,
  StoredSweep,
} from '../../../framework/report/store/node-sweep-file.ts';
import { differencesOfParts } from '../../running/same-sweep.ts';
import { drifted, type SweepSummary } from '../../../framework/harness/sweep/summary.ts';
import type { Reporter } from '../../reporters/reporter.ts';
import { SweepProgress } from '../../reporters/sweep-progress.ts';
import { sum } from '../../../framework/common/sum.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import { printNotes } from '../../terminal/output.ts';
import { writeFile } from '../../../framework/common/node-write-file.ts';

/**
 * Groups shards by scenario and by row of a comparison, and sorts them by seed.
 * @throws FileError if shards belong to different sweeps, overlap or are missing
 */
export function partsByScenario(sweeps: readonly StoredSweep[]): StoredSweep[][] {
  const groups = Map.groupBy(sweeps, ({ header }) => sweepName(header));
  return [...groups.values()].map((parts) => {
    const sorted = preferShards(parts).toSorted((a, b) => a.range.first - b.range.first);
    requireSameSweep(sorted);
    requireAllSeeds(sorted, sweeps);
    return sorted;
  });
}

/** Leaves out a scenario's unsharded sweeps if it has shards, which do not overwrite them. */
function preferShards(parts: readonly StoredSweep[]): readonly StoredSweep[] {
  const shards = parts.filter(({ header }) => header.shard !== undefined);
  if (shards.length === 0) return parts;
  const others = parts.filter((part) => !shards.includes(part));
  printNotes(
    'Note',
    others.map(({ path }) => `${path} is ignored, because it is not a shard.`),
  );
  return shards;
}

function requireSameSweep([first, ...others]: readonly StoredSweep[]): void {
  for (const other of others) {
    const found = differencesOfParts(other.header, first!.header);
    if (found.length === 0) continue;
    const why = found
      .map((text) => text.replace(', but now ', `, but in ${first!.path} `))
      .join('; ');
    throw new FileError(other.path, `belongs to a different sweep: ${why}`);
  }
}

function requireAllSeeds(parts: readonly StoredSweep[], all: readonly StoredSweep[]): void {
  const whole = parseSeedRange(parts[0]!.header.whole);
  const missing: string[] = [];
  let next = whole.first;
  for (const [i, part] of parts.entries()) {
    const { first, last } = part.range;
    if (first < next) {
      const before = parts[i - 1];
      const where =
        before === undefined ? "before the start of the sweep's range" : `also in ${before.path}`;
      throw new FileError(part.path, `seeds ${first}..${Math.min(last, next - 1)} are ${where}`);
    }
    if (first > next) missing.push(rangeText({ ...whole, first: next, last: first - 1 }));
    next = last + 1;
  }
  if (next <= whole.last) missing.push(rangeText({ ...whole, first: next }));
  if (missing.length === 0) return;
  const { header } = parts[0]!;
  const shards = missingShards(parts);
  const hasStopped = (shard: string): boolean =>
    all.some((one) => endsShard(one, { ...header, shard }));
  if (shards.length > 0 && shards.every(hasStopped)) return;
  const names = shards.length === 0 ? '' : ` (shards ${shards.join(', ')})`;
  throw new FileError(header.scenario, `seeds ${missing.join(', ')} are missing${names}`);
}

function missingShards(parts: readonly StoredSweep[]): string[] {
  const shards = parts.flatMap(({ header }) => header.shard ?? []);
  const count = Number(shards[0]?.split('/')[1] ?? 0);
  return Array.from({ length: count }, (_, i) => `${i + 1}/${count}`).filter(
    (shard) => !shards.includes(shard),
  );
}

/** Returns true if `--bail` has stopped a shard in this sweep, which explains a missing one. */
function endsShard({ path, header }: StoredSweep, missing: SweepHeader): boolean {
  const fields = ['shard', 'whole', 'build'] as const;
  if (fields.some((field) => header[field] !== missing[field])) return false;
  // The summary follows the results, which each StoredSweep reads only once.
  const copy = StoredSweep.open(path);
  for (const _ of copy.results());
  return (copy.summary?.endsShard ?? copy.summary?.isBailed) === true;
}

/**
 * Atomically writes the shards of a sweep as one file under `folder`.
 * @throws FileError if a shard was interrupted or the file already exists
 */
export function mergeSweep(
  parts: readonly StoredSweep[],
  folder: string,
  reporter: Reporter,
  onWritten?: (path: string) => void,
): { readonly path: string; readonly summary: SweepSummary } {
  const [{ header: first }] = parts as readonly [StoredSweep];
  const { shard: _shard, ...rest } = first;
  const header: SweepHeader = { ...rest, seeds: first.whole };
  const path = sweepPath(sweepName(header), undefined, folder);
  if (existsSync(path))
    throw new FileError(path, 'already exists; choose another folder for --out');
  const progress = new SweepProgress(header, reporter);
  const line = (value: object): string => `${JSON.stringify(value)}\n`;
  let summary!: SweepSummary;
  function* content(): Generator<string | Uint8Array> {
    yield line(header);
    const programs: Programs = new Map();
    let nextSeed = parseSeedRange(header.whole).first;
    for (const part of parts) {
      if (part.range.first !== nextSeed) yield line({ nextSeed: part.range.first });
      nextSeed = part.range.first + addShard(part, progress, programs);
      yield* part.resultBytes();
    }
    summary = summaryOf(parts, progress);
    yield line({ summary });
  }
  writeFile(path, content(), { isNew: true });
  onWritten?.(path);
  progress.end(summary, new Map());
  return { path, summary };
}

/** The hash of each Node.js program that a sweep has loaded, and a shard that has that hash. */
type Programs = Map<string, { readonly hash: string; readonly path: string }>;

/** Programs are loaded during the runs, so the header of a sweep does not cover them. */
function requireSamePrograms({ path }: StoredSweep, result: RunResult, known: Programs): void {
  for (const [name, hash] of Object.entries(result.programs ?? {})) {
    const first = known.get(name);
    if (first === undefined) known.set(name, { hash, path });
    else if (first.hash !== hash) {
      const why = `seed ${result.seed} ran another version of ${name} than ${first.path} did`;
      throw new FileError(path, `${why}; run all shards with the same code`);
    }
  }
}

/** Reports the results of a shard, and returns their number. Only `--bail` may leave some out. */
function addShard(part: StoredSweep, progress: SweepProgress, programs: Programs): number {
  const before = progress.done;
  progress.addOpening(part.opening()?.otherRuns);
  for (const result of part.results()) {
    requireSamePrograms(part, result, programs);
    progress.add(result);
  }
  const done = progress.done - before;
  const seeds = seedCount(part.range);
  if (done === seeds || part.summary?.isBailed === true) return done;
  const what = `has only ${done} of its ${seeds} seeds`;
  throw new FileError(part.path, `${what}; finish that sweep with --resume, then merge`);
}

function summaryOf(parts: readonly StoredSweep[], progress: SweepProgress): SweepSummary {
  const wallMs = sum(parts, ({ summary }) => summary?.wallMs ?? 0);
  const isBailed =
    progress.done < seedCount(parseSeedRange(progress.header.whole)) ||
    parts.some(({ summary }) => summary?.isBailed);
  const whole = { ...progress.summary(false), wallMs, ...(isBailed && { isBailed }) };
  // Report only the first nondeterministic failure, as an unsharded sweep does.
  const drift = parts.find(({ summary }) => summary?.drift !== undefined)?.summary?.drift;
  return drift === undefined ? whole : drifted(whole, drift);
}
