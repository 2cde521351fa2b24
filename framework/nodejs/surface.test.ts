/**
 * Goes through all globals, modules and exports of the running Node.js. Each must be simulated,
 * refused, or listed here as pure. An addition to Node.js therefore
 * cannot reach the host's clock, randomness, files or network unnoticed, or be missing.
 */
import { execFileSync } from 'node:child_process';
import { builtinModules, createRequire } from 'node:module';
import { expect, test } from 'vitest';
import { builtinModule } from './builtin-modules.ts';
import { FileHandle } from './disk/file-handle.ts';
import { processGlobals } from './globals.ts';
import { LANGUAGE_BUILTINS, NEEDS_PROCESS, REPLACED } from './runtime/global-names.ts';
import { inSomeProcess } from './runtime/current.ts';
import { isRefused } from './testing/is-refused.ts';

/** The other globals that only compute, or that cannot be instantiated without a refused one. */
const PURE_GLOBALS: readonly string[] = (
  'Infinity NaN undefined parseFloat parseInt isFinite isNaN eval escape unescape decodeURI ' +
  'decodeURIComponent encodeURI encodeURIComponent atob btoa structuredClone Proxy ' +
  'SuppressedError QuotaExceededError Uint8ClampedArray ' +
  'BigInt64Array BigUint64Array Float16Array DisposableStack AsyncDisposableStack URLPattern ' +
  'TransformStreamDefaultController WritableStreamDefaultController WritableStreamDefaultWriter ' +
  'ReadableStreamDefaultReader ReadableStreamBYOBReader ReadableStreamBYOBRequest ' +
  'ReadableByteStreamController ReadableStreamDefaultController ByteLengthQueuingStrategy ' +
  'CountQueuingStrategy TextEncoderStream TextDecoderStream MessageEvent CloseEvent ErrorEvent ' +
  'MessagePort Performance PerformanceEntry PerformanceMeasure PerformanceObserverEntryList ' +
  'PerformanceResourceTiming Crypto CryptoKey SubtleCrypto Navigator Storage'
).split(' ');

/** The modules that are about text or values only. */
const PURE_MODULES = /^(assert|path|querystring|string_decoder|util\/types)(\/|$)/;
/** The modules that refuse every function which their source does not list as pure. */
const ALLOW_LISTED = /^(async_hooks|crypto|fs|http|net|perf_hooks|util|v8|worker_threads|zlib)$/;

/** The pure functions of the other modules. */
const PURE_EXPORTS: Readonly<Record<string, string>> = {
  buffer: 'transcode isUtf8 isAscii isLatin1 btoa atob Blob resolveObjectURL',
  events:
    'addAbortListener once on getEventListeners getMaxListeners setMaxListeners init ' +
    'listenerCount EventEmitter EventEmitterAsyncResource',
  readline: 'clearLine clearScreenDown cursorTo emitKeypressEvents moveCursor',
  'readline/promises': 'Readline',
  stream:
    'Stream Readable Writable Duplex Transform PassThrough duplexPair pipeline addAbortSignal ' +
    'finished destroy compose isDestroyed isDisturbed isErrored isReadable isWritable ' +
    'setDefaultHighWaterMark getDefaultHighWaterMark _isArrayBufferView _isUint8Array ' +
    '_uint8ArrayToBuffer',
  'stream/consumers': 'arrayBuffer blob buffer bytes json text',
  'stream/promises': 'finished pipeline',
  'stream/web': 'ReadableStream WritableStream TransformStream ReadableStreamTee',
  url:
    'Url URL URLSearchParams parse resolve resolveObject format domainToASCII domainToUnicode ' +
    'urlToHttpOptions fileURLToPathBuffer',
};

test('every global is simulated, refused or pure', () => {
  // The test runner adds globals of its own, and `--eval` would add the modules.
  const input = 'console.log(Object.getOwnPropertyNames(globalThis).join(" "))';
  const output = execFileSync(process.execPath, ['--input-type=module'], { input });
  const names = String(output)
    .trim()
    .split(' ')
    .filter((name) => !builtinModules.includes(name));
  const simulated = [...REPLACED, ...NEEDS_PROCESS, 'queueMicrotask'];
  const known = new Set([...simulated, ...LANGUAGE_BUILTINS, ...PURE_GLOBALS]);
  expect(names).toContain('fetch');
  expect(names.filter((name) => !known.has(name))).toEqual([]);
});

