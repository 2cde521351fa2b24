/**
 * Keeps a command from replacing a file that it reads. The command declares the existing files that
 * its options name as outputs, and the code that reads a file reports it here.
 */
import { statSync } from 'node:fs';
import { existingEntry } from './node-destination.ts';
import { UsageError } from './usage-error.ts';

/** A file that an option names as an output. */
export interface Output {
  /** The option as the user has written it, such as `--csv`. */
  readonly option: string;
  readonly file: string;
}

/** The outputs that existed when the command started, by their real paths. */
const outputs = new Map<string, Output>();
const readOutputs = new Set<Output>();

/** Sets the outputs of the command that is about to start. */
export function declareOutputs(declared: readonly Output[]): void {
  outputs.clear();
  readOutputs.clear();
  for (const output of declared) {
    const path = existingEntry(output.file);
    if (path !== undefined) outputs.set(path, output);
  }
}

/** Returns true if a file is a declared output. */
export function isOutput(file: string): boolean {
  return outputAt(file) !== undefined;
}

/** Returns the declared outputs that existed when the command started, by their real paths. */
export function existingOutputs(): ReadonlyMap<string, Output> {
  return outputs;
}

/** Records that the command reads these files, which need not exist. It never throws. */
export function recordReads(files: readonly string[]): void {
  for (const file of files) {
    const output = outputAt(file);
    if (output !== undefined) readOutputs.add(output);
  }
}

/**
 * Records that the command is about to read these files.
 * @throws UsageError if any file that was recorded so far is an output
 */
export function checkReads(files: readonly string[] = []): void {
  recordReads(files);
  for (const output of readOutputs) throw refusal(output);
}

/** @throws UsageError if a file is an output that the command has read */
export function rejectIfRead(file: string): void {
  const output = outputAt(file);
  if (output !== undefined && readOutputs.has(output)) throw refusal(output);
}

function refusal({ option, file }: Output): UsageError {
  return new UsageError(`${option}: ${file} is an input of this command; choose another name`);
}

function outputAt(file: string): Output | undefined {
  const path = outputs.size === 0 ? undefined : existingEntry(file);
  if (path === undefined) return undefined;
  return outputs.get(path) ?? [...outputs].find(([other]) => areHardLinks(path, other))?.[1];
}

/** Returns true if two paths are names of one file, so that writing one changes the other. */
export function areHardLinks(path: string, other: string): boolean {
  const [a, b] = [path, other].map((one) => statSync(one, { bigint: true, throwIfNoEntry: false }));
  return a !== undefined && a.nlink > 1 && a.ino === b?.ino && a.dev === b.dev;
}
