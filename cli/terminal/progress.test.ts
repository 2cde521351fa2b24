import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import type * as Progress from './progress.ts';

// The tests of one thread share their modules, and this one holds the state of a terminal.
const ownCopy = './progress.ts?own';
const { during, ProgressLine, setIdle, showSlowRun, watchTerminal } = (await import(
  ownCopy
)) as typeof Progress;

const ERASE = '\r\u001b[2K';
const streams = [process.stdout, process.stderr];
const usual = streams.map((stream) => ({ isTTY: stream.isTTY, write: stream.write.bind(stream) }));
let written: string[] = [];

/** Returns the output so far, and that of some further time. */
function outputWithin(ms: number): string[] {
  vi.advanceTimersByTime(ms);
  return written.splice(0);
}

beforeAll(() => {
  vi.useFakeTimers();
  const write = (text: string): boolean => written.push(text) > 0;
  for (const stream of streams) Object.assign(stream, { isTTY: true, write });
  watchTerminal('working', true);
});
beforeEach(() => {
  setIdle(false);
  process.stdout.write('start\n');
  written = [];
});
afterAll(() => {
  setIdle(true);
  vi.useRealTimers();
  for (const [i, stream] of streams.entries()) Object.assign(stream, usual[i]);
});

test('a terminal gets a line after a second of silence, and any output erases it', () => {
  expect(outputWithin(900)).toEqual([]);
  expect(outputWithin(200)).toEqual([`${ERASE}working`]);
  process.stdout.write('a result\n');
  expect(outputWithin(900)).toEqual([ERASE, 'a result\n']);
});

test('the line has the most exact status, with its age', async () => {
  const step = during('recording', new Promise((resolve) => setTimeout(resolve, 3500)));
  expect(outputWithin(3000).at(-1)).toBe(`${ERASE}recording (for 3 s)`);
  showSlowRun('seed 7');
  expect(outputWithin(500)).toEqual([`${ERASE}recording: seed 7`]);
  await step;
  const status = new ProgressLine();
  status.show('raft/quick');
  status.show('raft/stuck');
  expect(outputWithin(3000).at(-1)).toBe(`${ERASE}raft/stuck (for 3 s)`);
  status.stop();
  expect(outputWithin(100)).toEqual([`${ERASE}working (for 7 s)`]);
});

test.each([true, false])('an unfinished line is not overwritten (stdout.isTTY: %s)', (isTTY) => {
  process.stdout.isTTY = isTTY;
  process.stdout.write('..');
  process.stdout.isTTY = true;
  const shown = outputWithin(1100).join('');
  expect(shown).toContain('working');
  expect(shown).not.toContain('\r');
});

test('a command that waits for the user shows nothing', () => {
  setIdle(true);
  expect(outputWithin(5000)).toEqual([]);
  setIdle(false);
  expect(outputWithin(1100)).toEqual([`${ERASE}working`]);
});
