import type { Change } from './fork.ts';
import { durationUs } from '../../harness/experiment/amounts.ts';
import { StepError } from './breakpoint.ts';
import type { Stepper } from './stepper.ts';

/** One command of the interactive stepper. */
interface StepCommand {
  /** The full name, followed by its aliases. */
  readonly names: readonly [string, ...string[]];
  readonly args: string;
  readonly help: readonly string[];
  /** Executes the command and returns the lines to print, or undefined to end the session. */
  readonly execute: (
    stepper: Stepper,
    words: readonly string[],
  ) => readonly string[] | Promise<readonly string[]> | undefined;
}

const COMMANDS: readonly StepCommand[] = [
  {
    names: ['next', 'n', ''],
    args: '[N]',
    help: ['step forward one event, or N (also: Enter)'],
    execute: (stepper, [count]) => stepper.next(countOf(count)),
  },
  {
    names: ['back', 'b'],
    args: '[N]',
    help: ['step back one event, or N'],
    execute: (stepper, [count]) => stepper.back(countOf(count)),
  },
  {
    names: ['goto', 'g'],
    args: 'PLACE',
    help: ['go to an event (120), a time (1.2s), start, end, failure'],
    execute: (stepper, [where = '']) => stepper.goto(where),
  },
  {
    names: ['break', 'br'],
    args: '...',
    help: [
      'stop at: EVENT, node ID, message TYPE, topic NAME,',
      'state ID [FIELD]; without arguments: list them',
    ],
    execute: (stepper, words) => stepper.break(words),
  },
  {
    names: ['delete'],
    args: '[N]',
    help: ['delete breakpoint N, or all breakpoints'],
    execute: (stepper, [number]) =>
      stepper.delete(number === undefined ? undefined : countOf(number)),
  },
  {
    names: ['continue', 'c'],
    args: '',
    help: ['run to the next breakpoint'],
    execute: (stepper) => stepper.continue(),
  },
  {
    names: ['state', 's', 'inspect', 'i'],
    args: '[NODE]',
    help: ['show the state of nodes; * marks what just changed'],
    execute: (stepper, [node]) => stepper.inspect(node),
  },
  {
    names: ['why', 'w'],
    args: '[EVENT] [all]',
    help: ['show the chain of events that caused an event'],
    execute: (stepper, words) => {
      const number = words.find((word) => word !== 'all');
      const event = number === undefined ? undefined : countOf(number);
      return stepper.why(event, words.includes('all'));
    },
  },
  {
    names: ['details', 'd'],
    args: '',
    help: ['show the current event with its full payloads'],
    execute: (stepper) => stepper.details(),
  },
  {
    names: ['list', 'l'],
    args: '',
    help: ['show the current event again'],
    execute: (stepper) => stepper.here(),
  },
  {
    names: ['fork', 'f'],
    args: 'CHANGE [N]',
    help: [
      'rerun with message N of the event changed, and compare:',
      'drop, delay 50ms, or deliver (if it was lost)',
    ],
    execute: (stepper, words) => fork(stepper, words),
  },
  {
    names: ['take'],
    args: '',
    help: ['continue stepping in the last fork'],
    execute: (stepper) => stepper.take(),
  },
  {
    names: ['save'],
    args: 'FILE',
    help: ['write the plan of the last fork to a file'],
    execute: (stepper, [file = '']) => {
      if (file === '') throw new StepError('expected a file name: save FILE');
      return stepper.save(file);
    },
  },
  {
    names: ['help', 'h', '?'],
    args: '',
    help: ['show this help'],
    execute: () => helpLines(),
  },
  { names: ['quit', 'q', 'exit'], args: '', help: ['end the session'], execute: () => undefined },
];

/** Full names of all commands. */
export const commandNames: readonly string[] = COMMANDS.map(({ names: [name] }) => name);

/**
 * Executes one line of input. Any unambiguous prefix selects a command.
 * @returns the lines to print, or undefined to end the session
 * @throws StepError if the command is invalid
 */
export async function executeLine(
  stepper: Stepper,
  line: string,
): Promise<readonly string[] | undefined> {
  const [name = '', ...words] = line.trim().split(/\s+/);
  return await commandNamed(name).execute(stepper, words);
}

function commandNamed(name: string): StepCommand {
  const exact = COMMANDS.find(({ names }) => names.includes(name));
  if (exact !== undefined) return exact;
  const matching = COMMANDS.filter(({ names }) => names.some((known) => known.startsWith(name)));
  const [only] = matching;
  if (only !== undefined && matching.length === 1) return only;
  const which = matching.length === 0 ? commandNames : matching.map(({ names }) => names[0]);
  const what = matching.length === 0 ? 'unknown command' : 'ambiguous command';
  throw new StepError(`${what} "${name}"; choose one of ${which.join(', ')}`);
}

export function helpLines(): string[] {
  return COMMANDS.flatMap(({ names: [name, short = ''], args, help: [first, ...rest] }) => {
    const keys = short.length === 1 ? `${short}, ` : '   ';
    const left = `${keys}${name} ${args}`.padEnd(22);
    return [`${left}${first}`, ...rest.map((more) => ' '.repeat(22) + more)];
  });
}

function fork(stepper: Stepper, words: readonly string[]): Promise<string[]> {
  const [what = '', ...rest] = words;
  const span = what === 'delay' ? durationUs(rest[0] ?? '') : undefined;
  if (what === 'delay' && (span === undefined || span === 0)) {
    throw new StepError('expected a time: fork delay 50ms');
  }
  const change: Change | undefined =
    span !== undefined
      ? { kind: 'delay', byUs: span }
      : what === 'drop' || what === 'deliver'
        ? { kind: what }
        : undefined;
  if (change === undefined)
    throw new StepError('expected "fork drop", "fork delay 50ms" or "fork deliver"');
  const which = span === undefined ? rest[0] : rest[1];
  return stepper.fork(change, which === undefined ? undefined : countOf(which));
}

function countOf(text: string = '1'): number {
  const count = Number(text);
  if (/^\d+$/.test(text) && count >= 1) return count;
  throw new StepError(`expected a positive integer, not "${text}"`);
}
