const { hash } = require('node:crypto');
const dgram = require('node:dgram');
const fs = require('node:fs');
const http = require('node:http');
const net = require('node:net');
const os = require('node:os');
const { buffer, text } = require('node:stream/consumers');
const url = require('node:url');
const zlib = require('node:zlib');
const { codeOf, event, run, sleep } = require('./cases.cjs');

const HOST = '127.0.0.1';
const outcome = (promise) => promise.catch((error) => error.code ?? error.message);
const blockList = new net.BlockList();
blockList.addSubnet('127.0.0.0', 8);

async function withServer(server, use) {
  await event(server.listen(0, HOST), 'listening');
  await use(server.address().port);
  server.closeAllConnections?.();
  await event(server.close(), 'close');
}

/** Replies with the URL and the headers that the options of a client can change. */
const reflector = () =>
  http.createServer(({ url: path, headers }, reply) => {
    const names = ['sec-fetch-mode', 'cache-control', 'pragma', 'accept-encoding'];
    reply.end([path.replace(/:\d+/, ''), ...names.map((name) => headers[name])].join('|'));
  });

void run({
  async 'readFile fills a buffer'(log) {
    fs.writeFileSync('file', 'abc');
    const target = new Uint8Array(4);
    log(fs.readFileSync('file', { buffer: target }), target);
    const allocate = (size) => (log(size), Buffer.alloc(size));
    log(await fs.promises.readFile('file', { buffer: allocate, encoding: 'hex' }));
    for (const wrong of [Buffer.alloc(2), () => Buffer.alloc(2), 'text'])
      log(codeOf(() => fs.readFileSync('file', { buffer: wrong })));
  },
  async 'the asynchronous forms of stat'(log) {
    await using handle = await fs.promises.open('file');
    const signal = AbortSignal.abort();
    log(await outcome(handle.stat({ signal })), fs.statSync('file', { signal }).size);
    for (const name of ['stat', 'lstat']) {
      log(await outcome(fs.promises[name]('file', { signal })));
      log(await outcome(fs.promises[name]('missing', { throwIfNoEntry: false })));
      log(
        await new Promise((done) =>
          fs[name]('missing', { throwIfNoEntry: false }, (e) => done(e?.code)),
        ),
      );
    }
  },
  async 'a web stream closes its file'(log) {
    for (const autoClose of [true, undefined]) {
      await using handle = await fs.promises.open('file');
      log(await text(handle.readableWebStream({ autoClose })));
      await sleep(20);
      log(handle.fd === -1);
    }
  },
  async 'a warning has details'(log) {
    const warned = event(process, 'warning');
    (function caller() {
      (function callee() {
        process.emitWarning('text', { type: 'Own', code: 'C', detail: 'more', ctor: callee });
      })();
    })();
    const { name, code, detail, stack } = await warned;
    log(name, code, detail, /caller/.test(stack), /callee/.test(stack));
  },
  'names in other forms'(log) {
    log(Buffer.isBuffer(os.userInfo({ encoding: 'buffer' }).homedir));
    log(url.fileURLToPath('file:///C:/a/b', { windows: true }));
    log(url.pathToFileURL('C:\\a\\b', { windows: true }).href);
  },
  async 'the limits of zlib'(log) {
    const packed = zlib.gzipSync('a'.repeat(100));
    const options = { maxOutputLength: 10 };
    log((await outcome(buffer(zlib.createGunzip(options).end(packed)))).length);
    log(await new Promise((done) => zlib.gunzip(packed, options, (error) => done(error?.code))));
    const garbage = Buffer.concat([zlib.deflateSync('a'), Buffer.from('garbage')]);
    for (const rejectGarbageAfterEnd of [true, false])
      log(await outcome(text(zlib.createInflate({ rejectGarbageAfterEnd }).end(garbage))));
  },
  async 'TCP block lists'(log) {
    log(codeOf(() => net.createServer({ blockList: [] })));
    log(new net.Socket({ typeOfService: 16 }).getTypeOfService());
    await withServer(
      net.createServer({ blockList }, () => log('accepted')),
      async (port) => {
        log((await event(net.connect({ host: HOST, port, blockList }), 'error')).message);
        log(await event(net.connect(port, HOST).resume(), 'close'));
      },
    );
  },
  async 'UDP block lists'(log) {
    const receiver = dgram.createSocket({ type: 'udp4', receiveBlockList: blockList }, log);
    await event(receiver.bind(0, HOST), 'listening');
    const { port } = receiver.address();
    for (const sendBlockList of [blockList, undefined]) {
      await using sender = dgram.createSocket({ type: 'udp4', sendBlockList });
      await event(sender.bind(0, HOST), 'listening');
      log(await new Promise((done) => sender.send('a', port, HOST, (error) => done(error?.code))));
      log(await new Promise((done) => sender.connect(port, HOST, (error) => done(error?.code))));
    }
    await sleep(20);
    receiver.close();
  },
  'an agent uses a proxy': (log) =>
    withServer(
      http.createServer((request, reply) => reply.end(`proxy ${request.url.at(0)}`)),
      (proxyPort) =>
        withServer(reflector(), async (port) => {
          for (const NO_PROXY of ['', HOST]) {
            const proxyEnv = { HTTP_PROXY: `http://${HOST}:${proxyPort}`, NO_PROXY };
            const agent = new http.Agent({ proxyEnv });
            log(await text(await event(http.get({ host: HOST, port, agent }), 'response')));
          }
        }),
    ),
  'the headers of fetch': (log) =>
    withServer(reflector(), async (port) => {
      for (const options of [
        ...['default', 'no-store', 'no-cache', 'reload', 'force-cache'].map((cache) => ({ cache })),
        { cache: 'only-if-cached', mode: 'same-origin' },
        { mode: 'no-cors' },
        { headers: { 'if-none-match': '"a"' } },
        { headers: { range: 'bytes=0-1', 'cache-control': 'own' }, cache: 'reload' },
      ])
        log(await (await fetch(`http://${HOST}:${port}`, options)).text());
    }),
  'fetch checks integrity': (log) =>
    withServer(
      http.createServer((_, reply) => reply.end('body')),
      async (port) => {
        const [right, wrong] = ['body', 'other'].map(
          (body) => (name) => `${name}-${hash(name, body, 'base64')}`,
        );
        const lists = [
          [right('sha256')],
          [wrong('sha256')],
          [right('sha256'), wrong('sha512')],
          ['md5-a'],
        ];
        for (const list of lists) {
          const fetching = fetch(`http://${HOST}:${port}`, { integrity: list.join(' ') });
          log(await outcome(fetching.then((response) => response.text())));
        }
      },
    ),
});
