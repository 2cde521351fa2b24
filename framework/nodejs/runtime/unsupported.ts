/** Reports uses of the parts of Node.js that are not simulated. */
import { relative } from 'node:path';
import { runningNode } from '../running-node.ts';
import { bundledCallers, packageOf } from './call-sites.ts';

/** The advice for each feature, followed by the packages that use it. The first match applies. */
const REMEDIES: readonly (readonly [RegExp, string])[] = [
  [
    /^sqlite\.|native add-on.*(sqlite|libsql)/,
    'The package node-sqlite3-wasm runs SQLite on the simulated disk.',
  ],
  [/^child_process\..*redis/, 'The package js-redis-server runs a Redis server as a node.'],
  [
    /^(TLS|tls\.|https\.)/,
    'Use an http: URL, or turn TLS off in the options of the client or server.',
  ],
  [/dispatcher/, 'Import it from the package undici instead.'],
  [/one port/, 'Open one socket for each port.'],
  [/socket on a|server on a/, 'Use a port or a path instead.'],
  [/^http2\./, 'Use HTTP/1.1.'],
  [/^(child_process|cluster)\./, 'Run the other program as a node of its own, with nodeProgram.'],
  [/^worker_threads\./, 'Do the work on the main thread, or in a node of its own.'],
  [
    /generateKey/,
    'Generate the key beforehand, and pass it with the option "files" of nodeProgram.',
  ],
  [/random signature/, 'Sign with an RSA (PKCS #1 v1.5), Ed25519 or HMAC key.'],
  [/^fs\.\S*watch/, 'Turn watching off, or poll with fs.stat.'],
  [
    /^/,
    'Turn that feature off, or use the option "replace" of nodeProgram to load another package ' +
      'or a file of your own instead of the package.',
  ],
];

/** Thrown when code uses a part of Node.js that Faultlab does not simulate. */
export class NotSimulatedError extends Error {
  readonly code = 'ERR_NOT_SIMULATED';

  /** @param feature the function or the add-on, such as `child_process.spawn` */
  constructor(feature: string) {
    const use = [feature, ...bundledCallers().map(({ file }) => packageOf(file))].join(' ');
    super(
      `${describeCaller()} uses ${feature}, which Faultlab does not simulate. ` +
        `${REMEDIES.find(([pattern]) => pattern.test(use))![1]} See docs/node.md.`,
    );
    this.name = 'NotSimulatedError';
  }
}

/** Names the calling code, and the package through which the user's own code has reached it. */
function describeCaller(): string {
  const callers = bundledCallers();
  const [caller] = callers;
  if (caller === undefined) return 'the code';
  const place = `${relative(process.cwd(), caller.file)}:${caller.line}:${caller.column}`;
  const name = packageOf(caller.file);
  if (name === undefined) return place;
  const installed = callers.map(({ file }) => packageOf(file)).findLast(Boolean);
  return `the package ${name} (${place})${installed === name ? '' : `, called by ${installed},`}`;
}

/**
 * Ends the run because the code used `feature`. Throwing would not be enough: a web framework would
 * catch the error and reply with status 500, and the user would be blamed for the result.
 */
export function rejectUse(feature: string): never {
  const error = new NotSimulatedError(feature);
  const node = runningNode();
  node?.run.refuse(`node ${node.env.id}: ${error.message}`);
  throw error;
}

/** Returns a function or class that can be imported and extended, but not called. */
export function unsupported(feature: string): () => never {
  return function (): never {
    return rejectUse(feature);
  };
}

/**
 * Returns a module with all the exports of the host's module `name`. An export comes from
 * `simulated` if it is there. Otherwise a function is unsupported, unless `pure` lists it, and so
 * are the functions of a nested object. A constant is copied. A function that a later Node.js adds
 * therefore never reaches the real system.
 */
export function simulateModule(
  name: string,
  host: object,
  simulated: object,
  pure: readonly string[] = [],
): Record<string, unknown> {
  const exported: Record<string, unknown> = {};
  for (const key of Object.keys(host)) {
    if (key in simulated || key.startsWith('_')) continue;
    // Do not call getters, because some of them print deprecation warnings.
    const { value, get } = Object.getOwnPropertyDescriptor(host, key) as {
      value?: unknown;
      get?: unknown;
    };
    if (pure.includes(key)) exported[key] = (host as Record<string, unknown>)[key];
    else if (typeof value === 'function') exported[key] = unsupported(`${name}.${key}`);
    else if (get === undefined && isConstant(key, value)) exported[key] = value;
    else if (typeof value === 'object') exported[key] = refusedObject(`${name}.${key}`, value);
    else if (!/^[A-Z_]+$/.test(key)) exported[key] = unsupported(`${name}.${key}`);
  }
  return Object.assign(exported, simulated);
}

/** Returns an object with the methods of the host's, but without its data. */
function refusedObject(name: string, host: object | null): object | null {
  if (host === null) return null;
  if (Array.isArray(host)) return [];
  return refuseMissing(name, host, {});
}

/** Gives `own` an unsupported version of each public method of `host` that it lacks. */
export function refuseMissing(name: string, host: object | null, own: object): object {
  if (host === null) return own;
  for (const [key, { value }] of Object.entries(Object.getOwnPropertyDescriptors(host))) {
    if (typeof value === 'function' && !(key in own) && !key.startsWith('_'))
      Reflect.set(own, key, unsupported(`${name}.${key}`));
  }
  return refuseMissing(name, Object.getPrototypeOf(host) as object | null, own);
}

function isConstant(key: string, value: unknown): boolean {
  return typeof value !== 'object' || key === 'constants' || key === key.toUpperCase();
}
