/** The menus in which the user makes moves, such as crashing a node. Both views use them. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { NodeLook } from '../../../framework/pack/cluster-view.ts';
import type { MessageMove, Move, NodeMove } from '../../../framework/pack/moves.ts';
import { clockText } from '../time/clock-text.ts';
import type { DrawnMessage } from '../cluster/messages.ts';
import type { Player } from '../cluster/player.ts';
import type { Status } from '../model/states.ts';
import { Payload } from '../run/payload.tsx';

interface MenuProps {
  readonly player: Player;
  /** Closes the menu and applies the user's action, such as a crash. */
  readonly apply: (move: Move) => void;
}

/**
 * Returns the virtual time, in ms, for a fault that the user injects now. It is just after the last
 * event that playback has shown.
 */
export function moveTime({ cursorUs, scene, record }: Player): number {
  const lastUs = scene.model.data.timeUs[record] ?? 0;
  return Math.max(Math.round(cursorUs), lastUs + 1) / 1000;
}

const NODE_MOVES: Readonly<Record<Status, readonly (readonly [NodeMove['do'], string])[]>> = {
  up: [
    ['crash', 'Crash'],
    ['pause', 'Pause'],
  ],
  paused: [
    ['resume', 'Resume'],
    ['crash', 'Crash'],
  ],
  down: [['restart', 'Restart']],
};

interface NodeMenuProps extends MenuProps {
  readonly node: string;
  /** True if the node may have timers that the view does not draw, as in a user's code. */
  readonly hasUnknownTimers: boolean;
}

export function NodeMenu({ player, apply, node, hasUnknownTimers }: NodeMenuProps): VNode {
  const { scene, record } = player;
  const atMs = moveTime(player);
  const others = scene.cluster.nodes.map(({ id }) => id).filter((id) => id !== node);
  const status = scene.statusAfter(node, record);
  const { looks } = scene.cluster.nodes.find(({ id }) => id === node) ?? {};
  const look = looks && scene.valueAfter<NodeLook>(looks, record);
  const hasTimer = status === 'up' && (hasUnknownTimers || look?.timer !== undefined);
  return (
    <>
      <p>
        <b>{player.named(node)}</b> <span class="dim">at {clockText(player.cursorUs)}</span>
      </p>
      <p class="actions">
        {NODE_MOVES[status].map(([kind, label]) => (
          <button key={kind} type="button" onClick={() => apply({ do: kind, node, atMs })}>
            {label}
          </button>
        ))}
        {hasTimer && (
          <button
            type="button"
            title="Skips the node's clock ahead to its next timeout or heartbeat."
            onClick={() =>
              apply({ do: 'timeout', node, atMs, ...(!look?.timer && { untilSend: true }) })
            }
          >
            Time out
          </button>
        )}
        {status !== 'down' && others.length > 0 && (
          <button
            type="button"
            onClick={() => apply({ do: 'partition', sides: [[node], others], atMs })}
          >
            Isolate
          </button>
        )}
      </p>
    </>
  );
}

export function MessageMenu(props: MenuProps & { readonly message: DrawnMessage }): VNode {
  const { player, apply, message } = props;
  const { from, to, type, label, sent, flight } = message;
  return (
    <>
      <p>
        <b>{player.named(label)}</b> <span class="dim">{player.named(`${from} → ${to}`)}</span>
      </p>
      <div class="payload" tabIndex={0} role="group" aria-label={`Fields of ${type}`}>
        {type !== label && <p class="fine-print">{type}</p>}
        <Payload app={player.app} record={sent} />
      </div>
      <MessageActions {...{ player, apply, flight }} hasFocus />
    </>
  );
}

interface MessageProps extends MenuProps {
  /** The index of the message in `RunModel.flights`. */
  readonly flight: number;
  readonly hasFocus?: boolean;
}

