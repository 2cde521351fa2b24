/** Text, colour and event helpers for the cluster diagram and the state panels next to it. */
import type { RefObject } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import type { Styled } from '../../../framework/pack/panels.ts';
import { hueOf } from '../model/colors.ts';
import type { Box } from './layout.ts';

let context: CanvasRenderingContext2D | undefined;
const widths = new Map<string, number>();

/** Returns the width of a string in the page's font, in px. */
export function textWidth(text: string, fontPx: number): number {
  let width = widths.get(text);
  if (width === undefined) {
    if (context === undefined) {
      context = document.createElement('canvas').getContext('2d')!;
      context.font = `500 100px ${getComputedStyle(document.body).fontFamily}`;
    }
    widths.set(text, (width = context.measureText(text).width / 100));
  }
  return width * fontPx;
}

/** Shortens a string with an ellipsis until it is at most `maxPx` wide. */
export function fitted(text: string, fontPx: number, maxPx: number): string {
  const width = textWidth(text, fontPx);
  if (width <= maxPx) return text;
  return `${text.slice(0, Math.max(1, Math.floor((text.length * maxPx) / width) - 1))}…`;
}

/**
 * Breaks a string at spaces into lines that are at most `maxPx` wide. If more than `maxLines` lines
 * would be needed, the last line is shortened.
 */
export function wrapped(text: string, fontPx: number, maxPx: number, maxLines: number): string[] {
  const lines: string[] = [];
  for (const word of text.split(' ').filter(Boolean)) {
    const joined = `${lines.at(-1)} ${word}`;
    const joins =
      lines.length >= maxLines || (lines.length > 0 && textWidth(joined, fontPx) <= maxPx);
    if (joins) lines[lines.length - 1] = joined;
    else lines.push(word);
  }
  return lines.map((line) => (line.includes(' ') ? fitted(line, fontPx, maxPx) : line));
}

/** Returns the CSS classes that set the `--fill` and `--edge` colours of an item. */
export function styleClass({ tone, color }: Styled): string {
  return `is-${tone ?? 'plain'}${color === undefined ? '' : ` color-${hueOf(color)}`}`;
}

/** The inner size of an element and the size of its font, in px. */
export interface Size extends Pick<Box, 'width' | 'height'> {
  readonly fontPx: number;
}

/** Returns the size of an element, and renders the component again when it changes. */
export function useSize(element: RefObject<HTMLElement | null>): Size {
  const [size, setSize] = useState({ width: 0, height: 0, fontPx: 15 });
  useLayoutEffect(() => {
    const target = element.current!;
    const measure = (): void => {
      const fontPx = Number.parseFloat(getComputedStyle(target).fontSize);
      setSize({ width: target.offsetWidth, height: target.offsetHeight, fontPx });
    };
    // Observe the border box, so that a scroll bar that appears does not count as a change.
    const observer = new ResizeObserver(measure);
    observer.observe(target, { box: 'border-box' });
    measure();
    return () => observer.disconnect();
  }, []);
  return size;
}

/** Returns the attributes that make an SVG element a button for the mouse and the keyboard. */
export function buttonProps(label: string, activate: (target: Element) => void): object {
  return {
    role: 'button',
    tabindex: 0,
    'aria-label': label,
    // React when the mouse button goes down. The element may be animated, so it may no longer be
    // under the pointer when the button is released.
    onPointerDown: (event: PointerEvent) => {
      event.preventDefault();
      activate(event.currentTarget as Element);
    },
    // Also handle clicks, because assistive technology sends them without any pointer event.
    onClick: (event: MouseEvent) => {
      if (event.detail === 0) activate(event.currentTarget as Element);
    },
    onKeyDown: (event: KeyboardEvent) => {
      if (event.key !== 'Enter' && event.key !== ' ') return;
      event.preventDefault();
      event.stopPropagation();
      activate(event.currentTarget as Element);
    },
  };
}
