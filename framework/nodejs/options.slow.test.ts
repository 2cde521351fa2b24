/**
 * Goes through the options that `@types/node` declares for the simulated functions. Each must work,
 * be refused, or appear in the manual's table of options without effect. An option that Node.js
 * gains therefore cannot be ignored unnoticed. The programs in testing/behavior/ test the effects.
 */
import { readFileSync } from 'node:fs';
import { builtinModules } from 'node:module';
import { expect, test } from 'vitest';
import { builtinModule } from './builtin-modules.ts';
import { FileHandle } from './disk/file-handle.ts';
import { processGlobals } from './globals.ts';
import { inSomeProcess } from './runtime/current.ts';
import { declaredOptions, type Versions } from './testing/declared-options.ts';
import { simulatorOf, writeSources } from './testing/run-sources.ts';

/** Maps a pattern for the paths of functions to the names of some of their options. */
type OptionTable = Readonly<Record<string, string>>;

const STREAM = 'autoDestroy construct destroy emitClose highWaterMark objectMode signal';
const FILE_STREAM = 'autoClose emitClose encoding fd flags fs highWaterMark mode signal start';

/** The options that the simulation reads, or passes on to the host's code. */
const WORKING: OptionTable = {
  'fs.[fl]?stat': 'bigint throwIfNoEntry',
  'fs.statfs': 'bigint',
  'fs.(readlink|realpath|mkdtemp|mkdtempDisposable)|os.userInfo': 'encoding',
  'fs.rm': 'force recursive',
  'fs.mkdir': 'mode recursive',
  'fs.(readdir|opendir)': 'encoding recursive withFileTypes',
  'fs.glob': 'cwd exclude withFileTypes',
  'fs.(read|write)': 'buffer length offset position',
  'fs.readFile': 'buffer encoding flag signal',
  'fs.(writeFile|appendFile)': 'encoding flag flush mode signal',
  'fs.(createReadStream|readLines)': `${FILE_STREAM} end`,
  'fs.createWriteStream': `${FILE_STREAM} flush`,
  'fs.readableWebStream': 'autoClose',
  'fs.ReadStream': `${STREAM} encoding read`,
  'fs.WriteStream|crypto.createSign': `${STREAM} decodeStrings defaultEncoding final write writev`,
  'fs.Utf8Stream':
    'append contentMode dest fd fs fsync maxLength maxWrite minLength mkdir mode periodicFlush ' +
    'retryEAGAIN sync',
  'timers.(setTimeout|setImmediate|setInterval|scheduler.wait)': 'ref signal',
  'process.emitWarning': 'code ctor detail type',

  'net.(Socket|connect|createConnection)':
    'allowHalfOpen blockList keepAlive keepAliveInitialDelay onread readable signal writable',
  'net.(Socket.connect|connect|createConnection)':
    'host localAddress localPort lookup path port timeout',
  'net.Socket.setKeepAlive': 'count enable initialDelay interval',
  'net.(create)?Server':
    'allowHalfOpen blockList highWaterMark keepAlive keepAliveInitialDelay pauseOnConnect',
  '(net|http).Server.listen': 'host path port signal',
  'dgram.createSocket': 'lookup receiveBlockList sendBlockList signal type',
  'dgram.Socket.bind': 'address port',
  'dns.lookup': 'all',
  'dns.(Resolver.)?resolve[46]': 'ttl',
  'http.(create)?Server':
    'IncomingMessage ServerResponse connectionsCheckingInterval headersTimeout highWaterMark ' +
    'httpValidation insecureHTTPParser joinDuplicateHeaders keepAlive keepAliveInitialDelay ' +
    'keepAliveTimeout keepAliveTimeoutBuffer maxHeaderSize optimizeEmptyRequests ' +
    'rejectNonStandardBodyWrites requestTimeout requireHostHeader shouldUpgradeCallback ' +
    'uniqueHeaders',
  'http.Agent':
    'agentKeepAliveTimeoutBuffer defaultPort host keepAlive keepAliveMsecs localAddress ' +
    'localPort lookup maxFreeSockets maxSockets maxTotalSockets port protocol proxyEnv ' +
    'scheduling timeout',
  'http.(request|get|(global)?Agent.createConnection)':
    '_defaultAgent agent auth createConnection defaultPort headers host hostname httpValidation ' +
    'insecureHTTPParser joinDuplicateHeaders localAddress localPort lookup maxHeaderSize method ' +
    'path port protocol setDefaultHeaders setHost signal socketPath timeout uniqueHeaders',
  '(http.)?WebSocket': 'headers protocols',
  'fetch|Request':
    'body cache credentials duplex headers integrity keepalive method mode redirect signal window',
  Request: 'dispatcher referrer referrerPolicy',
  Response: 'headers status statusText',

  'async_hooks.AsyncLocalStorage': 'defaultValue name',
  '(buffer.)?File': 'endings lastModified type',
  'console.dir':
    'breakLength colors compact customInspect depth getters maxArrayLength maxStringLength ' +
    'numericSeparator showHidden showProxy sorted',
  'crypto.scrypt': 'N blockSize cost maxmem p parallelization r',
  '(perf_hooks.)?performance.(mark|measure)': 'detail duration end start startTime',
  // The events and the entries for which these functions wait never occur.
  '(perf_hooks.)?performance.(add|remove)EventListener': 'capture once passive signal',
  '(perf_hooks.)?PerformanceObserver.observe': 'buffered entryTypes type',
  'readline.(create)?Interface':
    'completer crlfDelay escapeCodeTimeout history historySize input output prompt ' +
    'removeHistoryDuplicates signal tabSize terminal',
  'url.(fileURLToPath|pathToFileURL)': 'windows',
  'util.parseArgs': 'allowNegative allowPositionals args options strict tokens',
  'util.styleText': 'validateStream',
  'zlib.\\w+':
    'chunkSize dictionary finishFlush flush info level maxOutputLength memLevel params ' +
    'pledgedSrcSize rejectGarbageAfterEnd strategy windowBits',
};

