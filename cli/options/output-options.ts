/** Declares the options that name an output file, and checks them before a command starts. */
import { closeSync, openSync, readSync } from 'node:fs';
import { extname } from 'node:path';
import { Option, type Command } from 'commander';
import { destinationOf } from '../../framework/common/node-destination.ts';
import {
  areHardLinks,
  checkReads,
  declareOutputs,
  existingOutputs,
  recordReads,
  type Output,
} from '../../framework/common/node-outputs.ts';
import { checkWritable } from '../../framework/common/node-write-file.ts';
import { UsageError } from '../../framework/common/usage-error.ts';
import { onInputs } from '../../framework/loader/user-code/node-inputs.ts';
import { parseReporters } from './reporters.ts';

/** An option whose value is a file that the command writes. */
export class OutputOption extends Option {}

const SOURCE_CODE = /\.([cm]?[jt]s|[jt]sx|go|py|rs|java|clj|[ch](pp)?|cc|sh)$/i;
const ARCHIVE = /\.(zip|tar|tgz|gz|rar|7z|xz|bz2|zst)$/i;

// The bundler reports the files of the user's code, also from a worker.
onInputs(recordReads);

/**
 * Checks the files that a command's options name as outputs.
 * @throws UsageError or FileError if one of them must not or cannot be written
 */
export function checkOutputOptions(command: Command): void {
  const options = command.options.filter((option) => option instanceof OutputOption);
  const named = options.flatMap((option) =>
    valuesOf(command, option).map((file) => ({ option: option.long!, file })),
  );
  const reports = parseReporters(command.opts()).files.map(({ format, file }) => ({
    option: `--reporter ${format}`,
    file,
  }));
  checkOutputs([...named, ...reports], namedInputs(command));
  for (const [path, output] of existingOutputs()) rejectLikeOperand(output, path, command.args);
}

/**
 * Checks and declares outputs.
 * @param inputs the files that the command is known to read. Others are checked when they are read
 * @throws UsageError or FileError if an output must not or cannot be written
 */
export function checkOutputs(outputs: readonly Output[], inputs: readonly string[]): void {
  declareOutputs(outputs);
  const files = new Map<string, Output>();
  for (const output of outputs) {
    const { option, file } = output;
    if (file === '') throw new UsageError(`${option}: the file name is empty`);
    if (file === '-')
      throw new UsageError(`${option} needs a file name; to print the file, name /dev/stdout`);
    checkWritable(file);
    const to = destinationOf(file);
    if (to.kind !== 'entry') continue;
    if ((to.stats?.size ?? 0) > 0) rejectValuable(output, to.path);
    const other = [...files].find(([path]) => path === to.path || areHardLinks(path, to.path))?.[1];
    if (other !== undefined)
      throw new UsageError(`${other.option} and ${option} both name ${file}; use different files`);
    files.set(to.path, output);
  }
  checkReads(inputs);
}

/** With `--csv class/*`, the shell makes the first submission the value of the option. */
function rejectValuable({ option, file }: Output, realPath: string): void {
  const matches = (extension: RegExp): boolean => extension.test(file) || extension.test(realPath);
  const what = matches(SOURCE_CODE) ? 'source code' : matches(ARCHIVE) ? 'an archive' : undefined;
  if (what === undefined) return;
  throw new UsageError(
    `${option}: ${file} looks like ${what}, and would be replaced; put the name of the output ` +
      `directly after ${option.split(' ')[0]}, or remove that file`,
  );
}

/** With `--html *.jsonl`, the value of the option has the same extension as the operands. */
function rejectLikeOperand(
  { option, file }: Output,
  realPath: string,
  operands: readonly string[],
): void {
  const extensions = [extname(file), extname(realPath)];
  const operand = operands.find((one) => extname(one) !== '' && extensions.includes(extname(one)));
  if (operand === undefined || isEmptyOrTrace(realPath)) return;
  throw new UsageError(
    `${option}: ${file} looks like an input, as ${operand} is, and would be replaced; put the ` +
      `name of the output directly after ${option.split(' ')[0]}, or remove that file`,
  );
}

/** A Perfetto trace is the only output that shares its extension with the command's input. */
function isEmptyOrTrace(file: string): boolean {
  const [start, opened] = [Buffer.alloc(1 << 16), openSync(file, 'r')];
  const size = readSync(opened, start);
  closeSync(opened);
  return size === 0 || start.includes('"traceEvents":');
}

/** Returns the values of the other arguments and options that take files. */
function namedInputs(command: Command): string[] {
  const takesFiles = command.registeredArguments.some((argument) => argument.name() === 'file');
  const operands = takesFiles ? command.args : [];
  const values = command.options
    .filter((option) => !(option instanceof OutputOption) && option.flags.includes('<file'))
    .flatMap((option) => valuesOf(command, option));
  return [...operands.map((word) => (word === '-' ? '/dev/stdin' : word)), ...values];
}

function valuesOf(command: Command, option: Option): string[] {
  const value = command.getOptionValue(option.attributeName()) as string | string[] | undefined;
  return [value ?? []].flat();
}
