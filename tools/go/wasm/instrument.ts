/**
 * Adds preemption points to Go source code. Go's scheduler cannot preempt a goroutine in
 * WebAssembly, so a busy loop would block the simulator forever. See shims/host/loop.go.
 */
import { beforeEachJump, withInsertions, type Insertion, type Loop } from '../build/loops.ts';
import { functionsIn, maskCommentsAndLiterals } from '../build/source-text.ts';

const PACKAGE_CLAUSE = /\bpackage\s+\w+/;

/**
 * Inserts a call of `Loop` at the start of each loop body and before each `goto`. No line break is
 * added, so line numbers in stack traces match the student's file.
 * @param hostPackage the import path of the package that defines `Loop`
 */
export function instrument(source: string, loops: readonly Loop[], hostPackage: string): string {
  const code = maskCommentsAndLiterals(source);
  const clause = PACKAGE_CLAUSE.exec(code);
  if (clause === null) return source;
  const calls = [
    ...loops.map(({ bodyStart }): Insertion => [bodyStart, ' faultlab.Loop();']),
    ...beforeEachJump(code, 'faultlab.Loop();'),
    ...(/\smr$/.test(clause[0]) ? workerHooks(source) : []),
  ];
  const imports = [
    calls.length > 0 ? `; import faultlab "${hostPackage}"` : '',
    // Embed the time zone database if it is needed, because the simulated machine has none.
    code.includes('time.LoadLocation(') ? '; import _ "time/tzdata"' : '',
  ];
  return withInsertions(source, [[clause.index + clause[0].length, imports.join('')], ...calls]);
}

/** Makes lab 1's function `Worker` record the line at which it returns. */
function workerHooks(source: string): Insertion[] {
  return functionsIn(source)
    .filter(({ name, isMethod }) => name === 'Worker' && !isMethod)
    .map(({ start }) => [start + 1, ' defer faultlab.WorkerReturns();']);
}