/** The buttons that drop, duplicate or delay a message. */
export function MessageActions({ player, apply, flight, hasFocus = false }: MessageProps): VNode {
  const { data, flights } = player.app.model;
  const { from = '', to = '', label: type, n = 0 } = data.record(flights.sent[flight]!);
  const [delayMs, setDelayMs] = useState(() => suggestedDelayMs(player, flight));
  const change = (kind: MessageMove['do']): void =>
    apply({ do: kind, from, to, type, n, ...(kind === 'delay' && { delayMs }) });
  if (flights.fateOf(flight) === 'lost') return <p class="dim">This message is lost.</p>;
  return (
    <p class="actions">
      <button type="button" autofocus={hasFocus} onClick={() => change('drop')}>
        Drop
      </button>
      <button type="button" onClick={() => change('duplicate')}>
        Duplicate
      </button>
      <button type="button" disabled={!(delayMs >= 0)} onClick={() => change('delay')}>
        Delay
      </button>
      <label>
        <input
          type="number"
          min="0"
          step="any"
          aria-label="Delay in ms"
          value={delayMs}
          onInput={({ currentTarget }) => setDelayMs(currentTarget.valueAsNumber)}
        />{' '}
        ms
      </label>
    </p>
  );
}

/**
 * Returns the delay to offer for a message: the shortest of 10, 100 and 1000 ms that is more than
 * four times the message's latency and more than 1/30 of the run's length.
 */
function suggestedDelayMs({ scene }: Player, flight: number): number {
  const { data, flights } = scene.model;
  const tookMs = (flights.untilUs[flight]! - flights.fromUs[flight]!) / 1000;
  return [10, 100, 1000].find((ms) => ms > 4 * tookMs && ms * 30_000 > data.endUs) ?? 1000;
}

const SIDES = ['Side A', 'Both', 'Side B'] as const;
type Side = (typeof SIDES)[number];

/**
 * A menu in which the user assigns each node to one side of a new network partition. Initially the
 * servers are split into a majority and a minority. A single server is split from its clients.
 */
export function PartitionMenu({ player, apply }: MenuProps): VNode {
  const { servers, clients } = player.scene;
  const [sides, setSides] = useState(() => {
    const split = servers.map(({ id }, i): [string, Side] => [
      id,
      i < Math.floor(servers.length / 2) ? 'Side A' : 'Side B',
    ]);
    const ofClients = servers.length === 1 ? 'Side A' : 'Both';
    return new Map([...split, ...clients.map(({ id }): [string, Side] => [id, ofClients])]);
  });
  const on = (side: Side): string[] => [...sides.keys()].filter((id) => sides.get(id) === side);
  const [a, b] = [on('Side A'), on('Side B')];
  const atMs = moveTime(player);
  return (
    <>
      <p>
        <b>Partition the network</b> <span class="dim">at {clockText(player.cursorUs)}</span>
      </p>
      <div class="sides">
        {[...sides].map(([id, chosen]) => (
          <div key={id} role="radiogroup" aria-label={player.named(id)} data-side-of={id}>
            <b>{player.named(id)}</b>
            {SIDES.map((side) => (
              <label key={side}>
                <input
                  type="radio"
                  name={id}
                  checked={side === chosen}
                  onChange={() => setSides(new Map(sides).set(id, side))}
                />
                {side}
              </label>
            ))}
          </div>
        ))}
      </div>
      <p class="fine-print">A node marked “Both” can reach both sides.</p>
      <p class="actions">
        <button
          type="button"
          class="primary"
          disabled={a.length === 0 || b.length === 0}
          onClick={() => apply({ do: 'partition', sides: [a, b], atMs })}
        >
          Split
        </button>
        <button
          type="button"
          title="Drops the messages from side A to side B, but not those in the other direction."
          disabled={a.length === 0 || b.length === 0}
          onClick={() => apply({ do: 'cut', from: a, to: b, atMs })}
        >
          Cut only A → B
        </button>
      </p>
    </>
  );
}

export function RequestMenu({ player, apply }: MenuProps): VNode {
  return (
    <div class="menu-list">
      {player.scene.cluster.requests.map(({ label, intent }) => (
        <button
          key={label}
          type="button"
          onClick={() => apply({ do: 'request', intent, atMs: moveTime(player) })}
        >
          {player.named(label)}
        </button>
      ))}
    </div>
  );
}
