// oxlint-disable unicorn/prefer-add-event-listener -- The handler properties are under test.
const { createHash } = require('node:crypto');
const { once } = require('node:events');
const http = require('node:http');
const { codeOf, event, run, sleep } = require('./cases.cjs');

function frame(first, data) {
  const payload = Buffer.from(data);
  const { length } = payload;
  const head = Buffer.alloc(length < 126 ? 2 : length < 65_536 ? 4 : 10);
  head.set([first, { 2: length, 4: 126, 10: 127 }[head.length]]);
  if (head.length > 2)
    head.writeUIntBE(length, head.length === 4 ? 2 : 4, head.length === 4 ? 2 : 6);
  return Buffer.concat([head, payload]);
}

/** The observations of the server about the current connection. */
const seen = [];
let serverClosed;
/** The path of each open connection, by the server's socket. */
const peers = new Map();

function readFrames(socket, onFrame) {
  let bytes = Buffer.alloc(0);
  socket.on('data', (chunk) => {
    for (bytes = Buffer.concat([bytes, chunk]); bytes.length >= 6;) {
      const code = bytes[1] & 127;
      const start = code < 126 ? 6 : code === 126 ? 8 : 14;
      if (bytes.length < start) return;
      const length =
        code < 126 ? code : code === 126 ? bytes.readUInt16BE(2) : bytes.readUIntBE(4, 6);
      if (bytes.length < start + length) return;
      const [first, mask] = [bytes[0], bytes.subarray(start - 4, start)];
      const payload = bytes.subarray(start, start + length).map((byte, i) => byte ^ mask[i % 4]);
      bytes = bytes.subarray(start + length);
      onFrame(first, payload);
    }
  });
}

/** Sends each message back, reports a pong as text, and ends the connection at a close frame. */
function echo(socket) {
  readFrames(socket, (first, payload) => {
    socket.write(first === 0x8a ? frame(0x81, `pong ${String(payload)}`) : frame(first, payload));
    if (first === 0x88) socket.end();
  });
}

/** The bytes that a server sends after the handshake, in hexadecimal. */
const RAW_FRAMES = {
  'text with a byte order mark': '8104efbbbf61',
  'text that is not UTF-8': '8101ff',
  'a stray fragment': '800161',
  'a message inside another': '010161810162',
  'an unknown opcode': '8300',
  'the head of a masked frame': '8181',
  'the head of a frame with an extension': 'a101',
  'the head of a message above 128 MiB': '827f0000000008000001',
  'the head of a long ping': '897e007e',
  'a fragment of a ping': '0900',
  'a close frame without a code': '8800',
  'a close frame of one byte': '880103',
  'a close frame with a reserved code': '880203ee',
  'a close frame whose reason is not UTF-8': '880303e8ff',
  'frames after its close frame': '880203f389008300',
};

