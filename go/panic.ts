import { READ_ATTEMPT } from './no-file-system.ts';

/** A goroutine, as Go prints it. */
interface Goroutine {
  /** `goroutine 7 [sync.Mutex.Lock]` */
  readonly title: string;
  /** Functions of the solution that it is in, with their places; innermost first. */
  readonly frames: readonly string[];
  /** It is in the function that makes a layer. */
  readonly isMaking: boolean;
}

/** What solutions call the questions that should not take long. */
const ASKED: Readonly<Record<string, string>> = {
  start: 'Start',
  state: 'GetState',
  done: 'Done',
  make: 'the function that makes the server',
};

/** What a goroutine is at that looks again and again; see shims/host/loop.go. */
const BUSY = '[a loop that does not wait]';

/** What goroutines wait for that stand in each other's way, and not for time to pass. */
const BLOCKED = /\[(a loop|sync\.(RW)?Mutex\.R?Lock|semacquire|chan send|chan receive)/;

/** What Go says of what a server here does not have, and what its author should read. */
const LACKS: readonly (readonly [RegExp, string])[] = [
  [/: not implemented on js$/, ': there are no files here'],
  [/ on \[::1\]:53: .*$/, ': there are no sockets here, and no network but labrpc'],
  [
    /(?<=dial \w+ \S+): .*connection refused$/i,
    ': there are no sockets here, and no network but labrpc',
  ],
  [/: executable file not found in \$PATH$/, ': there are no other programs here'],
];

function inWords(line: string): string {
  return LACKS.reduce((text, [theirs, ours]) => text.replace(theirs, ours), line);
}

/** Go itself prints this line, and what goroutines are at behind it; see node-patches.ts. */
function endIn(printed: readonly string[]): number {
  return printed.findIndex((line) => /^(panic: |fatal error: |exit code \d+$)/.test(line));
}

/** What a program itself has printed. */
export function beforeEnd(printed: readonly string[]): readonly string[] {
  const from = endIn(printed);
  return from === -1 ? printed : printed.slice(0, from);
}

/** A program in Go has ended by itself: an error of its node, with what it said. */
export class GoPanic extends Error {
  readonly exitCode: number;
  readonly isPanic: boolean;
  readonly summary: string;

  /** @param module the name of the solution's module, with which its places begin */
  constructor(exitCode: number, printed: readonly string[], module: string) {
    const from = endIn(printed);
    const cause = inWords(printed[from] ?? 'exit code');
    const own = beforeEnd(printed);
    const said = [own.find((line) => line.startsWith(READ_ATTEMPT)), inWords(own.at(-1) ?? '')];
    const ends = [`the program ends itself with exit code ${exitCode}`, ...said];
    const isExit = cause.startsWith('exit code');
    super(isExit ? ends.filter((part) => part !== undefined && part !== '').join('; ') : cause);
    this.name = 'Error';
    // The first goroutine is the one that has failed.
    const [failed] = goroutinesIn(printed.slice(Math.max(0, from)), module);
    const where = failed === undefined ? [] : [...failed.frames, `    in ${failed.title}`];
    this.stack = [this.message, ...where].join('\n');
    this.exitCode = exitCode;
    this.isPanic = !isExit;
    this.summary = [this.message, ...(failed?.frames.slice(0, 1) ?? [])]
      .map((line) => line.trim())
      .join(' ');
  }
}

/** A program in Go does not answer any more, because its goroutines wait for each other. */
export class Standstill extends Error {
  /** The same in a line, with where the lock was taken, if the program has noted that. */
  readonly line: string;
  /** It is none: a coordinator's Done may wait for the end of the job, though not for a lock. */
  readonly isAllowed: boolean;

  constructor(question: string, ms: number, printed: readonly string[], module: string) {
    const name = ASKED[question] ?? question;
    const all = goroutinesIn(printed, module).filter(({ frames }) => frames.length > 0);
    const isBusy = all.some(({ title }) => title.includes(BUSY));
    const waits =
      question === 'make'
        ? 'it has to return at once, and leave what waits to goroutines'
        : 'a goroutine waits while it holds the lock';
    const why = isBusy ? 'a loop does not end' : waits;
    super(`${name} has not returned for ${ms / 1000} s: ${why}`);
    this.name = 'Error';
    this.isAllowed = question === 'done' && !all.some((one) => isInDone(one) && isForLock(one));
    const blocked = all.filter(({ title, isMaking }) =>
      question === 'make' ? isMaking : BLOCKED.test(title),
    );
    // Who waits for a channel may hold the lock that the others wait for, or who took it before.
    const told = blocked.toSorted(
      (a, b) => Number(isForLock(a)) - Number(isForLock(b)) || b.frames.length - a.frames.length,
    );
    // Many wait at the same place.
    const places = new Map<string, string>();
    for (const { title, frames } of told) {
      const place = frames.slice(0, 2).join('\n');
      if (!places.has(place)) places.set(place, `    in ${title}`);
    }
    this.stack = [this.message, ...[...places].slice(0, 4).flat()].join('\n');
    const held = printed.flatMap((line) => /^lock taken at (.*)$/.exec(line)?.[1] ?? []);
    const locks = held.length > 1 ? 'the locks taken there are' : 'the lock taken there is';
    const where = `at ${held.join(' and ')}: ${name} has not returned for ${ms / 1000} s: ${locks}`;
    this.line = held.length === 0 ? this.message : `${where} still held`;
  }
}

function isForLock({ title }: Goroutine): boolean {
  return title.includes('Lock');
}

function isInDone({ frames }: Goroutine): boolean {
  return frames.at(-1)!.includes('.Done (');
}

/** Go says function and place in two lines. */
function goroutinesIn(lines: readonly string[], module: string): Goroutine[] {
  const starts = [...lines.keys()].filter((i) => /^goroutine \d+/.test(lines[i]!));
  return starts.map((start) => {
    const frames: string[] = [];
    let title = lines[start]!.replace(/:$/, '');
    let isMaking = false;
    for (let i = start + 1; i + 1 < lines.length && lines[i] !== ''; i += 2) {
      if (lines[i]!.includes('/faultlab/host.pauseLoop')) title = title.replace(/\[.*\]/, BUSY);
      isMaking ||= lines[i]!.includes('/faultlab/program.Fill(');
      const place = /^\t(.*?:\d+)/.exec(lines[i + 1]!)?.[1] ?? '';
      // Those of Go's own library and of ours say nothing to the author.
      const isOwn = place.startsWith(`${module}/`) && !/\/(faultlab|labrpc|labgob)\//.test(place);
      if (!isOwn || lines[i]!.startsWith('created by ')) continue;
      frames.push(`    at ${lines[i]!.replace(/\([^()]*\)$/, '')} (${place})`);
    }
    return { title, frames, isMaking };
  });
}
