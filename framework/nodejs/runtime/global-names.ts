/** The names that a bundler redirects to a simulated process. This file loads no simulation. */

/** The variable through which a bundle reaches the global object of its process. */
export const GLOBALS = '__nodeGlobals';
/** The variable through which a bundle gets the values that depend on the source file. */
export const FILE_SCOPE = '__nodeFile';

/** The globals that end the run if they are called. */
export const REFUSED_GLOBALS: readonly string[] = [
  'MessageChannel',
  'BroadcastChannel',
  'PerformanceMark',
];

/** The globals that are undefined, because Node.js has them only with a flag. */
export const ABSENT_GLOBALS: readonly string[] = ['EventSource', 'localStorage'];

/** The globals that are simulated as a whole. */
export const REPLACED: readonly string[] = [
  ...['setTimeout', 'setInterval', 'setImmediate', 'clearTimeout', 'clearInterval'],
  ...['clearImmediate', 'Date', 'performance', 'crypto', 'process', 'fetch', 'Buffer', 'Intl'],
  ...['WeakRef', 'FinalizationRegistry', 'WebAssembly', 'PerformanceObserver', 'File'],
  ...['CompressionStream', 'DecompressionStream', 'globalThis', 'global', 'Temporal'],
  ...['navigator', 'sessionStorage', 'WebSocket'],
  ...REFUSED_GLOBALS,
  ...ABSENT_GLOBALS,
];

/** The host's own globals that work only in a node that has a simulated process. */
export const NEEDS_PROCESS: readonly string[] = [
  ...['Math.random', 'AbortSignal', 'Headers', 'Request', 'Response', 'FormData'],
  ...['ReadableStream', 'WritableStream', 'TransformStream', 'Event', 'CustomEvent', 'Atomics'],
];

/** The host's globals that only compute, but that libraries patch. A run undoes such patches. */
export const LANGUAGE_BUILTINS: readonly string[] = (
  'Object Function Array String Number Boolean Symbol BigInt RegExp Promise Map Set WeakMap ' +
  'WeakSet ArrayBuffer SharedArrayBuffer DataView Uint8Array Int8Array Uint16Array Int16Array ' +
  'Uint32Array Int32Array Float32Array Float64Array Error TypeError RangeError SyntaxError ' +
  'AggregateError Math JSON Reflect Iterator URL URLSearchParams TextEncoder TextDecoder ' +
  'EventTarget AbortController Blob DOMException EvalError ReferenceError URIError'
).split(' ');

/** Returns esbuild's `define` entries that turn the given globals into those of the process. */
export function redirections(names: readonly string[]): Record<string, string> {
  return Object.fromEntries(names.map((name) => [name, `${GLOBALS}.${name}`]));
}

/** A bundle that has one of these names after the replacement needs simulated Node.js. */
export const NODE_DEFINES: Readonly<Record<string, string>> = {
  ...redirections([...REPLACED, ...NEEDS_PROCESS]),
  __dirname: `${FILE_SCOPE}.dirname`,
  __filename: `${FILE_SCOPE}.filename`,
  'import.meta': `${FILE_SCOPE}.meta`,
};

/** Matches the methods that depend on the host's locale or time zone unless they are simulated. */
const LOCAL_METHOD = /\.(localeCompare|toLocale\w+)\(/;

/** Matches a use of Node.js in a bundle, and captures the name of the global or of the method. */
export const NODE_USE: RegExp = new RegExp(
  String.raw`(?:${GLOBALS}|${FILE_SCOPE})\.((?:Math\.)?\w+)|${LOCAL_METHOD.source}`,
);

/** Returns true if a bundle that was built with {@link NODE_DEFINES} uses Node.js. */
export function usesNode(bundle: string): boolean {
  return bundle.includes(GLOBALS) || bundle.includes(FILE_SCOPE) || LOCAL_METHOD.test(bundle);
}