const REFUSED: OptionTable = {
  'net.(Socket|connect|createConnection)|dgram.Socket.bind': 'fd handle',
  '(net|http).Server.listen': 'handle reusePort',
  'dgram.createSocket': 'reuseAddr reusePort',
  'fetch|(http.)?WebSocket': 'dispatcher',
};

/** Returns the manual's table of the options that have no effect. */
function withoutEffect(): OptionTable {
  const manual = readFileSync(new URL('../../docs/node.md', import.meta.url), 'utf8');
  const rows = /Options without effect \|\n.*\n((?:\|.*\n)+)/.exec(manual)![1]!.trim().split('\n');
  const cells = rows.map((row) => row.split('|').map((cell) => cell.match(/\w+/g) ?? []));
  return Object.fromEntries(
    cells.map(([, modules, names]) => [`(${modules!.join('|')})\\b.*`, names!.join(' ')]),
  );
}

/** These modules are refused as a whole, or are part of the global object or of the loader. */
const SKIPPED =
  /^(node:|_|(domain|repl|punycode|sys|wasi|trace_events|tls|https|process|console|module)$)/;

/** Returns a pair of a function and an option for each declared option. */
function allOptions(): (readonly [string, string])[] {
  const options = inSomeProcess(() => {
    // `Intl` is part of the language.
    const globals = Object.create(processGlobals(), { Intl: { value: Intl } }) as object;
    const roots: Record<string, Versions> = { global: [globals, globalThis] };
    for (const name of builtinModules.filter((one) => !SKIPPED.test(one))) {
      const own = Object.create(builtinModule(name)!) as object;
      roots[name] = [Object.assign(own, { FileHandle }), process.getBuiltinModule(name)];
    }
    return declaredOptions(roots);
  });
  // The test runner replaces `console`, so the host's class looks like a simulated one.
  for (const path of options.keys()) if (path.includes('console.Console')) options.delete(path);
  // The synchronous, callback and promise forms of a function share their code.
  const forms = /^global\.|[./]promises|\.FileHandle|\.native$|Sync\b/g;
  return [...options].flatMap(([path, names]) =>
    [...names].map((name) => [path.replace(forms, ''), name] as const),
  );
}

