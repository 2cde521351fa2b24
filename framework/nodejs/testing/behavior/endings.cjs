// The server replies, and then ends in the way that the client has asked for.
const net = require('node:net');
const { run, codeOf, watch, event } = require('./cases.cjs');

const [role, host, port, ending] = process.argv.slice(2);
const REPLY = 'goodbye';
const ENDINGS = {
  exit: () => process.exit(0),
  exception() {
    throw new Error('uncaught');
  },
  'empty loop': (socket) => socket.unref(),
  SIGTERM: () => process.kill(process.pid),
  'signal 9': () => process.kill(process.pid, 9),
  'harmless signals'(socket) {
    for (const signal of ['SIGWINCH', 'SIGPIPE', 'SIGNONE', 0])
      socket.write(` ${codeOf(() => process.kill(process.pid, signal))}`);
    process.exit(0);
  },
  'full buffer'(socket) {
    socket.write(Buffer.alloc(16 << 20, ' '));
    process.exit(0);
  },
};

function serve(socket) {
  this.close();
  socket.once('data', (name) => {
    process.on('exit', () => socket.write(', exit handler'));
    socket.write(REPLY);
    ENDINGS[name](socket);
    socket.write(', next statement');
  });
}

async function ask(log) {
  let reply = '';
  const socket = watch(net.connect(port, host), 'end error', log);
  socket.on('data', (data) => (reply += data)).write(ending);
  await event(socket, 'close');
  log(reply.trim(), reply.length < 16 << 20);
}

if (role === 'client') setTimeout(() => void run({ [ending]: ask }), 1);
else {
  const server = net.createServer(serve);
  server.listen(port, host, () => console.log(server.address().port));
}
