import type { Files } from '../../mapreduce/index.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import { outputsAreWrittenOnce } from './checks.ts';
import { fingerprintOf } from './recorded-files.ts';

type Run = Pick<Tester<unknown, unknown>, 'expect' | 'record' | 'world'>;

/** Matches the output file names that the lab handout requires, such as `mr-out-3`. */
const STANDARD_NAME = /^mr-out-\d+$/;

/** The maximum number of file names that a failure message lists. */
const MAX_NAMES = 4;

/**
 * Observes the output of workers that write to the shared disk directly, as solutions in Go do.
 *
 * It reads the output the way the course's tests do: it takes all files whose names match a
 * pattern, sorts their lines and drops empty ones. A solution may therefore number its files from
 * 1, write them in place, or create no file for an empty partition.
 */
export class DirectOutputs {
  private readonly t: Run;
  private readonly node: string;
  private readonly pattern: RegExp;
  private readonly ignoresTemporaryFiles: boolean;
  /** The lines of each file when a reader first saw it. */
  private readonly firstReads = new Map<string, readonly string[]>();
  /** The first process that exited, the event of that exit, and the output at that moment. */
  firstExit:
    | { readonly node: string; readonly event: number; readonly lines: readonly string[] }
    | undefined;

  /**
   * @param node the ID of any node that uses the shared disk
   * @param ignoresTemporaryFiles if true, and at least one file is named `mr-out-<number>`, then
   *   only files with such names are read. This ignores leftovers such as `mr-out-3.tmp` from a
   *   worker that was killed.
   */
  constructor(t: Run, node: string, pattern: RegExp, ignoresTemporaryFiles: boolean) {
    this.t = t;
    this.node = node;
    this.pattern = pattern;
    this.ignoresTemporaryFiles = ignoresTemporaryFiles;
  }

  /** Returns the sorted lines of all output files. Each ends with a line break. */
  lines(): string[] {
    const { files } = this.t.world.disk(this.node);
    return this.fileNames()
      .flatMap((name) => sortedLines(String(files.get(name)!.content)))
      .toSorted();
  }

  /**
   * Returns a sentence for a failure message. It lists the files that were read as the job's
   * output, and the files that were ignored although their names contain "out".
   */
  describeFiles(): string {
    const used = this.fileNames();
    const ignored = this.allNames().filter((name) => name.includes('out') && !used.includes(name));
    const read = used.length === 0 ? 'There is no output file' : `Output files: ${list(used)}`;
    const rest = `. Not read, because the names do not match ${this.pattern}: ${list(ignored)}`;
    return ignored.length === 0 ? read : read + rest;
  }

  /** Returns a file that is not read as output, and consists of lines that the output lacks. */
  strandedFile(expected: readonly string[]): string | undefined {
    const missing = new Set(expected);
    for (const line of this.lines()) missing.delete(line);
    const { files } = this.t.world.disk(this.node);
    return this.allNames().findLast((name) => {
      const lines = sortedLines(String(files.get(name)!.content));
      return lines.length > 0 && lines.every((line) => missing.has(line));
    });
  }

  /** Records the output at the moment when the first process exits. */
  recordExit(node: string): void {
    this.firstExit ??= { node, event: this.t.world.events, lines: this.lines() };
  }

  /**
   * Describes how the job's output has changed since the first process exited. Returns undefined if
   * it is unchanged, or if no process has exited.
   */
  describeChangeAfterExit(): string | undefined {
    const { firstExit } = this;
    const lines = this.lines();
    if (firstExit === undefined || firstExit.lines.join('') === lines.join('')) return undefined;
    return (
      `${firstExit.node} exited before the output was final: the output had ` +
      `${firstExit.lines.length} lines at that moment, and ${lines.length} at the end of the ` +
      'run'
    );
  }

  /**
   * Reads an output file, and checks that it has the same lines as at every earlier read. The
   * worker's write cannot be observed directly, so the history records it as happening when the
   * file is first read.
   */
  async read(client: { readonly id: string }, files: Files, name: string): Promise<void> {
    const { t, firstReads } = this;
    const content = await files.read(name);
    const lines = content === undefined ? undefined : sortedLines(content);
    const value = lines === undefined ? null : fingerprintOf(lines.join(''));
    const before = firstReads.get(name);
    const isSame = before === undefined || before.join('') === lines?.join('');
    const laterState = lines ? `had different content (${lines.length} lines)` : 'was gone';
    t.expect(outputsAreWrittenOnce.name, isSame, () => ({
      kind: 'a reader saw an incomplete output file',
      subject: { file: name },
      message:
        `a reader saw ${name} with ${before!.length} lines, and later the file ` +
        `${laterState}. Write each output to a temporary file, and call os.Rename when it is ` +
        'complete',
    }));
    const record = (input: object, output: object): Promise<object> =>
      t.record(client, input, () => Promise.resolve(output));
    if (before === undefined && lines !== undefined) {
      firstReads.set(name, lines);
      await record({ op: 'write', key: name, value }, { ok: true });
    }
    await record({ op: 'read', key: name }, { value });
  }

  private fileNames(): string[] {
    const names = this.allNames().filter((name) => this.pattern.test(name));
    const standard = names.filter((name) => STANDARD_NAME.test(name));
    return this.ignoresTemporaryFiles && standard.length > 0 ? standard : names;
  }

  private allNames(): string[] {
    return [...this.t.world.disk(this.node).files.keys()].toSorted();
  }
}

function sortedLines(text: string): string[] {
  return text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => `${line}\n`)
    .toSorted();
}

function list(names: readonly string[]): string {
  if (names.length <= MAX_NAMES) return names.join(', ');
  const first = names.slice(0, MAX_NAMES - 1).join(', ');
  return `${first}, ..., ${names.at(-1)} (${names.length} files)`;
}
