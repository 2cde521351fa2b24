import type { TransformOptions } from 'esbuild';

/** The options with which the tests compile the TypeScript sources. */
export const options: TransformOptions;
