/**
 * @module Runs unmodified Node.js programs as simulated nodes. See docs/node.md.
 */
export { nodeGlobals, nodeProgram, runNodeProgram, type NodeProgramOptions } from './program.ts';
export type { Exit } from './runtime/simulated-process.ts';
