// oxlint-disable unicorn/prefer-add-event-listener -- The handler properties are under test.
const { createHash } = require('node:crypto');
const { once } = require('node:events');
const http = require('node:http');
const { codeOf, run } = require('./cases.cjs');

function frame(first, data) {
  const payload = Buffer.from(data);
  const { length } = payload;
  const head = Buffer.alloc(length < 126 ? 2 : length < 65_536 ? 4 : 10);
  head.set([first, { 2: length, 4: 126, 10: 127 }[head.length]]);
  if (head.length > 2)
    head.writeUIntBE(length, head.length === 4 ? 2 : 4, head.length === 4 ? 2 : 6);
  return Buffer.concat([head, payload]);
}

/** Sends each message back, reports a pong as text, and ends the connection at a close frame. */
function echo(socket) {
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
      socket.write(first === 0x8a ? frame(0x81, `pong ${String(payload)}`) : frame(first, payload));
      if (first === 0x88) socket.end();
    }
  });
}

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
  '/not-utf-8': (socket) => socket.write(frame(0x81, [255])),
  '/stray-fragment': (socket) => socket.write(frame(0x80, 'a')),
};
const server = http.createServer().on('upgrade', ({ url, headers }, socket) => {
  socket.on('error', () => {}).on('end', () => socket.end());
  socket.resume();
  if (url === '/refuse')
    return void socket.end('HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n');
  const key = url === '/wrong-key' ? 'other' : headers['sec-websocket-key'];
  const accept = createHash('sha1').update(`${key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`);
  const protocol = headers.choose ? `Sec-WebSocket-Protocol: ${String(headers.choose)}\r\n` : '';
  // The route's first frames arrive together with the handshake.
  socket.cork();
  process.nextTick(() => socket.uncork());
  socket.write(
    'HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n' +
      `Sec-WebSocket-Accept: ${accept.digest('base64')}\r\n${protocol}\r\n`,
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
  socket.onerror = (event) => log(event.constructor.name, event.error.name);
  const closed = new Promise((resolve) => (socket.onclose = resolve));
  return Object.assign(
    closed.then(async ({ code, reason, wasClean }) => {
      for (const data of received) {
        const text = await new Blob([data]).text();
        log(data.constructor.name, text.length, text.slice(0, 10));
      }
      log('close', code, reason, wasClean);
    }),
    { socket },
  );
}

// oxlint-disable-next-line typescript/no-misused-promises -- A rejection should end the program.
server.listen(0, '127.0.0.1', () =>
  run({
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
      for (const path of ['/hang-up', '/not-utf-8', '/stray-fragment', '/refuse', '/wrong-key'])
        await talk(log, path);
    },
    async 'a client closes before it has connected'(log) {
      const talking = talk(log, '/echo');
      log(
        codeOf(() => talking.socket.send('early')),
        codeOf(() => talking.socket.close(1)),
      );
      talking.socket.close();
      await talking;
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
  }).then(() => process.exit()),
);
