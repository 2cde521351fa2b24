/** Describes loaded code as plain data, which a worker can send. */
import type { LayerOrigin } from '../../definitions/define/code-runtime.ts';
import type { ModuleVariable } from '../../common/module-variable.ts';

/** The file from which a solution exports a layer. */
export interface LayerSource {
  readonly layer: string;
  readonly file: string;
  /** A hash of the file and of everything that it imports. */
  readonly hash: string;
  /** The names that this code uses from Faultlab's modules. */
  readonly imports: readonly string[];
  /** Why the layer cannot be loaded, although others in its folder can. */
  readonly error?: string;
  /** True if `error` concerns only the runs that call the layer. */
  readonly isDeferred?: boolean;
}

/** Facts about the code under test that are needed to choose scenarios for it. */
export interface CodeInfo {
  readonly hash: string;
  /** A short description of the code; see {@link UserCode.about}. */
  readonly about?: string | undefined;
  /** The source of each export. Set only for TypeScript and JavaScript. */
  readonly sources?: readonly LayerSource[] | undefined;
  /** The names that the code exports. */
  readonly exported: readonly string[];
  /** The other files that a TypeScript or JavaScript file imports, directly or not. */
  readonly imported?: readonly string[] | undefined;
  /**
   * For each component of each lab, whether the user's code or the reference implementation runs.
   * Set only for a solution in Go.
   */
  readonly origins?: readonly LayerOrigin[] | undefined;
  /** Module-level variables that the code appears to modify. */
  readonly variables: readonly ModuleVariable[];
}
