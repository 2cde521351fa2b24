/** The reference implementation of a layer on which other labs run. */
export interface ReferenceLayer {
  readonly name: string;
  /** The export with which a user's code replaces the layer, if there is one. */
  readonly factory?: string | undefined;
  /** The lab whose rules and known bugs are about this layer. */
  readonly lab: number;
  /** The layer's TypeScript files and folders, from the root of a clone. Tests do not count. */
  readonly paths: readonly string[];
  /** The hash of those files as they were released, which `npm run refresh -- release` records. */
  readonly hash: string;
}
