import { fitted, type Frame } from './frame.ts';

/** A bar that is narrower than this has no outline, because the outline would hide its fill. */
const EDGE_PX = 5;
/** A bar that is narrower than this has no text. */
const TEXT_PX = 24;

export interface Box {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly height: number;
}

/**
 * The appearance of a bar in a timeline. For colour-blind users, any meaning that the colour
 * carries should also be visible in the bar's outline or text.
 */
export interface BarLook {
  readonly hue: string;
  readonly alpha: number;
  /** Returns the bar's text. It is called only if the bar is wide enough. */
  readonly text: () => string;
  readonly textHue?: string | undefined;
  readonly edgeHue?: string;
  readonly dash?: readonly number[] | undefined;
  /** If true, the bar is emphasized: it is opaque, and it has an outline even if it is narrow. */
  readonly isSpecial?: boolean;
  readonly isBold?: boolean;
  /** If true, the bar's interval never ended, so the right edge of its outline is left out. */
  readonly isOpen?: boolean;
}

/** Draws an interval as a bar with text. */
export function drawBar(frame: Frame, { left, right, top, height }: Box, look: BarLook): void {
  const { context, palette } = frame;
  const { hue, alpha, text, textHue = palette.text, isSpecial = false, isBold = false } = look;
  const width = right - left;
  if (isSpecial) {
    context.fillStyle = palette.card;
    context.fillRect(left, top, width, height);
  }
  context.globalAlpha = width < EDGE_PX ? Math.min(1, 2 * alpha) : alpha;
  context.fillStyle = hue;
  context.fillRect(left, top, width, height);
  context.globalAlpha = 1;
  if (width >= EDGE_PX || isSpecial) drawEdge(frame, { left, right, top, height }, look);
  if (width < TEXT_PX) return;
  context.fillStyle = textHue;
  context.font = `${isBold ? '600 ' : ''}11px ${palette.sans}`;
  context.textBaseline = 'middle';
  context.textAlign = 'left';
  const start = Math.max(left, 0) + 5;
  fitted(frame, text(), start, top + height / 2 + 0.5, Math.min(right, frame.width) - start - 4);
}

function drawEdge({ context }: Frame, { left, right, top, height }: Box, look: BarLook): void {
  const { hue, edgeHue = hue, dash = [], isBold = false, isOpen = false } = look;
  context.strokeStyle = edgeHue;
  context.lineWidth = isBold ? 2 : 1;
  context.setLineDash([...dash]);
  if (isOpen) {
    context.beginPath();
    context.moveTo(right, top + 0.5);
    context.lineTo(left + 0.5, top + 0.5);
    context.lineTo(left + 0.5, top + height - 0.5);
    context.lineTo(right, top + height - 0.5);
    context.stroke();
  } else {
    context.strokeRect(left + 0.5, top + 0.5, Math.max(1, right - left - 1), height - 1);
  }
  context.setLineDash([]);
}

/** Draws the selection outline around a bar. */
export function drawSelected({ context, palette }: Frame, { left, right, top, height }: Box): void {
  context.strokeStyle = palette.select;
  context.lineWidth = 2;
  context.strokeRect(left - 1.5, top - 1.5, right - left + 3, height + 3);
}
