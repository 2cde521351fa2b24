import { Argument, Command, Option } from 'commander';
import { describe, expect, test } from 'vitest';
import { candidates, FILES } from './completion.ts';

const root = new Command('faultlab');
root
  .command('run')
  .argument('<scenario>')
  .option('--seed <seed>')
  .option('--bug <id>')
  .option('--disk <name>')
  .option('--impl <file>')
  .option('-j, --json')
  .addOption(new Option('--trace <level>').choices(['off', 'full']));
root.command('ruin');
root.command('hidden', { hidden: true });
root.command('shell').addArgument(new Argument('<shell>').choices(['bash', 'zsh']));
const bugs = root.command('bugs');
bugs.command('show').argument('<id>');
bugs.command('matrix').argument('[id...]').option('--scenario <name>');

const after = (line: string): string[] => candidates(root, line.split(' '));

describe('completing a command line', () => {
  test.each([
    ['ru', ['run', 'ruin']],
    ['run kv/ch', ['kv/chaos', FILES]],
    ['run kv/chaos --tr', ['--trace']],
    ['run kv/chaos --trace ', ['off', 'full']],
    ['run --trace off lock/ch', ['lock/chaos', FILES]],
    ['run kv/chaos --disk torn-', ['torn-4096']],
    ['run kv/chaos --impl ex', [FILES]],
    ['run kv/chaos --seed ', []],
    // `--json` takes no value, so the next word is an argument.
    ['run --json lock/ch', ['lock/chaos', FILES]],
    ['run -', ['--seed', '--bug', '--disk', '--impl', '--json', '-j', '--trace', '--help']],
    ['shell z', ['zsh']],
    ['bugs show LK1', expect.arrayContaining(['LK1'])],
    ['bugs matrix R13 LK1', expect.arrayContaining(['LK1'])],
    ['bugs matrix --scenario raft/hu', ['raft/hunt-5']],
    ['run kv/chaos --bug LK1', expect.arrayContaining(['LK1'])],
    ['hid', []],
    ['unknown x', []],
  ])('%s', (line, expected) => {
    expect(after(line)).toEqual(expected);
  });

  test('an empty line offers every command except hidden ones', () => {
    expect(after('')).toEqual(['run', 'ruin', 'shell', 'bugs', 'help']);
  });
});
