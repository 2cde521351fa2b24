import type { ApplyMessage, Command } from '../../raft/index.ts';
import { hashString, type Problem } from '../../sim/index.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import { jsonText } from '../../framework/common/value-text.ts';
import { isSameJson, plainJson } from '../../sim/network/canonical-json.ts';

export type Judge = Pick<Tester<unknown, unknown>, 'expect' | 'count' | 'probe'>;

/** Records the first command applied at each index. All other servers must apply the same one. */
export class Chosen {
  /** The commands as JSON, by log index. The first real index is 1. */
  readonly commands: string[] = [''];
  /** For each log index, a hash of all commands up to that index. */
  readonly hashes: string[] = ['0'];
  /** Called with each command when the first server applies it. */
  onChosen: ((command: Command) => void) | undefined = undefined;
  /** The server that first applied each index. */
  private readonly firstServers = new Map<number, string>();

  isChosen(index: number): boolean {
    return index < this.commands.length;
  }

  is(index: number, command: Command): boolean {
    return isSameJson(this.commands[index], plainJson(command));
  }

  /**
   * Records the command at `index`, or compares it with the recorded one. Returns a description of
   * the mismatch, or undefined if there is none.
   */
  disagreement(server: string, index: number, command: Command): Problem | undefined {
    const text = plainJson(command);
    if (this.isChosen(index)) {
      const chosen = this.commands[index]!;
      if (isSameJson(chosen, text)) return undefined;
      const other = `where another server applied ${shorten(chosen)}`;
      return {
        kind: `${server} applies ${shorten(text)} at index ${index}, ${other}`,
        subject: { node: server, index },
        message:
          `${server} applied ${quoteCommand(text)} at index ${index}, but ` +
          `${this.firstServers.get(index)} applied ${quoteCommand(chosen)} at that index`,
      };
    }
    this.firstServers.set(this.commands.length, server);
    this.commands.push(text);
    this.onChosen?.(command);
    const before = this.hashes.at(-1)!;
    this.hashes.push(hashString(`${before}/${text}`).toString(16));
    return undefined;
  }
}

/** Formats the JSON of a command for a message. */
function quoteCommand(json: string): string {
  return /^[[{]/.test(json) ? jsonText(json, 60) : shorten(json);
}

/** Truncates a string to 30 characters for use in a failure message. */
export function shorten(text: string): string {
  return text.length <= 30 ? text : `${text.slice(0, 30)}...`;
}

/** Matches what {@link Service.snapshot} returns. */
const SNAPSHOT = /\{"index":(\d+),"hash":"([^"]*)"\}/;

interface ServiceOptions {
  readonly chosen: Chosen;
  /** True if a server may apply the same entry more than once. */
  readonly mayRepeat: boolean;
  /** True if a snapshot may take the service back to an earlier index. Default: false. */
  readonly mayRollBack?: boolean | undefined;
  /** True if Raft may persist data of its own around the service's snapshot. Default: false. */
  readonly mayWrapSnapshot?: boolean | undefined;
}

/**
 * The test service of one server incarnation. Like the applier in the course's tester, it checks
 * the entries that Raft applies. Its snapshots contain a hash of all applied commands.
 */
export class Service {
  lastApplied = 0;
  private readonly t: Judge;
  private readonly id: string;
  private readonly chosen: Chosen;
  private readonly mayRepeat: boolean;
  private readonly mayRollBack: boolean;

  /** @param snapshot the snapshot that Raft has persisted, if any */
  constructor(
    t: Judge,
    id: string,
    { chosen, mayRepeat, mayRollBack = false, mayWrapSnapshot = false }: ServiceOptions,
    snapshot: string | undefined,
  ) {
    this.t = t;
    this.id = id;
    this.chosen = chosen;
    this.mayRepeat = mayRepeat;
    this.mayRollBack = mayRollBack;
    if (snapshot === undefined) return;
    const unwrapped = mayWrapSnapshot ? SNAPSHOT.exec(snapshot)?.[0] : undefined;
    this.restore(unwrapped ?? snapshot, 'persisted');
  }

  take(message: ApplyMessage): void {
    if (message.kind === 'snapshot') return this.takeSnapshot(message);
    const { t, id, chosen, lastApplied, mayRepeat } = this;
    const { index, command } = message;
    const isAgain = mayRepeat && index >= 1 && index <= lastApplied;
    t.expect(
      'entries are applied in index order, without gaps',
      index === lastApplied + 1 || isAgain,
      () => ({
        kind: `${id} applies index ${index} after ${lastApplied}`,
        subject: { node: id, index: [index, lastApplied], field: 'lastApplied' },
        message:
          `${id} applied index ${index} right after index ${lastApplied}; expected ` +
          `index ${lastApplied + 1}`,
      }),
    );
    const problem = chosen.disagreement(id, index, command);
    t.expect('all servers apply the same commands', problem === undefined, () => problem ?? '');
    this.lastApplied = Math.max(lastApplied, index);
  }

  /** Returns a snapshot of the commands up to `index`, which defaults to the last applied index. */
  snapshot(index: number = this.lastApplied): string {
    return JSON.stringify({ index, hash: this.chosen.hashes[index]! });
  }

  private takeSnapshot({ index, snapshot }: ApplyMessage & { readonly kind: 'snapshot' }): void {
    const { t, id, lastApplied } = this;
    // Allow a snapshot that ends exactly at the last applied index. After a restart, Raft may
    // deliver the snapshot from which the service has already restored its state.
    const isInOrder = index >= lastApplied || this.mayRollBack;
    t.expect('entries are applied in index order, without gaps', isInOrder, () => ({
      kind: `${id} is taken back from index ${lastApplied} to a snapshot of ${index}`,
      subject: { node: id, index: [index, lastApplied], field: 'lastApplied' },
      message:
        `${id} delivered a snapshot that ends at index ${index}, although it had already ` +
        `applied index ${lastApplied}`,
    }));
    this.restore(snapshot, 'delivered');
    t.expect('all servers apply the same commands', this.lastApplied === index, () => ({
      kind: `${id} is given a snapshot of ${this.lastApplied} as one of ${index}`,
      subject: { node: id, index: [index, this.lastApplied] },
      message:
        `${id} delivered a snapshot with index ${index}, but the snapshot's content ends at ` +
        `index ${this.lastApplied}`,
    }));
    t.count('snapshots installed');
    t.probe('a snapshot was installed');
  }

  /**
   * Restores the service's state from a snapshot, and checks that Raft has not altered it.
   * @param source `delivered` if Raft applied the snapshot, `persisted` if it was read at a restart
   */
  private restore(snapshot: string, source: 'delivered' | 'persisted'): void {
    const { t, id, chosen } = this;
    const match = SNAPSHOT.exec(snapshot);
    t.expect('all servers apply the same commands', match !== null && match[0] === snapshot, () =>
      snapshot === ''
        ? `${id} ${source} an empty snapshot`
        : `${id} ${source} a snapshot that is not what a service passed to Snapshot: ` +
          shorten(plainJson(snapshot)),
    );
    const [index, hash] = [Number(match?.[1]), match?.[2]];
    t.expect('all servers apply the same commands', chosen.hashes[index] === hash, () => ({
      kind: `${id} restores a snapshot of ${index} that differs from what was applied`,
      subject: { node: id, index },
      message:
        `${id} restored a snapshot for index ${index} whose content differs from the ` +
        'commands that were applied up to that index',
    }));
    this.lastApplied = index;
  }
}
