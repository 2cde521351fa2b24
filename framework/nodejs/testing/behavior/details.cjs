// Argument checks, rarely used options and deprecated functions, across the modules.
const dgram = require('node:dgram');
const fs = require('node:fs');
const http = require('node:http');
const net = require('node:net');
const util = require('node:util');
const { text } = require('node:stream/consumers');
const { run, codeOf, event, sleep } = require('./cases.cjs');

const failureOf = (promise) => promise.then(String, (error) => error.code);

/** Sends raw bytes to a new HTTP server, and returns all that the server sends. */
async function exchange(options, listener, request) {
  const server = http.createServer(options, listener).listen(0, '127.0.0.1');
  await event(server, 'listening');
  const socket = net.connect(server.address().port, '127.0.0.1');
  socket.write(request);
  const reply = await text(socket);
  server.close();
  return reply;
}

void run({
  'invalid arguments'(log) {
    const socket = dgram.createSocket('udp4');
    const attempts = [
      () => fs.readFileSync('a\0b'),
      () => fs.readFileSync('a', 'no such encoding'),
      () => fs.closeSync(-1),
      () => fs.chmodSync('a', 'rwx'),
      () => fs.stat('a'),
      () => fs.createReadStream('a', { start: 2, end: 1 }),
      () => net.connect(65_536),
      () => net.createServer().listen({}),
      () => new net.Socket().setTimeout(-1),
      () => dgram.createSocket('tcp'),
      () => socket.send(5, 1),
      () => socket.remoteAddress(),
      () => setTimeout('code'),
    ];
    log(...attempts.map(codeOf));
    socket.close();
  },
  async 'options of file operations'(log) {
    log(await failureOf(fs.promises.writeFile('a', '', { signal: AbortSignal.abort() })));
    fs.mkdirSync('folder', 0o700);
    fs.writeFileSync('/dev/null', 'gone');
    fs.writeFileSync('folder/file', 'abc');
    log(fs.statSync('folder/file', { bigint: true }).size, fs.statSync('folder').mode.toString(8));
    log(Math.abs(Date.now() - fs.statSync('folder').mtimeMs) < 60_000);
    fs.utimesSync('folder/file', 5, 7);
    log(fs.statSync('folder/file').mtimeMs, fs.readFileSync('/dev/null', 'utf8'));
    for await (const entry of await fs.promises.opendir('folder')) log(entry.name);
  },
  'writes in place, between syncs and appends'(log) {
    const fd = fs.openSync('pages', 'w+');
    fs.writeSync(fd, 'abcdef');
    for (const [letter, at] of ['A0', 'B1', 'G6', 'C2', 'K9', 'D3']) {
      fs.writeSync(fd, letter, Number(at));
      fs.fsyncSync(fd);
      log(fs.readFileSync('pages', 'latin1'));
    }
  },
  async 'the order of response headers'(log) {
    const request = 'GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n';
    for (const headers of [{ A: 1 }, { Connection: 'close', A: 1 }]) {
      const reply = await exchange({}, (_, out) => out.writeHead(200, headers).end(), request);
      log(reply.match(/^[\w-]+(?=:)/gm));
    }
  },
  async 'a request whose head never ends'(log) {
    const options = { headersTimeout: 20, connectionsCheckingInterval: 10 };
    log((await exchange(options, () => {}, 'GET / HTTP/1.1\r\n')).split('\r\n')[0]);
  },
  async 'a DELETE with a body'(log) {
    const server = http
      .createServer((request, response) => request.pipe(response))
      .listen(0, '127.0.0.1');
    await event(server, 'listening');
    const url = `http://127.0.0.1:${server.address().port}`;
    log(await (await fetch(url, { method: 'DELETE', body: 'abc' })).text());
    server.close().closeAllConnections();
  },
  async 'a form in a response'(log) {
    const form = new FormData();
    form.set('a"', 'b\n');
    form.set('file', new Blob(['c']), 'c.txt');
    const copy = await new Response(form).formData();
    log([...copy.keys()], copy.get('a"'), copy.get('file').name, await copy.get('file').text());
  },
  async 'failures of listen and lookup'(log) {
    log((await event(net.createServer().listen('none/socket'), 'error')).code);
    const lookup = (_name, _options, done) => done(null, '127.0.0.1', 5);
    log((await event(net.connect({ port: 1, lookup, autoSelectFamily: false }), 'error')).code);
  },
  async 'a loop that waits for the clock'(log) {
    setTimeout(log, 1, 'timer');
    const start = Date.now();
    while (Date.now() - start < 5);
    log('loop');
    await sleep(1);
    log(Date.now() - start >= 5);
  },
  async 'tracing channels'(log) {
    const tracing = require('node:diagnostics_channel').tracingChannel('traced');
    const store = new (require('node:async_hooks').AsyncLocalStorage)();
    log(
      tracing.hasSubscribers,
      tracing.traceSync(() => 'untraced'),
    );
    const stages = ['start', 'end', 'asyncStart', 'asyncEnd', 'error'];
    const logger = (stage) => (context) => log(`${stage} ${context.result ?? context.error}`);
    const subscribers = Object.fromEntries(stages.map((stage) => [stage, logger(stage)]));
    tracing.subscribe(subscribers);
    tracing.start.bindStore(store, ({ id }) => id);
    log(tracing.traceSync(() => store.getStore(), { id: 7 }));
    log(await tracing.tracePromise(async () => 'promised'));
    await tracing.tracePromise(() => Promise.reject('rejected')).catch(log);
    tracing.traceCallback((done) => done(null, 'called'), 0, {}, null, log);
    log(tracing.unsubscribe(subscribers), tracing.unsubscribe(subscribers));
  },
  'what packages ask of newer versions'(log) {
    const [site] = util.getCallSites?.() ?? [];
    log(site?.scriptName === __filename, require('node:worker_threads').markAsUncloneable?.({}));
    log(process.getBuiltinModule('process') === process, process.getBuiltinModule('none'));
    log(process.getBuiltinModule('module').createRequire(__filename)('node:net') === net);
  },
  async 'signatures of Web Crypto'(log) {
    const { subtle } = globalThis.crypto;
    const data = Buffer.from('data');
    // This is the PKCS #8 header of an Ed25519 key, followed by the key's 32 bytes.
    const pkcs8 = Buffer.from(`302e020100300506032b657004220420${'01'.repeat(32)}`, 'hex');
    const signing = await subtle.importKey('pkcs8', pkcs8, 'Ed25519', true, ['sign']);
    const { d: _private, key_ops: _usages, ...jwk } = await subtle.exportKey('jwk', signing);
    const verifying = await subtle.importKey('jwk', jwk, 'Ed25519', false, ['verify']);
    const hmac = { name: 'HMAC', hash: 'SHA-256' };
    const secret = await subtle.importKey('raw', data, hmac, false, ['sign', 'verify']);
    for (const [name, key, other] of [
      ['HMAC', secret, secret],
      ['Ed25519', signing, verifying],
    ]) {
      const signature = await subtle.sign(name, key, data);
      log(Buffer.from(signature).toString('hex'));
      for (const signed of [data, pkcs8]) log(await subtle.verify(name, other, signature, signed));
    }
    await subtle.sign('Ed25519', verifying, data).catch((error) => log(error.name));
  },
  'listeners of the cluster'(log) {
    const cluster = require('node:cluster');
    log(cluster.listenerCount('message'), cluster.on('message', log).listenerCount('message'));
  },
  async 'warnings about delays'(log) {
    const listener = ({ name, message }) => log(name, message);
    process.on('warning', listener);
    for (const ms of [NaN, NaN, -1, -2, 0, undefined, 'text']) clearTimeout(setTimeout(log, ms));
    await sleep(5);
    process.off('warning', listener);
  },
  'colors without a terminal'(log) {
    log(util.styleText('red', 'a'), util.styleText('red', 'a', { validateStream: false }));
  },
});