const routes = {
  '/echo': echo,
  '/fragments'(socket) {
    socket.write(Buffer.concat([frame(0x01, 'a'), frame(0x89, 'b'), frame(0x80, 'c')]));
    echo(socket);
  },
  '/goodbye'(socket) {
    socket.write(Buffer.concat([frame(0x81, 'last'), frame(0x88, [15, 161, 111, 107])]));
    socket.on('data', () => socket.end());
  },
  '/greet'(socket, headers) {
    socket.write(frame(0x81, headers['user-agent']));
    echo(socket);
  },
  '/hang-up': (socket) => socket.end(),
  '/headers'(socket, headers) {
    const { host, 'sec-websocket-key': _key, 'sec-websocket-extensions': _, ...others } = headers;
    const entries = Object.entries({ ...others, host: host.split(':')[0] });
    socket.end(frame(0x88, []));
    seen.push(entries.map((entry) => entry.join(': ')).toSorted());
  },
  '/reset': (socket) => socket.once('data', () => socket.resetAndDestroy()),
  /** Sends the given bytes, and records the opcode and the status of each frame of the client. */
  '/raw'(socket, headers) {
    socket.write(Buffer.from(headers.bytes ?? '', 'hex'));
    readFrames(socket, (first, payload) => {
      seen.push(first === 0x88 ? `close ${payload.subarray(0, 2).toString('hex')}` : first);
      if (first === 0x88) socket.end();
    });
  },
};
const server = http.createServer().on('upgrade', ({ url, headers }, socket) => {
  socket.on('error', () => {}).on('end', () => socket.end());
  socket.resume();
  peers.set(
    socket.on('close', () => peers.delete(socket)),
    url,
  );
  if (url === '/raw') serverClosed = event(socket, 'close');
  if (url === '/silent') return;
  if (headers.status && !headers.authorization) {
    seen.push(`status ${String(headers.status)}`);
    return void socket.end(
      `HTTP/1.1 ${String(headers.status)} No\r\nLocation: /\r\nContent-Length: 0\r\n\r\n`,
    );
  }
  const key = url === '/wrong-key' ? 'other' : headers['sec-websocket-key'];
  const accept = createHash('sha1').update(`${key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`);
  const protocol = headers.choose ? `Sec-WebSocket-Protocol: ${String(headers.choose)}\r\n` : '';
  const extra = headers.extra ? `${String(headers.extra)}\r\n` : '';
  // The route's first frames arrive together with the handshake.
  socket.cork();
  process.nextTick(() => socket.uncork());
  socket.write(
    'HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n' +
      `Sec-WebSocket-Accept: ${accept.digest('base64')}\r\n${protocol}${extra}\r\n`,
  );
  (routes[url] ?? echo)(socket, headers);
});

/** Logs the events of a connection until it closes. The client closes it after `count` messages. */
function talk(log, path, { options, start, count } = {}) {
  const socket = new WebSocket(new URL(path, `ws://127.0.0.1:${server.address().port}`), options);
  const received = [];
  socket.onopen = () => {
    log('open', socket.readyState === WebSocket.OPEN, socket.protocol);
    start?.(socket);
  };
  socket.addEventListener(
    'message',
    ({ data }) => received.push(data) === count && socket.close(3001, 'done'),
  );
  socket.onerror = (failure) =>
    log(failure.constructor.name, failure.error.name, socket.readyState);
  const closed = new Promise((resolve) => (socket.onclose = resolve));
  return Object.assign(
    closed.then(async ({ code, reason, wasClean }) => {
      for (const data of received) {
        const text = typeof data === 'string' ? data : await new Blob([data]).text();
        log(data.constructor.name, text.length, text.slice(0, 10));
      }
      await serverClosed;
      log('close', code, reason, wasClean, ...seen.splice(0));
    }),
    { socket },
  );
}

