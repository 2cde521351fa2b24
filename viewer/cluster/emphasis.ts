/** Finds the things on screen that a lesson's highlights or a violation refer to. */
import type { MessageHighlight } from '../../harness/live/lesson.ts';
import { groupBy } from '../../report/lists.ts';
import type { VisibleMessage } from './message-marks.tsx';
import type { DrawnMessage } from './messages.ts';
import type { Ring } from './member-mark.tsx';
import type { Emphasis, Player } from './player.ts';
import type { Scene } from './scene.ts';

/** Returns true if the run failed and the cursor has reached the failure. */
export function isAtFailure({ scene, record, isAtEnd }: Player): boolean {
  const { violation, data } = scene.model;
  return data.about.result.verdict !== 'pass' && (isAtEnd || record >= (violation ?? Infinity));
}

/**
 * Returns the kind of ring to draw around each node that is highlighted or is part of the
 * violation.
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

/** Returns the highlighted messages, or else those that are in flight at the cursor. */
export function visibleMessages({ scene, state }: Player): VisibleMessage[] {
  const { position, emphasis } = state;
  const pinned = (emphasis?.highlights ?? []).flatMap((highlight) =>
    'message' in highlight ? pinnedMessages(scene, highlight, emphasis!) : [],
  );
  if (pinned.length > 0) return [...new Map(pinned.map((one) => [one.message, one])).values()];
  const visible = new Map<string, VisibleMessage>();
  for (const message of scene.messages) {
    if (scene.pacing.positionOf(message.sent) > position) break;
    const [from, until] = scene.pacing.spanOf(message);
    if (position >= until) continue;
    const { label } = message;
    // Identical messages that travel together are drawn as one.
    const key = `${message.from} ${message.to} ${label} ${message.fate} ${from} ${until}`;
    if (!visible.has(key))
      visible.set(key, { message, label, progress: (position - from) / (until - from) });
  }
  return [...visible.values()];
}

/**
 * Returns the last messages on each link that match a highlight. Routine messages, such as
 * heartbeats, are used only if no other message matches.
 */
function pinnedMessages(
  { messages, model }: Scene,
  { message: type, from, to, note }: MessageHighlight,
  { fromUs, untilUs }: Emphasis,
): VisibleMessage[] {
  const sentUs = ({ sent }: DrawnMessage): number => model.data.timeUs[sent]!;
  const matching = messages
    .filter(
      (message) => message.type === type && sentUs(message) >= fromUs && sentUs(message) <= untilUs,
    )
    .filter(
      (message) => (from ?? message.from) === message.from && (to ?? message.to) === message.to,
    );
  return [...groupBy(matching, (message) => `${message.from} ${message.to}`).values()].flatMap(
    (onLink) => {
      const last = onLink.findLast(({ isBackground }) => !isBackground) ?? onLink.at(-1)!;
      const batch = onLink.filter((message) => sentUs(message) === sentUs(last));
      const byLabel = new Map(batch.map((message) => [note ?? message.label, message]));
      return [...byLabel].map(([label, message]) => ({ message, label, progress: undefined }));
    },
  );
}
