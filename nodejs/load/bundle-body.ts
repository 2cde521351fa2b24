/** Compiles a bundle's code, and lets a replay substitute an instrumented version of it. */

/** Evaluates JavaScript in the global scope, and returns its value. */
export type RunScript = (source: string) => unknown;

/** The code of a bundle, and what is needed to find its source files. */
export interface BundleText {
  readonly code: string;
  readonly map: string;
  /** The folder that the source map's paths are relative to. */
  readonly folder: string;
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

/**
 * Returns a function that returns the compiled form of a bundle, rewritten if a rewriter is set.
 * @param compile turns code into functions, and uses `run` to evaluate their source
 */
export function bundleBody<Body>(
  bundle: BundleText,
  run: RunScript,
  compile: (code: string, run: RunScript) => Body,
): () => Body {
  const original = compile(bundle.code, run);
  const rewritten = new WeakMap<BundleRewriter, Body>();
  const rewrite = (using: BundleRewriter): Body => {
    const result = using(bundle);
    if (result === undefined) return original;
    return compile(result.code, (source) => {
      const bind = run(`(${result.variable}) => ${source}`) as (value: unknown) => unknown;
      return bind(result.value);
    });
  };
  return () => {
    if (rewriter === undefined) return original;
    if (!rewritten.has(rewriter)) rewritten.set(rewriter, rewrite(rewriter));
    return rewritten.get(rewriter)!;
  };
}
