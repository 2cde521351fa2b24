import type { PanelHighlight } from '../../../harness/live/lesson.ts';

/** The properties of a component that draws one kind of panel. */
export interface PanelProps<Content> {
  readonly content: Content;
  /** The highlights that refer to this panel. */
  readonly highlights: readonly PanelHighlight[];
  /** The available width, in px. */
  readonly width: number;
  /** The virtual time of the cursor, in ms. */
  readonly nowMs: number;
  /** Replaces node IDs with their display names. */
  readonly named: (text: string) => string;
  readonly isDown: (id: string) => boolean;
}

/** Returns the CSS class for an item: ` marked` if a highlight names it, and otherwise `''`. */
export function markClass(highlights: readonly PanelHighlight[], id: string): string {
  return highlights.some(({ ids }) => ids?.includes(id)) ? ' marked' : '';
}
