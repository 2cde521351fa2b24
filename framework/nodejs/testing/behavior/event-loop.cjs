const { AsyncLocalStorage } = require('node:async_hooks');
const promises = require('node:timers/promises');
const { promisify } = require('node:util');
const { run, sleep, codeOf, event } = require('./cases.cjs');

const order = [];
void Promise.resolve().then(() => order.push('promise'));
process.nextTick(() => order.push('tick'));
process.on('beforeExit', (code) => console.log('beforeExit', code));
process.on('exit', (code) => console.log('exit', code));

void run({
  async 'ticks precede promises in the main script'(log) {
    await sleep(1);
    log(order);
  },
  async 'ticks and promises that queue each other'(log) {
    // Only in an I/O callback is the order of a timeout and an immediate defined.
    await new Promise((resolve) =>
      require('node:fs').stat('.', () => {
        setTimeout(() => resolve(log('timeout')), 0);
        setImmediate(() => log('immediate'));
        queueMicrotask(() => {
          log('microtask');
          process.nextTick(() => {
            log('tick of microtask');
            queueMicrotask(() => log('microtask of that tick'));
          });
          queueMicrotask(() => log('second microtask'));
        });
        process.nextTick(() => process.nextTick(log, 'nested tick'));
      }),
    );
  },
  async 'microtasks run between timers of the same instant'(log) {
    for (const name of ['a', 'b', 'c']) {
      setTimeout(() => {
        log(name);
        queueMicrotask(() => log(name.toUpperCase()));
      }, 2);
    }
    await sleep(10);
  },
  async 'clearing and refreshing'(log) {
    clearTimeout(Number(setTimeout(log, 1, 'cleared by number')));
    clearImmediate(setImmediate(log, 'cleared immediate'));
    await new Promise((resolve) => {
      let left = 3;
      const interval = setInterval(() => {
        log(left);
        if (--left === 0) resolve(clearInterval(interval));
      }, 1);
    });
    const timer = setTimeout(log, 1, 'fired');
    await sleep(5);
    timer.refresh();
    await sleep(5);
    log(
      timer.hasRef(),
      setInterval(() => {}, 1000)
        .unref()
        .hasRef(),
    );
    log(codeOf(() => setTimeout(5)));
  },
  async 'promises and signals'(log) {
    log(await promises.setTimeout(1, 'value'), await promisify(setImmediate)('next'));
    const signal = AbortSignal.timeout(1);
    log(await promises.setTimeout(5000, 0, { signal }).catch((e) => [e.code, e.cause.name]));
    for await (const value of promises.setInterval(1, 'beat')) if (log(value) === undefined) break;
  },
  async 'clocks advance together'(log) {
    const before = [Date.now(), performance.now(), process.hrtime.bigint(), process.uptime()];
    await sleep(22);
    log(Date.now() - before[0] >= 20, performance.now() - before[1] >= 20);
    log(process.hrtime.bigint() - before[2] >= 20_000_000n, process.uptime() > before[3]);
  },
  dates(log) {
    const date = new Date(2020, 1, 3, 4, 5);
    log(date.toISOString(), String(date), date.getHours(), date instanceof Date, typeof Date());
    log(Date.parse('2020-01-02T03:04'), date.toLocaleDateString(), (1234.5).toLocaleString());
    log('a'.localeCompare('B'), new Intl.NumberFormat().format(1000));
  },
  async 'uncaught exceptions and rejections reach their handlers'(log) {
    setImmediate(() => {
      throw new Error('thrown');
    });
    log((await event(process, 'uncaughtException')).message);
    void Promise.reject(new Error('rejected'));
    log((await event(process, 'unhandledRejection')).message);
  },
  async 'contexts follow callbacks'(log) {
    const storage = new AsyncLocalStorage();
    const read = () => log(storage.getStore());
    storage.run('timer', () => setTimeout(read, 1));
    storage.run('tick', () => process.nextTick(read));
    await storage.run('promise', () => sleep(5).then(read));
    read();
  },
  'globals and the main module'(log) {
    globalThis.added = 1;
    // oxlint-disable-next-line no-undef
    log(added, global === globalThis, require.main === module, process.argv.slice(2));
    log(process.env.GIVEN, require('node:path').basename(__filename));
  },
});
