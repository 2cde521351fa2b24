// The calls with which services read settings, find files, write logs and limit rates.
const crypto = require('node:crypto');
const fs = require('node:fs');
const util = require('node:util');
const { run, codeOf, sleep, event } = require('./cases.cjs');

const FILES = [
  ...['a.js', 'b.txt', '.hidden.js', 'src/c.js', 'src/lib/d.js', 'src/.e/f.js', '!g.js'],
  ...['a(1).js', '1.log', '2.log', '10.log', '11.log'],
];
const PATTERNS = [
  ...['*.js', './*.txt', '**/*.js', '**', 'src/**', 'src/*', '*/', '**/', 'src/lib/d.js', 'src'],
  ...['{a,b}.*', '.*', '[ab].j?', '!g.js', 'none/*', '*/*/*.js', '../tree/*.txt', '@(a|c).js'],
  ...['[!a].*', '!(a).js', '{2..10}.log', '**.js', 'a(1).*', ''],
  ['*.js', 'a.*'],
];
const outcomes = async (promises) =>
  (await Promise.allSettled(promises)).map(({ value, reason }) => value ?? reason.code);

void run({
  'a .env file does not replace a variable'(log) {
    log(codeOf(() => process.loadEnvFile()));
    fs.writeFileSync('.env', 'GIVEN=other\n# comment\nPORT="30 00"');
    process.loadEnvFile();
    log(process.env.GIVEN, process.env.PORT);
  },
  'a UUID of version 7 starts with the time'(log) {
    const [high, low, version] = crypto.randomUUIDv7().split('-');
    log(Math.abs(parseInt(high + low, 16) - Date.now()) < 60_000, version[0]);
  },
  async 'glob finds the same files'(log) {
    fs.mkdirSync('tree/src/lib', { recursive: true });
    fs.mkdirSync('tree/src/.e');
    for (const file of FILES) fs.writeFileSync(`tree/${file}`, '');
    const find = (pattern, options) => fs.globSync(pattern, { cwd: 'tree', ...options }).sort();
    for (const pattern of PATTERNS) log(`${String(pattern)} = ${find(pattern).join()}`);
    log(find('**/*.js', { exclude: ['src/lib'] }), find('**/*.js', { maxDepth: 2 }));
    log(find('**/*.js', { exclude: (name) => name === 'lib' }));
    log(find('src/l*', { withFileTypes: true }).map((one) => [one.name, one.isDirectory()]));
    log(fs.globSync(`${process.cwd()}/tree/*.txt`).join() === `${process.cwd()}/tree/b.txt`);
    log(await util.promisify(fs.glob)('tree/*.txt'));
    log(await Array.fromAsync(fs.promises.glob('tree/*.txt')));
  },
  async 'a temporary folder is disposed'(log) {
    const order = [];
    const use = async () => {
      using first = fs.mkdtempDisposableSync('t');
      await using second = await fs.promises.mkdtempDisposable('t');
      fs.writeFileSync(`${second.path}/file`, '');
      return [first.path, second.path];
    };
    log((await use()).map(fs.existsSync));
    const ticks = async () => {
      for (let tick = 0; tick < 6; tick++) order.push(await Promise.resolve(tick));
    };
    const dispose = async () => {
      await using _resource = new AsyncDisposableStack();
    };
    await Promise.all([ticks(), dispose().then(() => order.push('disposed'))]);
    log(order);
  },
  async 'a Utf8Stream writes when it is flushed'(log) {
    const options = { dest: 'logs/a', mkdir: true, minLength: 100, periodicFlush: 10 };
    const stream = new fs.Utf8Stream(options);
    await event(stream, 'ready');
    stream.write('ä\n');
    log(fs.readFileSync('logs/a', 'utf8'));
    while (fs.statSync('logs/a').size === 0) await sleep(5);
    stream.write('b\n');
    stream.end();
    await event(stream, 'close');
    log(fs.readFileSync('logs/a', 'utf8'));
  },
  async 'debounce calls its function with the last arguments'(log) {
    for (const options of [{}, { leading: true }, { rejectOnCancel: true }]) {
      const double = util.debounce((n) => 2 * n, 10, options);
      const calls = [1, 2, 3].map((n) => double(n));
      log(double.pendingCount, await outcomes(calls), double.pending);
    }
    const controller = new AbortController();
    const late = util.debounce(String, 1e6, { signal: controller.signal });
    const calls = [late(1), (late.flush(), late(2)), (late.cancel(), late(3))];
    controller.abort();
    log(
      await outcomes([...calls, late(4)]),
      codeOf(() => util.debounce(String, -1)),
    );
  },
  async 'throttle delays or drops the calls above its limit'(log) {
    const drop = { overflow: 'drop' };
    for (const options of [{}, { strict: true }, { maxPending: 1 }, { concurrency: 1 }, drop]) {
      const started = performance.now();
      const limited = util.throttle((n) => n, 2, 200, options);
      const calls = [1, 2, 3, 4].map((n) => limited(n));
      log(limited.pendingCount, limited.activeCount, limited.hasImmediateCapacity());
      log(await outcomes(calls), options === drop || performance.now() - started > 150);
    }
  },
  'a mark and a measure have the given times'(log) {
    const marked = performance.mark('a', { startTime: 5, detail: 'x' });
    const spans = [
      { start: 'a', duration: 2, detail: 1 },
      { end: 'a', duration: 2 },
    ];
    for (const entry of [marked, ...spans.map((span) => performance.measure('b', span))])
      log(entry.startTime, entry.duration, entry.detail);
  },
  'sessionStorage stores strings'(log) {
    sessionStorage.setItem('a', 1);
    sessionStorage.b = 2;
    log(sessionStorage.a, sessionStorage.getItem('b'), sessionStorage.getItem('c'));
    delete sessionStorage.a;
    log(sessionStorage.length, Object.keys(sessionStorage), sessionStorage.key(0));
  },
  'Temporal and navigator have the zone UTC and the locale en-US'(log) {
    const zoned = new Temporal.Instant(0n).toZonedDateTimeISO('Asia/Tokyo');
    const values = [zoned, zoned.toInstant(), zoned.toPlainDate(), new Temporal.Duration(1)];
    log(values.map((value) => value.toLocaleString()));
    log(Temporal.Now.timeZoneId(), navigator.language, navigator.userAgent);
  },
  'a feature can be tested without using it'(log) {
    log(typeof WebSocket, WebSocket.OPEN, typeof navigator.locks.request, typeof process.send);
    log(fs.F_OK, Reflect.get(crypto, 'fips'), require('node:worker_threads').workerData);
    log(!require('node:v8').startupSnapshot.isBuildingSnapshot());
    const bytes = Buffer.from('ab');
    require('node:http').websocketUnmask(bytes, Buffer.from([1, 2, 3, 4]));
    log(String(bytes), require('node:net').getDefaultAutoSelectFamilyAttemptTimeout());
  },
});