const probes = {
  async 'messages of every type and size stay in order'(log) {
    const bytes = new TextEncoder().encode('bytes');
    const all = [
      'é',
      7,
      '',
      bytes.subarray(1),
      new Blob(['blob']),
      bytes.buffer,
      'm'.repeat(126),
      'l'.repeat(70_000),
    ];
    const start = (socket) => all.forEach((data) => socket.send(data));
    await talk(log, '/echo', { start, count: all.length });
  },
  async 'binary messages arrive as buffers on request'(log) {
    const start = (socket) =>
      Object.assign(socket, { binaryType: 'arraybuffer' }).send(Buffer.from('a'));
    await talk(log, '/echo', { start, count: 1 });
  },
  'a ping between fragments is answered': (log) => talk(log, '/fragments', { count: 2 }),
  async 'a client that awaits the connection gets the first message'(log) {
    const options = { headers: { 'User-Agent': 'mine' } };
    const talking = talk(log, '/greet', { options, count: 1 });
    await once(talking.socket, 'open');
    talking.socket.onmessage = ({ data }) => log('late listener', data);
    await talking;
  },
  async 'the arguments of close are converted'(log) {
    for (const reason of [new Error('why'), null, 7])
      await talk(log, '/echo', { start: (socket) => socket.close('1000', reason) });
  },
  'the server closes': (log) => talk(log, '/goodbye'),
  async 'the server chooses a protocol'(log) {
    for (const choose of ['b', 'c', '']) {
      const options = { protocols: ['a', 'b'], headers: { choose } };
      await talk(log, '/echo', { options, start: (socket) => socket.close() });
    }
  },
  async 'a connection fails'(log) {
    for (const path of ['/hang-up', '/wrong-key']) await talk(log, path);
    await talk(log, '/reset', { start: (socket) => socket.send('a') });
  },
  async 'the reply to the handshake is checked'(log) {
    for (const extra of ['Connection: keep-alive', 'Sec-WebSocket-Extensions: x', 'Other: x'])
      await talk(log, '/goodbye', { options: { headers: { extra } } });
  },
  async 'a wrong reply leaves the connection open'(log) {
    await sleep(50);
    log([...peers.values()].includes('/wrong-key'));
  },
  async 'a refused handshake is repeated only after two status codes'(log) {
    for (const status of [200, 302, 401, 403, 421])
      await talk(log, '/echo', { options: { headers: { status } } });
  },
  async 'the headers of the handshake'(log) {
    const url = `ws://a:b%20c@127.0.0.1:${server.address().port}/headers`;
    for (const options of [undefined, { headers: { status: 401, host: 'other' } }])
      await talk(log, url, { options });
  },
  'null is a protocol': (log) => talk(log, '/goodbye', { options: null }),
  ...Object.fromEntries(
    Object.entries(RAW_FRAMES).map(([name, bytes]) => [
      `the server sends ${name}`,
      (log) => talk(log, '/raw', { options: { headers: { bytes } }, count: 1 }),
    ]),
  ),
  async 'the close frame overtakes a blob'(log) {
    const start = (socket) => {
      socket.send(new Blob(['a']));
      socket.close();
    };
    await talk(log, '/raw', { start });
  },
  async 'a client closes before it has connected'(log) {
    for (const waitMs of [0, 50]) {
      const talking = talk(log, '/silent');
      const { socket } = talking;
      if (waitMs > 0) await sleep(waitMs);
      log(
        codeOf(() => socket.send('early')),
        codeOf(() => socket.close(1)),
      );
      socket.addEventListener('close', () => log('closed', socket.readyState));
      socket.close();
      log('returned', socket.readyState);
      await talking;
      await sleep(50);
      log(socket.readyState, socket.send('late'), socket.close());
    }
  },
  async 'a new handler runs after the other listeners'(log) {
    const talking = talk(log, '/goodbye');
    talking.socket.addEventListener('open', () => log('listener'));
    talking.socket.onopen = () => log('handler');
    await talking;
  },
  async 'the properties of a socket'(log) {
    const start = (socket) => {
      log(String(socket), Object.keys(socket), Reflect.set(socket, 'readyState', 3));
      log(Object.assign(socket, { binaryType: 'nodebuffer' }).binaryType, socket.extensions);
      log(
        codeOf(() => socket.send()),
        codeOf(() => new WebSocket()),
      );
      socket.send('é');
      log(socket.bufferedAmount);
      socket.close(1000.4);
    };
    await talk(log, '/echo', { start });
  },
  'a protocol is invalid'(log) {
    const url = `ws://127.0.0.1:${server.address().port}`;
    for (const protocols of ['', 'Bearer a', 'YQ==', ['a', 'A']])
      log(codeOf(() => new WebSocket(url, protocols).readyState));
  },
  'a URL is invalid'(log) {
    for (const url of ['ftp://a', 'ws://a/#b', 'a']) log(codeOf(() => new WebSocket(url)));
    log(http.WebSocket === WebSocket);
  },
  async 'a socket without a reference lets the process end'() {
    for (const peer of peers.keys()) peer.destroy();
    const socket = new WebSocket(`ws://127.0.0.1:${server.address().port}/echo`);
    server.once('connection', (peer) => peer.unref());
    process.unref(socket);
    await once(socket, 'open');
    server.unref();
    await once(process, 'beforeExit');
  },
};

server.listen(0, '127.0.0.1', () => void run(probes).then(() => process.exit()));
