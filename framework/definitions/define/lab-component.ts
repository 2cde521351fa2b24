/**
 * The layers of a lab that a student writes together, such as a server and its clerk. A component
 * earns points as a whole, and `--reference` replaces it as a whole.
 */
export interface LabComponent {
  /** The name that `--reference` takes. It is also the prefix of the scenarios that test it. */
  readonly name: string;
  readonly layers: readonly string[];
  /** The layers that a solution may leave out without losing points. Default: none. */
  readonly optional?: readonly string[];
  /** Faultlab's other exports that create the reference implementation of one of the layers. */
  readonly builders: readonly string[];
  /** The parts of earlier labs that all tests of the component need. Default: none. */
  readonly buildsOn?: readonly string[];
  /** The parts that add snapshots, and the parameter with which a run takes none. */
  readonly snapshots?: {
    readonly parts: readonly string[];
    readonly off: { readonly param: string; readonly value: number };
  };
}

/** Returns the components of all labs, in course order. */
export function componentsOf(
  packs: readonly { readonly components?: readonly LabComponent[] }[],
): LabComponent[] {
  return packs.flatMap(({ components = [] }) => components);
}

/** Returns the layers of the components that have these names. */
export function layersOfComponents(
  components: readonly LabComponent[],
  names: readonly string[] = [],
): string[] {
  return components.filter(({ name }) => names.includes(name)).flatMap(({ layers }) => layers);
}