test('every option works, is refused, or is listed in the manual as having no effect', () => {
  const entries = [WORKING, REFUSED, withoutEffect()]
    .flatMap((table) => Object.entries(table))
    .flatMap(([paths, names]) =>
      names.split(' ').map((name) => new RegExp(`^(${paths}) ${name}$`)),
    );
  const declared = [...new Set(allOptions().map((pair) => pair.join(' ')))];

  expect(declared.filter((option) => !entries.some((entry) => entry.test(option)))).toEqual([]);
  // An entry that matches nothing is out of date, or shows that the search has missed a function.
  expect(entries.filter((entry) => !declared.some((option) => entry.test(option)))).toEqual([]);
});

const simulate = simulatorOf(
  writeSources({
    'main.cjs': `
      const dgram = require('node:dgram');
      const fs = require('node:fs');
      const net = require('node:net');
      const report = ({ code }) => console.log(code);
      const tcp = (more) => net.createServer().on('error', report).listen({ port: 80, ...more });
      const udp = (options) => dgram.createSocket({ type: 'udp4', ...options }).on('error', report);
      const [part, ...names] = process.argv.slice(2);
      const [first, second] = names.map((name) => ({ [name]: true }));
      const parts = {
        tcp: () => [tcp({ host: '::', ...first }), tcp({ host: '0.0.0.0', ...second })],
        udp: () => [udp(first).bind(80), udp(second).bind(80)],
        alone: () => [tcp({ reusePort: true, ipv6Only: true }), udp({ reuseAddr: true }).bind(80)],
        connect: () => net.connect({ port: 80, [names[0]]: 3 }),
        listen: () => tcp({ handle: {} }),
        bind: () => udp().bind({ fd: 3 }),
        fetch: () => fetch('http://server', { dispatcher: {} }),
        WebSocket: () => new WebSocket('ws://server', { dispatcher: {} }),
        async flush() {
          if (fs.existsSync('file')) return console.log(fs.readFileSync('file', 'utf8'));
          fs.writeFileSync('file', 'old', { flush: true });
          const file = names[0] === 'handle' ? await fs.promises.open('file', 'a') : 'file';
          await fs.promises.appendFile(file, ' new', { flush: true });
          setInterval(() => {}, 10_000);
        },
      };
      parts[part]();`,
  }),
);

test.each([
  ['tcp reusePort reusePort', 'the option "reusePort"'],
  ['tcp ipv6Only', 'the option "ipv6Only"'],
  ['udp reusePort reusePort', 'the option "reusePort"'],
  ['udp reuseAddr reuseAddr', 'the option "reuseAddr"'],
  ['connect fd', 'a socket on a file descriptor'],
  ['connect handle', 'a socket on a handle'],
  ['listen', 'a server on a handle'],
  ['bind', 'a socket on a file descriptor'],
  ['fetch', 'the option "dispatcher"'],
  ['WebSocket', 'the option "dispatcher"'],
])('%s is refused', async (part, feature) => {
  await expect(simulate([part])).rejects.toThrow(`uses ${feature}`);
});

test.each([
  ['alone', []],
  ['tcp reusePort', ['EADDRINUSE']],
  ['udp reuseAddr', ['EADDRINUSE']],
])('an option for sharing a port is not refused in %s', async (part, expected) => {
  const { lines, result } = await simulate([part]);

  expect([result.verdict, lines]).toEqual(['pass', expected]);
});

test.each([
  ['path', 'old new'],
  ['handle', 'old'],
])('after a write with flush to a %s, a crash leaves "%s"', async (target, expected) => {
  const crash = { id: 'c', kind: 'crash', node: 'server', atMs: 1000, untilMs: 2000 } as const;
  const { lines } = await simulate([`flush ${target}`], { disk: 'lossy', faults: [crash] });

  expect(lines).toEqual([expected]);
});
