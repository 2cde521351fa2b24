import type { Hint } from '../../framework/pack/pack.ts';

/** Hints for failures that the simulator itself detects, in any lab. */
export const worldHints: readonly Hint[] = [
  {
    checks: ['uncaught error'],
    when: ({ stack = '' }) => / has not returned for \d/.test(stack),
    guarantee: 'no code blocks while it holds a lock that other code needs',
    source: "the course's advice on locks",
    tests: [],
    questions: [
      'What is the goroutine that holds the lock waiting for?',
      "Does the code that would unblock the lock's holder need the same lock?",
    ],
  },
  {
    checks: ['uncaught error', 'stray rejection', 'the scenario throws'],
    guarantee: 'no exception escapes from a handler or task of the code under test',
    source: "an uncaught exception or panic ends a real server's process",
    tests: [],
    questions: [],
  },
  {
    checks: ['leak'],
    guarantee: 'a node uses only its env for time, randomness and communication',
    source: 'docs/determinism.md',
    tests: [],
    questions: ['Which line uses a host API (Date, Math.random, a timer) instead of the env?'],
  },
  {
    checks: ['hang', 'time stands still', 'out of memory', 'worker exited', 'worker crashed'],
    guarantee: 'every task either finishes or waits on an operation of its env',
    source: 'virtual time advances only while all tasks wait',
    tests: [],
    questions: [
      'What ends each loop if its condition never becomes true?',
      'Does every iteration of a polling loop sleep for some virtual time?',
    ],
  },
  {
    checks: ['the run finishes'],
    guarantee: 'every operation returns, as long as enough servers are up and connected',
    source: 'the labs: a test takes 120 s at most',
    tests: [],
    questions: [],
  },
];
