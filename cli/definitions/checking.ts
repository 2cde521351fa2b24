/** Options and help of the commands that check linearizability and determinism. */
import { Option, type Command } from 'commander';
import { withFixtureOptions } from '../options/fixture-options.ts';
import { SCENARIO } from './shared.ts';
import { OutputOption } from '../options/output-options.ts';

/**
 * The models are listed by hand so that printing the help does not load the checker. A test
 * compares this list with the checker's models.
 */
const CHECK_HELP = `
Models:
  versioned-kv         get and versioned put, exactly as lab 2 specifies them
  versioned-kv-lab     get and versioned put, as the official tests check them
  lock                 acquire, and release by the owner
  mutex                acquire, and release by any client
  register             read, write
  cas-register         read, write, compare-and-set
  write-once-register  read, write; only the first write takes effect
  append               get, put and append on strings
  append-list          read a list, append an element
  log                  append (returns the index), get at an index, read
  set                  add, remove, contains, read
  queue                enqueue, dequeue, Jepsen's drain; first in, first out
  counter              add, read
  list-append          transactions that read lists and append to them
  rw-register          transactions that read and write registers
  ./bank.ts            your own model, exported by that file

Levels, from the strongest (the default) to the weakest:
  register, cas-register, versioned-kv, append-list:
    linearizable, sequential, causal+, causal
  list-append, rw-register:
    strict-serializable, serializable, snapshot-isolation, read-committed,
    read-uncommitted; also repeatable-read, and Elle's strong-LEVEL (real-time order)
    and strong-session-LEVEL (each client's order)

Exit codes: 0 the level holds, 1 it is violated, 2 inconclusive or empty history,
64 bad input. docs/formats.md describes the file formats.`;

export function addCheck(root: Command): void {
  root
    .command('check')
    .description('check a recorded history for linearizability or another level')
    .argument('<file>', 'the history file, optionally gzipped, or - for standard input')
    .option(
      '--model <name>',
      'the specification to check against: a model listed below, or a file that exports one ' +
        '(default: the model of the run that recorded the history, or else a detected one)',
    )
    .addOption(
      new Option('--format <format>', 'file format; detected from the content by default').choices([
        'jsonl',
        'jepsen',
        'porcupine-kv',
        'textbook',
      ]),
    )
    .option('--consistency <level>', 'the level to check, as listed below (default: the strongest)')
    .option('--initial <state>', 'initial state of each object, as JSON or a plain string')
    .option('--max-steps <n>', 'give up with the verdict "unknown" after this many search steps')
    .option(
      '--timeout <duration>',
      'give up with the verdict "unknown" after this time, such as 30s',
    )
    .option('--closed-maybe', 'assume that a put cannot take effect after it returned ErrMaybe')
    .option('--search', 'use the general search even if the model has a faster exact algorithm')
    .option('--json', 'print the verdict, the reason and the operations as one line of JSON')
    .addOption(
      new OutputOption(
        '--html <file>',
        'also write a page that shows the history and its linearization',
      ),
    )
    .addHelpText('after', CHECK_HELP)
    .action(async (file, options) => {
      const { checkCommand } = await import('../commands/check/check.ts');
      process.exitCode = await checkCommand(file, options);
    });
}

export function addVerify(root: Command): void {
  const command = root
    .command('verify')
    .description('check that a seed always produces the same run')
    .argument('<scenario>', SCENARIO)
    .option('--seed <seed>', 'any string or number (default: 1)')
    .option('--seeds <from..to>', 'verify each seed of a range')
    .option('--count <n>', 'verify seeds 1 to n')
    .option('--json', 'print the digests (run hashes) as one line of JSON');
  withFixtureOptions(command).action(async (scenario, options) => {
    const { verifyCommand } = await import('../commands/verify.ts');
    process.exitCode = await verifyCommand(scenario, options);
  });
}
