'use strict';
// npm only warns about a version of Node.js outside `engines`, so each entry point asks this file.

const oldest = require('../package.json').engines.node.slice('>='.length);
const [major, minor] = process.versions.node.split('.').map(Number);
const [oldestMajor, oldestMinor] = oldest.split('.').map(Number);

/** A sentence if this Node.js is too old. */
exports.nodeProblem =
  (major - oldestMajor || minor - oldestMinor) < 0
    ? `Node.js ${process.versions.node} is too old. Install Node.js ${oldest} or newer.`
    : undefined;
