import type { LogEntry } from '../core/messages.ts';
import type { Rules } from '../core/rules.ts';
import { type Durable, NOTHING } from '../core/state.ts';
import { Cores, type Message } from './cores.ts';
import { paperRules } from './paper-rules.ts';
import { Safety, SafetyViolation } from './safety.ts';
import { formatEvent, formatState, defaultCommand } from './transcript-lines.ts';

/**
 * Thrown for an invalid transcript. A transcript is a text file that lists inputs to some servers
 * and the expected output of each input:
 *
 * ```
 * # A comment, or the title.
 * servers 3
 * n1 log 1 1 4 term 5 vote n0       n1's initial state, with the term of each log entry
 *
 * > n0 ElectionTimeout              an input, followed by its indented output
 *   n0 writes term 1, vote n0
 *   v1 n0 -> n1 RequestVote term 1, last 0/0
 * > v1 arrives                      a message is only delivered when an input says so
 * ```
 *
 * The inputs are:
 * - `nX ElectionTimeout`, `nX HeartbeatTimeout`, `nX Start COMMAND` and `nX Snapshot INDEX`.
 * - `nX crashes`, which crashes and restarts the server.
 * - `nX disk`, which completes its oldest pending write if the header says `slow disks`.
 * - `MESSAGE arrives` (repeat it for a duplicate), `MESSAGE answered` and `MESSAGE lost`.
 * - `state` or `state nX`, which prints the state of all servers or of one.
 *
 * If a property of Figure 3 is violated, the transcript ends with a line that says so.
 */
export class TranscriptError extends Error {
  override readonly name = 'TranscriptError';

  constructor(line: number, problem: string) {
    super(`line ${line}: ${problem}`);
  }
}

/**
 * Runs a transcript and returns it with the actual output of each input. The result equals `text`
 * if all expectations hold.
 * @throws TranscriptError if the transcript is invalid
 */
export function runTranscript(text: string, rules?: Rules): string {
  const lines = text.replace(/\n$/, '').split('\n');
  const first = lines.findIndex((line) => line.startsWith('>'));
  const head = first < 0 ? lines : lines.slice(0, first);
  const session = new Session(head, rules);
  const output = [...head];
  for (const [offset, line] of lines.slice(head.length).entries()) {
    const number = head.length + offset + 1;
    if (session.isOver) break;
    if (line.startsWith('> ')) output.push(line, ...session.run(number, line.slice(2)));
    else if (line === '' || line.startsWith('#')) output.push(line);
    else if (!line.startsWith('  '))
      throw new TranscriptError(
        number,
        `cannot parse "${line}"; start a line with "> ", "#" or two spaces`,
      );
  }
  return `${output.join('\n')}\n`;
}

class Session {
  private readonly cores: Cores;
  private readonly safety = new Safety();
  private seen: string[] = [];
  /** True once a safety property was violated. The remaining inputs are then skipped. */
  isOver = false;

  constructor(head: readonly string[], rules: Rules = paperRules) {
    const { durable, areDisksSlow } = readHead(head);
    this.cores = new Cores({
      size: durable.length,
      rules,
      durable,
      areDisksSlow,
      see: (observed) => {
        this.seen.push(formatEvent(observed));
        this.safety.see(observed);
      },
    });
    this.safety.watch(this.cores);
  }

  /** Executes one input and returns its output lines. */
  run(number: number, input: string): string[] {
    this.seen = [];
    const [subject = '', verb = '', ...rest] = input.split(' ');
    try {
      if (subject === 'state') this.showState(verb);
      else if (/^n\d+$/.test(subject)) this.toServer(subject, verb, rest.join(' '));
      else this.toMessage(subject, verb);
      this.safety.check();
    } catch (error) {
      this.isOver = error instanceof SafetyViolation;
      if (this.isOver) this.seen.push(`VIOLATES ${(error as Error).message}`);
      else
        throw new TranscriptError(number, error instanceof Error ? error.message : String(error));
    }
    return this.seen.map((line) => `  ${line}`);
  }

  private showState(name: string): void {
    const chosen = name === '' ? this.cores.members : [this.cores.members[this.place(name)]!];
    this.seen = chosen.map(({ core }) => formatState(core.state));
  }

  private toServer(name: string, verb: string, argument: string): void {
    const { cores } = this;
    const at = this.place(name);
    if (verb === 'ElectionTimeout' || verb === 'HeartbeatTimeout') cores.input(at, { type: verb });
    else if (verb === 'Start') cores.input(at, { type: 'Start', command: argument });
    else if (verb === 'Snapshot') cores.snapshot(at, Number(argument));
    else if (verb === 'crashes') cores.crash(at);
    else if (verb === 'disk') cores.write(at);
    else throw new Error(`unknown server input "${verb}"`);
  }

  private toMessage(name: string, verb: string): void {
    const message = this.cores.messages.get(name);
    if (message === undefined) throw new Error(`no message named "${name}" has been sent`);
    if (verb === 'arrives') return this.cores.arrive(message);
    this.assertWaiting(message);
    if (verb === 'lost') return this.cores.lose(message);
    if (verb !== 'answered')
      throw new Error(`unknown message input "${verb}"; use arrives, answered or lost`);
    if (message.replies.length === 0) throw new Error(`${name} has no reply yet`);
    this.cores.answer(message);
  }

  private assertWaiting({ name, from, life, isSettled }: Message): void {
    if (isSettled) throw new Error(`n${from} has already received the outcome of ${name}`);
    if (this.cores.members[from]!.life !== life) {
      throw new Error(`n${from} has crashed since it sent ${name}`);
    }
  }

  private place(name: string): number {
    const at = Number(name.slice(1));
    if (this.cores.members[at] === undefined) throw new Error(`there is no server ${name}`);
    return at;
  }
}

interface Head {
  readonly durable: Durable[];
  areDisksSlow: boolean;
}

function readHead(lines: readonly string[]): Head {
  const head: Head = { durable: [], areDisksSlow: false };
  for (const [offset, line] of lines.entries()) {
    const [word = '', ...rest] = line.split(' ').filter((part) => part !== '');
    if (word === '' || word === '#') continue;
    const at = Number(word.slice(1));
    if (word === 'servers') head.durable.push(...Array<Durable>(Number(rest[0])).fill(NOTHING));
    else if (line === 'slow disks') head.areDisksSlow = true;
    else if (head.durable[at] !== undefined) head.durable[at] = readServer(offset + 1, rest);
    else throw new TranscriptError(offset + 1, `cannot parse the header line "${line}"`);
  }
  return head;
}

/**
 * Parses a server's initial state, such as `log 1 1 4 term 5 vote n0`. The term defaults to that of
 * the last entry.
 */
function readServer(number: number, words: readonly string[]): Durable {
  const fields = words.join(' ').matchAll(/(log|term|vote) ([\dn ]+)/g);
  const { log = '', term, vote } = Object.fromEntries([...fields].map((field) => field.slice(1)));
  const terms = String(log).split(' ').filter(Boolean).map(Number);
  const entries = terms.map((each, place): LogEntry => {
    return { term: each, command: defaultCommand(place + 1, each) };
  });
  const currentTerm = Number(term ?? terms.at(-1) ?? 0);
  const votedFor = vote === undefined ? undefined : Number(String(vote).trim().slice(1));
  if (terms.length === 0 && term === undefined) {
    throw new TranscriptError(number, 'expected "log", "term" or "vote" after the server name');
  }
  return { ...NOTHING, currentTerm, votedFor, entries };
}
