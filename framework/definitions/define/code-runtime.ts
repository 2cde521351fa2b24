/**
 * The toolchain and the environment variables that code in another language runs with. Both can
 * change a run although the source code is the same, so plans and sweep headers record them.
 */
export interface CodeRuntime {
  /** The toolchain version, such as `go1.26.1`. */
  readonly version: string;
  /** The environment variables that were passed to the code. */
  readonly variables: Readonly<Record<string, string>>;
}

/** A setting that has different values in two runtimes. */
export interface RuntimeDifference {
  /** `toolchain` or `environment variable NAME`. */
  readonly name: string;
  readonly first: string;
  readonly second: string;
}

/**
 * Lists the differences between two runtimes. Returns none if either is undefined, because files
 * that older versions wrote do not record a runtime.
 */
export function runtimeDifferences(
  first: CodeRuntime | undefined,
  second: CodeRuntime | undefined,
): RuntimeDifference[] {
  if (first === undefined || second === undefined) return [];
  const names = Object.keys({ ...first.variables, ...second.variables }).toSorted();
  const show = ({ variables }: CodeRuntime, name: string): string =>
    Object.hasOwn(variables, name) ? JSON.stringify(variables[name]) : 'unset';
  return [
    { name: 'toolchain', first: first.version, second: second.version },
    ...names.map((name) => ({
      name: `environment variable ${name}`,
      first: show(first, name),
      second: show(second, name),
    })),
  ].filter((setting) => setting.first !== setting.second);
}

/**
 * Records whether one component of a lab, such as Raft, runs the user's code or Faultlab's
 * reference implementation.
 */
export interface LayerOrigin {
  /** The number of the lab, as in the current edition of the course. */
  readonly lab: number;
  /** The layer's name in messages, such as `Raft`. */
  readonly name: string;
  /** The layer's name in scenarios, such as `makeRaft`. */
  readonly layer: string;
  /** False if Faultlab's reference implementation runs in place of the user's code. */
  readonly isUsers: boolean;
}
