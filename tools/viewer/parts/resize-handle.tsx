/** The handle at the edge of a pane that changes the pane's size. */
import type { VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';

/** The limits of a size, and the change for one press of an arrow key, in percent of the window. */
const [MIN, MAX, STEP] = [10, 80, 2];

export interface HandleProps {
  /** Receives the parent's new size in percent of the window, or undefined to reset it. */
  readonly onResize: (size: number | undefined) => void;
  readonly label: string;
  readonly edge: 'left' | 'right' | 'top' | 'bottom';
}

export function ResizeHandle({ onResize, label, edge }: HandleProps): VNode {
  const handle = useRef<HTMLDivElement>(null);
  const [percent, setPercent] = useState(MIN);
  const isWidth = edge === 'left' || edge === 'right';
  const sign = edge === 'right' || edge === 'bottom' ? 1 : -1;
  const box = (): DOMRect => handle.current!.parentElement!.getBoundingClientRect();
  const percentOf = (px: number): number => (100 * px) / (isWidth ? innerWidth : innerHeight);
  const measure = (): number => percentOf(isWidth ? box().width : box().height);
  // The page applies a new size in the same render, so measure after it.
  useLayoutEffect(() => setPercent(Math.round(measure())));
  const resize = (size: number): void => onResize(Math.min(MAX, Math.max(MIN, size)));
  const onPointerMove = ({ pointerId, clientX, clientY }: PointerEvent): void => {
    if (!handle.current!.hasPointerCapture(pointerId)) return;
    resize(measure() + sign * percentOf((isWidth ? clientX : clientY) - box()[edge]));
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const keys = isWidth ? ['ArrowLeft', 'ArrowRight'] : ['ArrowUp', 'ArrowDown'];
    if (event.key === 'Enter') onResize(undefined);
    else if (keys.includes(event.key))
      resize(measure() + sign * STEP * (event.key === keys[0] ? -1 : 1));
    else return;
    event.preventDefault();
  };
  return (
    <div
      ref={handle}
      class={`splitter ${edge}`}
      role="separator"
      tabIndex={0}
      aria-label={label}
      aria-orientation={isWidth ? 'vertical' : 'horizontal'}
      aria-valuenow={percent}
      title="Drag or use the arrow keys to resize. Double-click or press Enter to reset."
      onPointerDown={({ pointerId }) => handle.current!.setPointerCapture(pointerId)}
      onPointerMove={onPointerMove}
      onKeyDown={onKeyDown}
      onDblClick={() => onResize(undefined)}
    />
  );
}
