/** Compiles a bundle's code, and lets a replay substitute an instrumented version of it. */

/** Evaluates JavaScript in the global scope, and returns its value. */
export type RunScript = (source: string) => unknown;

/** The code of a bundle, and what is needed to find its source files. */
export interface BundleText {
  readonly code: string;
  readonly map: string;
  /** The folder that the source map's paths are relative to. */
  readonly folder: string;
  /** The only sources whose code a replay records. Default: all but those of packages. */
  readonly recordedFiles?: readonly string[] | undefined;
}

/** Code with the same line numbers as its original, which needs one more variable. */
export interface RewrittenCode {
  readonly code: string;
  readonly variable: string;
  readonly value: unknown;
}

/** Returns undefined to keep the original code. */
export type BundleRewriter = (bundle: BundleText) => RewrittenCode | undefined;

let rewriter: BundleRewriter | undefined;

/** Sets the rewriter for all bundles that this thread evaluates from now on. */
export function setBundleRewriter(next: BundleRewriter | undefined): void {
  rewriter = next;
}

/** Calls `evaluate` with a rewriter, unless a replay has already set its own. */
export function withBundleRewriter<T>(own: BundleRewriter | undefined, evaluate: () => T): T {
  const before = rewriter;
  rewriter ??= own;
  try {
    return evaluate();
  } finally {
    rewriter = before;
  }
}

export type Body = (...args: unknown[]) => unknown;

/**
 * Compiles a function whose body has the line numbers of its bundle.
 * @param head the keyword and the parameters, such as `async function (module)`
 */
export type ToFunction = (head: string, body: string) => Body;

/**
 * Returns a function that returns the compiled form of a bundle, rewritten if a rewriter is set.
 * Each function is rewritten by itself and last, so that the rewriter sees its real scopes.
 * @param compile turns the bundle into one or more functions
 */
export function bundleBody<Compiled>(
  bundle: BundleText,
  run: RunScript,
  compile: (toFunction: ToFunction) => Compiled,
): () => Compiled {
  // The body starts on the script's first line, so that its lines are those of the source map.
  const sourceOf = (head: string, body: string): string => `(${head} {${body}\n})`;
  const plain: ToFunction = (head, body) => run(sourceOf(head, body)) as Body;
  const original = compile(plain);
  const rewritten = new WeakMap<BundleRewriter, Compiled>();
  const rewrite = (using: BundleRewriter): Compiled =>
    compile((head, body) => {
      const result = using({ ...bundle, code: body });
      if (result === undefined) return plain(head, body);
      const bind = run(`(${result.variable}) => ${sourceOf(head, result.code)}`) as Body;
      return bind(result.value) as Body;
    });
  return () => {
    if (rewriter === undefined) return original;
    if (!rewritten.has(rewriter)) rewritten.set(rewriter, rewrite(rewriter));
    return rewritten.get(rewriter)!;
  };
}
