// This file is CommonJS because only `require` loads a package both on demand and synchronously,
// in Node.js and in a bundle. A program that reads no CSV therefore never evaluates the parser.
module.exports = () => require('papaparse');
