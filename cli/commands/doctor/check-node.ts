/** The newest release of Node.js that Faultlab is tested on. */
const NEWEST_MAJOR = 26;

/** The members of `process` that are checked. */
export interface NodeRuntime {
  readonly versions: { readonly node: string };
  readonly _tickCallback?: unknown;
}

/** Returns a sentence for each reason why Faultlab may not work on a Node.js runtime. */
export function nodeProblems(runtime: NodeRuntime = process): string[] {
  const { node } = runtime.versions;
  const supported = `Use Node.js ${NEWEST_MAJOR}.`;
  const problems: string[] = [];
  if (Number.parseInt(node, 10) > NEWEST_MAJOR) {
    problems.push(`Faultlab has not been tested on Node.js ${node}. ${supported}`);
  }
  if (typeof runtime._tickCallback !== 'function') {
    problems.push(
      `Node.js ${node} has no process._tickCallback, which Faultlab needs to run Node.js ` +
        `programs and packages. ${supported}`,
    );
  }
  return problems;
}
