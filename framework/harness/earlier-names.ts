/** Names of types that earlier releases exported. */
import type { KnownBug } from './define/known-bug.ts';
import type { MessageLabel } from './pack/view.ts';
import type { RunSpec } from './pack/run-spec.ts';

/** @deprecated Use `KnownBug`. */
export type Specimen = KnownBug;

/** @deprecated Use `RunSpec`. */
export type Wish = RunSpec;

/** @deprecated Use `MessageLabel`. */
export type Said = MessageLabel;
