/** The oldest release of Node.js that Faultlab supports, and the newest that it is tested on. */
const OLDEST = [20, 19] as const;
const NEWEST_MAJOR = 26;

/** The members of `process` that are checked. */
export interface NodeRuntime {
  readonly versions: { readonly node: string };
  readonly _tickCallback?: unknown;
}

/** Returns a sentence for each reason why Faultlab may not work on a Node.js runtime. */
export function nodeProblems(runtime: NodeRuntime = process): string[] {
  const { node } = runtime.versions;
  const [major = 0, minor = 0] = node.split('.').map(Number);
  const supported = `Use Node.js 22.12 to ${NEWEST_MAJOR}, or ${OLDEST.join('.')}.`;
  const problems: string[] = [];
  if (major < OLDEST[0] || (major === OLDEST[0] && minor < OLDEST[1])) {
    problems.push(`Node.js ${node} is too old. ${supported}`);
  } else if (major === 21 || (major === 22 && minor < 12)) {
    problems.push(`Vite and Vitest cannot start on Node.js ${node}. ${supported}`);
  } else if (major > NEWEST_MAJOR) {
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
