const fs = require('node:fs');
const promises = require('node:fs/promises');
const { text } = require('node:stream/consumers');
const { promisify } = require('node:util');
const { run, codeOf, sleep, watch, event } = require('./cases.cjs');

function messageOf(work) {
  try {
    return work();
  } catch ({ message, errno }) {
    return [message, errno];
  }
}

void run({
  'files and directories'(log) {
    fs.mkdirSync('a/b', { recursive: true });
    fs.writeFileSync('a/one', 'é');
    fs.appendFileSync('a/one', '2121', 'hex');
    fs.copyFileSync('a/one', 'a/b/two');
    fs.renameSync('a/b', 'a/c');
    log(fs.readFileSync('a/c/two', 'utf8'), fs.statSync('a/one').size, fs.existsSync('a/b'));
    log(fs.readdirSync('a', { withFileTypes: true }).map((entry) => [entry.name, entry.isFile()]));
    log(fs.readdirSync('a', { recursive: true }).sort(), fs.statSync('a').isDirectory());
    log(fs.statSync('none', { throwIfNoEntry: false }), fs.statSync('a').mtime instanceof Date);
  },
  errors(log) {
    const attempts = [
      () => fs.readFileSync('none'),
      () => fs.readFileSync('a'),
      () => fs.writeFileSync('none/file', ''),
      () => fs.writeFileSync('a', ''),
      () => fs.writeFileSync('a/one/file', ''),
      () => fs.openSync('a/one', 'wx'),
      () => fs.mkdirSync('a'),
      () => fs.rmdirSync('a'),
      () => fs.rmdirSync('a', { recursive: true }),
      () => fs.truncateSync(1),
      () => fs.rmdirSync('a/one'),
      () => fs.unlinkSync('a'),
      () => fs.readdirSync('a/one'),
      () => fs.renameSync('none', 'other'),
      () => fs.renameSync('a/one', 'a/c'),
      () => fs.accessSync('none'),
      () => fs.writeSync(fs.openSync('a/one', 'r'), 'x'),
      () => fs.fsyncSync(9999),
    ];
    for (const attempt of attempts) log(messageOf(attempt));
    log(
      codeOf(() => fs.rmSync('a')),
      codeOf(() => fs.readFileSync({})),
    );
    log(
      codeOf(() => fs.writeFileSync('b', 5)),
      codeOf(() => fs.openSync('b', 'z')),
    );
  },
  'positions and truncation'(log) {
    const fd = fs.openSync('positions', 'w+');
    fs.writeSync(fd, 'abcdef');
    fs.writeSync(fd, 'X', 1);
    fs.writeSync(fd, Buffer.from('YZ'), 1, 1, 8);
    fs.writeSync(fd, 'g');
    const read = Buffer.alloc(12);
    log(fs.readSync(fd, read, 0, 12, 0), read.toString('latin1'));
    fs.ftruncateSync(fd, 3);
    fs.fsyncSync(fd);
    log(fs.fstatSync(fd).size, fs.readFileSync('positions', 'utf8'));
  },
  'an open file follows a rename and outlives a removal'(log) {
    const fd = fs.openSync('before', 'a+');
    fs.renameSync('before', 'after');
    fs.writeSync(fd, 'one');
    log(fs.readFileSync('after', 'utf8'));
    fs.unlinkSync('after');
    fs.writeSync(fd, 'two');
    log(fs.fstatSync(fd).size, fs.existsSync('after'));
  },
  async 'callbacks come after ticks'(log) {
    const done = new Promise((resolve) => fs.stat('none', resolve)).then(({ code }) => log(code));
    process.nextTick(log, 'tick');
    await done;
    log(await promisify(fs.read)(fs.openSync('a/one'), Buffer.alloc(2), 0, 2, 2));
  },
  async 'promises and handles'(log) {
    const handle = await promises.open('handle', 'a+');
    log((await handle.write('line\n')).bytesWritten);
    await handle.appendFile('more\n');
    await handle.sync();
    log((await handle.stat()).size);
    await handle.close();
    log(await handle.stat().catch(({ code }) => code));
    for await (const line of (await promises.open('handle')).readLines()) log(line);
    const directory = await promises.open('.');
    await directory.sync();
    await directory.close();
    await promises.rm('a', { recursive: true });
    log(await promises.readdir('a').catch(({ code }) => code));
  },
  async 'an inode follows its file'(log) {
    fs.writeFileSync('log', 'a');
    const [writer, reader] = [fs.openSync('log', 'a'), fs.openSync('log')];
    const before = fs.statSync('log');
    await sleep(30);
    fs.renameSync('log', 'log.1');
    fs.writeFileSync('log', 'new');
    const { ino, ctimeMs, mtimeMs } = fs.statSync('log.1');
    log(ino === before.ino, ino === fs.statSync('log').ino);
    log(ctimeMs > before.ctimeMs, mtimeMs === before.mtimeMs);
    fs.renameSync('log', 'log.1');
    fs.writeSync(writer, 'b');
    fs.fchmodSync(writer, 0o400);
    log(fs.fstatSync(reader).ino === ino, fs.fstatSync(reader).nlink);
    log(fs.readFileSync(reader, 'utf8'), fs.statSync('log.1').mode === before.mode);
  },
  async streams(log) {
    const output = watch(fs.createWriteStream('stream'), 'open ready finish close', log);
    output.write('one ');
    await event(output.end('two'), 'close');
    log(await text(fs.createReadStream('stream', { start: 2 })));
    await event(watch(fs.createReadStream('none'), 'open error close', log), 'close');
  },
});
