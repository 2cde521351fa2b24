import * as fc from 'fast-check';

/** The default number of cases per property test. */
const numRuns = { fast: 50, deep: 2000 };

// The fast tests use a fixed seed, so that only a code change can make them fail. The deep tests
// use a new seed each time, and print it on failure.
if (process.env['FAULTLAB_DEEP'] === '1') fc.configureGlobal({ numRuns: numRuns.deep });
else {
  fc.configureGlobal({ numRuns: numRuns.fast, seed: 65_840 });
  process.env['FAULTLAB_SEED'] = '1';
}

// Many tests record what a scenario does in their own variables, and others check determinism.
process.env['FAULTLAB_REPEAT'] = '0';
// Shrinking would add seconds to each failing command. The tests of that step turn it on.
process.env['FAULTLAB_NO_SHRINK'] = '1';
// With this variable, Node.js loads certificates at the start of every child
// process. No test makes a TLS connection from Node.
delete process.env['NODE_EXTRA_CA_CERTS'];
