/** Inserts calls to the hooks of runtime/hooks.go into Go source, without moving any line. */
import { closingBracket, functionsIn, maskCommentsAndLiterals } from '../source-text.ts';

/** A file belongs to the student's solution, the course's tester, or its linearizability model. */
export type SourceRole = 'solution' | 'tester' | 'model';

interface Insertion {
  readonly offset: number;
  readonly hook: string;
}

/** The name under which an instrumented file imports the runtime package. */
const RUNTIME = 'faultlabRuntime';

/** A statement that only takes a lock, for example `rf.mu.Lock()`. */
const LOCK_STATEMENT = /(?<=(?:^|[{;])[ \t]*)[\w.[\]]+\.R?Lock\(\)(?=[ \t\r]*(?:$|[;}]))/gm;

/**
 * Matches the names of debug logging helpers, such as `DPrintf` and `debugLog`. No scheduler hooks
 * are inserted into these functions, so that adding a log call does not change a run. Names such as
 * `appendLog` refer to Raft's log, and do not match.
 */
const LOGGING_FUNCTION = /print|debug|trace|dump|logg(er|ing)|^(d?log|info|warn|error)(f|ln)?$/i;

/** The forms of loop in which the tester's clients send requests as fast as they can. */
const CLIENT_LOOPS: readonly RegExp[] = [
  /^for atomic\.LoadInt32\(&\w+\) == 0/,
  /^for [^{]*\{\s*select \{\s*case <-(done|ch):/,
  /^for true \{\s*err := ts\.PutJson\(/,
];

/** The statement with which the tester names a network endpoint of a new server or clerk. */
const ENDPOINT_NAME = /^[ \t]*[\w.[\]]*names?\b[\w[\]]* :?= [Rr]andstring\(20\)/gim;

/** The start of the `Step` function of a Porcupine model. */
const MODEL_STEP = /\bStep:\s*func\b.*\{[ \t\r]*$/gm;

/** Inserts the scheduler hooks that a Go file of this role needs, and returns the new source. */
export function instrument(source: string, role: SourceRole): string {
  const code = maskCommentsAndLiterals(source);
  const candidates =
    role === 'model'
      ? modelSteps(code)
      : [
          ...waitingLoops(code, role),
          ...lockStatements(code, role),
          ...(role === 'tester' ? endpointNames(code) : []),
        ];
  const helpers = functionsIn(source).filter(({ name }) => LOGGING_FUNCTION.test(name));
  const insertions = candidates.filter(
    ({ offset }) => !helpers.some(({ start, end }) => start < offset && offset < end),
  );
  const clause = /\bpackage\s+\w+/.exec(code);
  if (insertions.length === 0 || clause === null) return source;
  let from = clause.index + clause[0].length;
  let result = `${source.slice(0, from)}; import ${RUNTIME} "runtime"`;
  for (const { offset, hook } of insertions.toSorted((a, b) => a.offset - b.offset)) {
    result += `${source.slice(from, offset)}${RUNTIME}.${hook}();`;
    from = offset;
  }
  return result + source.slice(from);
}

function modelSteps(code: string): Insertion[] {
  return [...code.matchAll(MODEL_STEP)].map(({ 0: text, index }) => ({
    offset: index + text.lastIndexOf('{') + 1,
    hook: 'FaultlabCheckerStep',
  }));
}

function endpointNames(code: string): Insertion[] {
  return [...code.matchAll(ENDPOINT_NAME)].map(({ index }) => ({
    offset: index,
    hook: 'FaultlabSettle',
  }));
}

/**
 * Finds the `Lock()` statements before which to insert a scheduler hook. In the solution, the hook
 * may preempt the goroutine. In the course's tester it only advances the clock, so that the
 * tester's own races cannot fail a correct solution.
 */
function lockStatements(code: string, role: SourceRole): Insertion[] {
  const hook = role === 'solution' ? 'FaultlabMaybePreempt' : 'FaultlabTick';
  // Skip a lock call in the header of a `for`, `if` or `switch`, where no statement can be added.
  const isInHeader = (offset: number): boolean =>
    /\b(for|if|switch)\b[^{\n]*$/.test(code.slice(code.lastIndexOf('\n', offset), offset));
  return [...code.matchAll(LOCK_STATEMENT)]
    .filter(({ index }) => !isInHeader(index))
    .map(({ index }) => ({ offset: index, hook }));
}

/**
 * Finds the loops that may wait for another goroutine. Range loops and counting loops are left
 * alone: they end by themselves, and debugging code uses them to print a log.
 */
function waitingLoops(code: string, role: SourceRole): Insertion[] {
  return [...code.matchAll(/\bfor\b/g)].flatMap(({ index }) => {
    const loop = loopHeader(code, index + 'for'.length);
    if (loop === undefined || /\b(range|func)\b/.test(loop.header)) return [];
    const [, condition = '', post = ''] = loop.header.split(';');
    const isCounting = /[<>]/.test(condition) && /\+\+|--|[-+]=/.test(post);
    if (isCounting) return [];
    const start = code.slice(index, loop.bodyStart + 80);
    const isClient = role === 'tester' && CLIENT_LOOPS.some((pattern) => pattern.test(start));
    return [{ offset: loop.bodyStart, hook: isClient ? 'FaultlabPace' : 'FaultlabSpin' }];
  });
}

/**
 * Matches text that ends with a slice, map, struct or interface type, so that a following brace
 * starts a literal. `loopHeader` shortens `[...]` to `[` before it applies this pattern.
 */
const COMPOSITE_TYPE = /((?:\bmap|[^\w[(])\[[\w.*[]+|\bstruct|\binterface)\s*$/;

/** Returns the header of the loop that starts at `from`, without any text inside brackets. */
function loopHeader(code: string, from: number): { header: string; bodyStart: number } | undefined {
  let header = '';
  for (let at = from; at < code.length; at++) {
    const character = code.charAt(at);
    // A brace after a slice or map type starts a composite literal, and not the loop's body.
    const isBody = character === '{' && !COMPOSITE_TYPE.test(header);
    if (isBody) return { header, bodyStart: at + 1 };
    if ('([{'.includes(character)) at = closingBracket(code, at);
    header += character;
  }
  return undefined;
}
