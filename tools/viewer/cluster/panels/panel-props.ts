import type { PanelHighlight } from '../../../../framework/pack/lesson.ts';

/** The props of a component that draws one view of the system's state, such as a log or a table. */
export interface PanelProps<Content> {
  readonly content: Content;
  /** The items of this view, such as log entries, that the current lesson step points out. */
  readonly highlights: readonly PanelHighlight[];
  /** The available width, in px. */
  readonly width: number;
  /** True if there is little room, so that rows should be low. */
  readonly isCompact: boolean;
  /** The virtual time of the cursor, in ms. */
  readonly nowMs: number;
  /** Replaces node IDs with their display names. */
  readonly named: (text: string) => string;
  readonly isDown: (id: string) => boolean;
}

/** Returns the CSS class ` marked` if a lesson highlights the item with this `id`, or else `''`. */
export function markClass(highlights: readonly PanelHighlight[], id: string): string {
  return highlights.some(({ ids }) => ids?.includes(id)) ? ' marked' : '';
}
