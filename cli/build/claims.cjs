'use strict';
// A process claims a folder with an empty file that is named after its ID. The claim ends with the
// process, so that Ctrl-C and crashes need no cleanup.

const fs = require('node:fs');
const path = require('node:path');

const PREFIX = '.claim-';

/**
 * Claims a folder, and returns a function that releases it.
 * @type {(folder: string) => () => void}
 */
function claim(folder) {
  const file = path.join(folder, PREFIX + process.pid);
  fs.writeFileSync(file, '');
  return () => fs.rmSync(file, { force: true });
}

/**
 * Returns the IDs of the other live processes that have claimed a folder.
 * @type {(folder: string) => number[]}
 */
function claimants(folder) {
  const names = fs.readdirSync(folder).filter((name) => name.startsWith(PREFIX));
  return names.flatMap((name) => {
    const pid = Number(name.slice(PREFIX.length));
    if (isAlive(pid)) return pid === process.pid ? [] : [pid];
    fs.rmSync(path.join(folder, name), { force: true });
    return [];
  });
}

/** @type {(pid: number) => boolean} */
function isAlive(pid) {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return /** @type {NodeJS.ErrnoException} */ (error).code === 'EPERM';
  }
}

module.exports = { claim, claimants };
