/**
 * Adds preemption points to Go source code. Go's scheduler cannot preempt a goroutine in
 * WebAssembly, so a busy loop would block the simulator forever. See shims/host/loop.go.
 */
import { maskCommentsAndLiterals } from './source-text.ts';

/**
 * Matches a `for` statement up to the brace that opens its body. A brace that may belong to a
 * composite or function literal is not matched. A brace without a space before it is matched only
 * at the end of a line in which no bracket is open.
 */
const LOOP_HEADER = new RegExp(
  String.raw`^[\t ]*(?:\w+:\s*)?for(?: (?:(?!\bfunc\b).)*?)??` +
    String.raw`(?<!\][\w.*]*|struct|interface)(?: \{|(?<!\s|[({][^)}\n]*)\{(?=[\t ]*$))`,
  'gm',
);

/** Matches a `goto` statement, which may jump backwards. */
const GOTO = /\bgoto \w+/g;

const PACKAGE_CLAUSE = /\bpackage\s+\w+/;

type Insertion = readonly [offset: number, text: string];

/**
 * Inserts a call of `Loop` at the start of each loop body and before each `goto`. No line break is
 * added, so line numbers in stack traces match the student's file.
 * @param hostPackage the import path of the package that defines `Loop`
 */
export function instrument(source: string, hostPackage: string): string {
  const code = maskCommentsAndLiterals(source);
  const clause = PACKAGE_CLAUSE.exec(code);
  if (clause === null) return source;
  const calls = [
    ...[...code.matchAll(LOOP_HEADER)].map((loop): Insertion => [endOf(loop), ' faultlab.Loop();']),
    ...[...code.matchAll(GOTO)].flatMap((jump): Insertion[] => [
      [jump.index, '{ faultlab.Loop(); '],
      [endOf(jump), ' }'],
    ]),
  ];
  const imports = [
    calls.length > 0 ? `; import faultlab "${hostPackage}"` : '',
    // Embed the time zone database if it is needed, because the simulated machine has none.
    code.includes('time.LoadLocation(') ? '; import _ "time/tzdata"' : '',
  ];
  const insertions: Insertion[] = [[endOf(clause), imports.join('')], ...calls];
  return insertions
    .toSorted(([a], [b]) => b - a)
    .reduce((text, [offset, added]) => text.slice(0, offset) + added + text.slice(offset), source);
}

function endOf(match: RegExpExecArray): number {
  return match.index + match[0].length;
}
