import pc from 'picocolors';
import { toJson } from '../../framework/report/json.ts';

/** Prints a line of results to stdout. Progress and warnings go to stderr instead. */
export function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

export function printJson(value: unknown): void {
  process.stdout.write(`${toJson(value)}\n`);
}

export function warn(text: string): void {
  process.stderr.write(`${pc.yellow(text)}\n`);
}

const printedNotes = new Set<string>();

/** Prints each note to stderr only once, even if it applies to several scenarios. */
export function printNotes(code: string, remarks: readonly string[]): void {
  for (const remark of remarks) {
    const line = `${code}: ${remark}\n`;
    if (!printedNotes.has(line)) process.stderr.write(line);
    printedNotes.add(line);
  }
}

/** Lets another command in the same process print the same notes. */
export function forgetNotes(): void {
  printedNotes.clear();
}
