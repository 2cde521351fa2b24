/** Decides which nodes and messages to highlight for a tutorial lesson or for a failed check. */
import type { MessageHighlight } from '../../../framework/pack/lesson.ts';
import type { VisibleMessage } from './message-marks.tsx';
import type { DrawnMessage } from './messages.ts';
import type { Ring } from './member-mark.tsx';
import type { Emphasis, Player } from './player.ts';
import type { Scene } from './scene.ts';

/** Returns true if the run failed and playback has reached the moment of the failure. */
export function isAtFailure({ scene, record, isAtEnd }: Player): boolean {
  const { violation, data } = scene.model;
  return data.about.result.verdict !== 'pass' && (isAtEnd || record >= (violation ?? Infinity));
}

/**
 * Returns the highlight ring to draw around each node, by node ID. A node gets a ring if the
 * current lesson step points it out, or if it is involved in the run's violation.
 */
export function ringsOf(player: Player): Map<string, Ring> {
  const rings = new Map<string, Ring>();
  if (isAtFailure(player)) {
    for (const id of player.scene.model.failure?.nodes ?? []) rings.set(id, { isBad: true });
  }
  for (const highlight of player.state.emphasis?.highlights ?? []) {
    if (!('node' in highlight)) continue;
    rings.set(highlight.node, { ...rings.get(highlight.node), note: highlight.note });
  }
  return rings;
}

/**
 * Returns the messages to draw, which are normally those in flight at the current playback time. If
 * a lesson step has just ended and highlights something, only its highlighted messages are
 * returned.
 */
export function visibleMessages(player: Player): VisibleMessage[] {
  const { scene, state } = player;
  const { position, emphasis } = state;
  if (emphasis !== undefined && emphasis.highlights.length > 0) {
    return pinnedMessages(scene, emphasis);
  }
  // At a failure, hide the messages that are still in flight. They never arrived, so they cannot
  // have caused the failure.
  if (player.isAtEnd && isAtFailure(player)) return [];
  const { record } = player;
  const cuts = scene.cutsAfter(record);
  const isBlocked = ({ from, to }: DrawnMessage): boolean =>
    scene.statusAfter(to, record) === 'down' || cuts.some((cut) => cut.blocks(from, to));
  const visible = new Map<string, VisibleMessage>();
  for (const message of scene.messages) {
    if (scene.pacing.positionOf(message.sent) > position) break;
    const [from, until] = scene.pacing.spanOf(message);
    if (position >= until) continue;
    const { label } = message;
    // Identical messages that travel together are drawn as one.
    const key = `${message.from} ${message.to} ${label} ${message.fate} ${from} ${until}`;
    if (visible.has(key)) continue;
    const isDelayed = message.fate !== 'lost' && isBlocked(message);
    visible.set(key, { message, label, isDelayed, progress: (position - from) / (until - from) });
  }
  return [...visible.values()];
}

/**
 * Returns the messages that a lesson step points out, which are drawn as fixed arrows. If the step
 * has several message highlights, the arrows are numbered in order of time.
 */
export function pinnedMessages(scene: Scene, emphasis: Emphasis): VisibleMessage[] {
  const highlights = emphasis.highlights.filter((highlight) => 'message' in highlight);
  const keyOf = ({ message, from, to }: MessageHighlight): string => `${message} ${from} ${to}`;
  const repeats = Map.groupBy(highlights, keyOf);
  const groups = highlights
    .map((highlight) => {
      const same = repeats.get(keyOf(highlight))!;
      return linksOf(scene, highlight, emphasis).flatMap((onLink) => {
        const chosen =
          same.length > 1
            ? [onLink.at(same.indexOf(highlight) - same.length) ?? []].flat()
            : lastBatchOf(scene, onLink);
        const byLabel = new Map(chosen.map((one) => [highlight.note ?? one.label, one]));
        return [...byLabel].map(([label, message]) => {
          const isInFlight = message.fate !== 'lost' && !hasEnded(scene, message, emphasis.untilUs);
          return { message, label, isInFlight, progress: undefined };
        });
      });
    })
    .filter((group) => group.length > 0);
  const eventOf = (group: readonly VisibleMessage[]): number =>
    Math.min(...group.map(({ message }) => scene.model.data.event[message.sent]!));
  const events = [...new Set(groups.map(eventOf))].toSorted((a, b) => a - b);
  const numbered = groups.flatMap((group) => {
    const order = events.length > 1 ? events.indexOf(eventOf(group)) + 1 : undefined;
    return group.map((one) => ({ ...one, order }));
  });
  return [...new Map(numbered.map((one) => [one.message, one])).values()];
}

/**
 * Returns the messages that a lesson step should highlight, grouped by sender and receiver. Routine
 * messages, such as heartbeats, and messages that are still in flight are used only if no other
 * message between the same two nodes matches.
 */
function linksOf(
  scene: Scene,
  { message: type, from, to }: MessageHighlight,
  { fromUs, untilUs }: Emphasis,
): DrawnMessage[][] {
  const matching = scene.messages.filter((message) => {
    const sentUs = scene.model.flights.fromUs[message.flight]!;
    const isOnLink = (from ?? message.from) === message.from && (to ?? message.to) === message.to;
    return message.type === type && isOnLink && sentUs >= fromUs && sentUs <= untilUs;
  });
  return [...Map.groupBy(matching, (message) => `${message.from} ${message.to}`).values()]
    .map((onLink) => prefer(onLink, ({ isBackground }) => !isBackground))
    .map((onLink) => prefer(onLink, (message) => hasEnded(scene, message, untilUs)));
}

function hasEnded({ model }: Scene, { flight, ended }: DrawnMessage, byUs: number): boolean {
  return ended >= 0 && model.flights.untilUs[flight]! <= byUs;
}

/** Returns the items that match, or all items if none does. */
function prefer<T>(items: T[], matches: (item: T) => boolean): T[] {
  return items.some(matches) ? items.filter(matches) : items;
}

/** Returns the last of `messages`, together with all that were sent at the same virtual time. */
function lastBatchOf({ model }: Scene, messages: readonly DrawnMessage[]): DrawnMessage[] {
  const { fromUs } = model.flights;
  return messages.filter(({ flight }) => fromUs[flight] === fromUs[messages.at(-1)!.flight]);
}
