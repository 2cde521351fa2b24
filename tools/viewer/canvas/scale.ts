/**
 * The diagrams are laid out in px for a font of {@link FONT_PX}, and are then scaled to the actual
 * font size, which grows with the window. All coordinates and constants in px are unscaled.
 */
const FONT_PX = 13;

/** Returns the number of CSS pixels per unscaled px in an element. */
export function scaleOf(element: Element): number {
  return Number.parseFloat(getComputedStyle(element).fontSize) / FONT_PX || 1;
}

/** Converts unscaled px to a CSS length, for an element that has the font size of the diagram. */
export function em(px: number): string {
  return `${px / FONT_PX}em`;
}
