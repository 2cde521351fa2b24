'use strict';
// npm only warns about a version of Node.js outside `engines`, so each entry point asks this file.

const oldest = Number(require('../package.json').engines.node.slice('>='.length));

/** A sentence if this Node.js is too old. */
exports.nodeProblem =
  Number.parseInt(process.versions.node, 10) < oldest
    ? `Node.js ${process.versions.node} is too old. Install Node.js ${oldest} or newer.`
    : undefined;
