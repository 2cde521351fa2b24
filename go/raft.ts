import type {
  Apply,
  ApplyMessage,
  Command,
  MakeRaft,
  Raft,
  ServerState,
  StartResult,
} from '../raft/index.ts';
import { handlersOf } from './handlers.ts';
import { Inside, type Meaning } from './inside.ts';
import { Life, type Start } from './life.ts';
import type { Memory, Shape } from './memory.ts';
import type { Frame } from './node-instance.ts';
import { saverOf } from './saver.ts';
import { commandIn, commandText, textIn, utf8 } from './text.ts';

/** What is known of the inside of a Raft, or who wants to know. */
export interface InsideOptions {
  /** Absent = it shows no view. */
  readonly meaning?: Meaning | undefined;
  readonly seen?: (server: { readonly memory: () => Memory; readonly shape: Shape }) => void;
}

/** Layer 3 of a module: its Raft, as the scenarios know one. */
export function raftOf(start: Start, { meaning, seen }: InsideOptions = {}): MakeRaft {
  const make: MakeRaft = (env, peers, me, persister, apply): Raft => {
    const life = new Life(env, start, {
      save: saverOf(persister, textIn),
      apply: (frame) => hand(apply, frame, () => life.ask('taken', 0, [])),
    });
    life.reach(peers);
    const ids = peers.map(({ id }) => id).join(' ');
    life.makeServer('raft', me, ids, persister.readState(), utf8(persister.readSnapshot() ?? ''));
    const { shape, memory } = life;
    if (shape !== undefined) seen?.({ memory, shape });
    const inside = insideOf(life, meaning);
    const startInTime = (command: Command, done: (result: StartResult) => void): void =>
      life.askSoon('start', [utf8(commandText(command))], ({ parts: [numbers] }) => {
        const [index = 0, term = 0, isLeader] = numbers!.split(' ').map(Number);
        done({ index, term, isLeader: isLeader === 1 });
      });
    return {
      start(command): StartResult {
        let result: StartResult | undefined;
        startInTime(command, (answer) => void (result = answer));
        if (result === undefined) throw new Error('Start has to wait: somebody holds the lock');
        return result;
      },
      startInTime,
      getState: stateOf(life),
      snapshot: (index, content) => life.ask('snapshot', index, [utf8(content)]),
      handlers: handlersOf(life),
      ...insideView(inside),
    };
  };
  return Object.assign(make, { isSynchronous: true });
}

/** What GetState says; while somebody holds the lock, what it said before. */
export function stateOf(life: Life): () => ServerState {
  let last: ServerState = { term: 0, isLeader: false };
  return () => {
    life.askSoon('state', [], ({ parts: [numbers] }) => {
      const [term = 0, isLeader] = numbers!.split(' ').map(Number);
      last = { term, isLeader: isLeader === 1 };
    });
    return last;
  };
}

/**
 * The state of a Raft that runs in a program, looked at after each entry.
 * @param hasService whether its service is in the same program
 */
export function insideOf(
  life: Life,
  meaning: Meaning | undefined,
  hasService = false,
): Inside | undefined {
  const { shape, memory } = life;
  if (shape === undefined || meaning === undefined) return undefined;
  const inside = new Inside(memory, shape, meaning, hasService ? life : undefined);
  life.looked = () => inside.look();
  return inside;
}

export function insideView(inside: Inside | undefined): Pick<Raft, 'view'> {
  return inside === undefined ? {} : { view: () => inside };
}

function hand(apply: Apply, { id, n, parts }: Frame, taken: () => void): void {
  const [snapshot, command] = parts;
  const message: ApplyMessage =
    command === undefined
      ? { kind: 'snapshot', index: n, term: id, snapshot: textIn(snapshot!) }
      : { kind: 'command', index: n, command: commandIn(textIn(command)) };
  void apply(message, taken);
}
