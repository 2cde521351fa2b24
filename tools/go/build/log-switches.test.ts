import { expect, test } from 'vitest';
import { logSwitchesIn, switchVariables, withSwitchesOn } from './log-switches.ts';

function switched(source: string, wanted?: string): string {
  return withSwitchesOn(source, 'util.go', logSwitchesIn('util.go', source, wanted));
}

test.each([
  ['const Debug = false // why\n', 'const Debug = true // why\n'],
  ['const Debug = 0\r\n', 'const Debug = 1\r\n'],
  ['var enableLog bool = false', 'var enableLog bool = true'],
  [
    'const (\n\tRAFT_DEBUG = false\n\tisUp = false\n)',
    'const (\n\tRAFT_DEBUG = true\n\tisUp = false\n)',
  ],
])('%j is turned on', (source, expected) => {
  expect(switched(source)).toBe(expected);
});

test.each([
  'const (\n\tDebug = 0\n\tInfo = 1\n)',
  '// const Debug = false',
  'func f() {\n\tvar debug = false\n}',
  'const lastLogIndex = 0',
  'const enableLogCompaction = false',
  'const DisableDebug = false',
])('%j is not a switch', (source) => {
  expect(switched(source)).toBe(source);
});

test('a switch with another name or value can be named', () => {
  const source = 'const chatty = false\nconst level = Quiet\nconst Debug = false';

  expect(switched(source, 'chatty')).toBe(source.replace('false', 'true'));
  expect(switched(source, 'level=3')).toBe(source.replace('Quiet', '3'));
});

test('an environment variable is set, unless it has nothing to do with logging', () => {
  const source = 'var v, home = os.Getenv("VERBOSE"), os.Getenv("HOME")';

  expect(switchVariables(logSwitchesIn('util.go', source))).toEqual({ VERBOSE: '1' });
  expect(switchVariables(logSwitchesIn('util.go', source, 'HOME=a=b'))).toEqual({ HOME: 'a=b' });
});