/** Loading one of these modules changes the process or prints a warning. */
const NOT_LOADED = /^(node:|_|domain$|repl$|punycode$|sys$|wasi$|trace_events$)/;

/** Returns the names of the functions that a module has in common with the host's module. */
function sharedFunctions(name: string): string[] {
  const host = createRequire(import.meta.url)(`node:${name}`) as Record<string, unknown>;
  const own = inSomeProcess(() => builtinModule(name)) as Record<string, unknown>;
  return Object.keys(host).filter(
    (key) => typeof own[key] === 'function' && own[key] === host[key],
  );
}

test('every function of a module is simulated, refused or pure', () => {
  const unknown = builtinModules
    .filter((name) => ![NOT_LOADED, PURE_MODULES, ALLOW_LISTED].some((kind) => kind.test(name)))
    .flatMap((name) => {
      const pure = new Set([...(PURE_EXPORTS[name]?.split(' ') ?? []), ...PURE_GLOBALS]);
      return sharedFunctions(name)
        .filter((key) => !pure.has(key))
        .map((key) => `${name}.${key}`);
    });
  expect(sharedFunctions('stream')).toContain('pipeline');
  expect(unknown).toEqual([]);
});

/**
 * Prints the path of each public name of a new Node.js process: the globals, the exports of the
 * given modules, the members of such an object, and the methods of such a class.
 */
const LIST_NAMES = String.raw`
  const isPublic = (name) => !/^(_|\d|constructor$)/.test(name);
  const propertiesOf = (object) =>
    object === null || object === Object.prototype
      ? {}
      : { ...propertiesOf(Object.getPrototypeOf(object)),
          ...Object.getOwnPropertyDescriptors(object) };
  const namesOf = (object) => Object.keys(propertiesOf(object)).filter(isPublic);
  const methodsOf = (prototype, all = propertiesOf(prototype)) =>
    namesOf(prototype).filter((name) => typeof all[name].value === 'function');
  const list = (path, value, depth) => {
    if (value !== undefined) console.log(path);
    if (typeof value === 'function' && value.prototype)
      for (const name of methodsOf(value.prototype)) console.log(path + ' prototype ' + name);
    if (typeof value !== 'object' || Array.isArray(value) || depth === 0) return;
    for (const name of namesOf(value))
      list(path + ' ' + name, value[name], depth - 1);
  };
  for (const name of Object.getOwnPropertyNames(globalThis))
    list('global ' + name, globalThis[name], 1);
  list('global crypto subtle', crypto.subtle, 1);
  for (const name of process.argv.slice(2)) list(name, process.getBuiltinModule(name), 1);
  await using handle = await process.getBuiltinModule('fs').promises.open(process.execPath);
  list('FileHandle', handle.constructor, 0);`;

test('no name of Node.js is missing, which a program would get as a TypeError', () => {
  // The loader provides these three modules.
  const modules = builtinModules.filter(
    (name) => !NOT_LOADED.test(name) && !/^(process|console|module)$/.test(name),
  );
  const args = ['--input-type=module', '-', ...modules];
  const paths = String(
    execFileSync(process.execPath, args, { input: LIST_NAMES, stdio: 'pipe' }),
  ).trim();
  const isMissing = (path: string): boolean => {
    const [root = '', ...keys] = path.split(' ');
    let value: unknown = { global: processGlobals(), FileHandle }[root] ?? builtinModule(root);
    for (const key of keys) {
      if (value === undefined || isRefused(value)) break;
      value = Reflect.get(Object(value) as object, key);
    }
    return value === undefined;
  };
  expect(paths).toContain('global process loadEnvFile\n');
  expect(paths).toContain('net Socket prototype setNoDelay\n');
  expect(inSomeProcess(() => paths.split('\n').filter(isMissing))).toEqual([]);
});

test.each(builtinModules.filter((name) => /^(node:|repl$|domain$|wasi$|_http_c)/.test(name)))(
  'the functions of %s are refused',
  (name) => {
    const { start } = inSomeProcess(() => builtinModule(name)) as { start: () => void };
    expect(start).toThrow('which Faultlab does not simulate');
  },
);

test('the refusal of SQLite names a package that works', () => {
  const sqlite = inSomeProcess(() => builtinModule('node:sqlite')) as { DatabaseSync: () => void };

  expect(sqlite.DatabaseSync).toThrow('node-sqlite3-wasm');
});
