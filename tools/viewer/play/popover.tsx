import type { ComponentChildren, VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';

interface PopoverProps {
  readonly label: string;
  /** The element next to which the popover opens. It gets the focus back afterwards. */
  readonly anchor: Element;
  readonly close: () => void;
  readonly children: ComponentChildren;
}

const MARGIN = 8;

/** A small dialog next to an element. Escape or a click outside closes it. */
export function Popover({ label, anchor, close, children }: PopoverProps): VNode {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const element = dialog.current!;
    const around = anchor.getBoundingClientRect();
    element.showModal();
    const { width, height } = element.getBoundingClientRect();
    const left = Math.min(around.left + (around.width - width) / 2, innerWidth - width - MARGIN);
    const fitsBelow = around.bottom + height + 2 * MARGIN <= innerHeight;
    const top = fitsBelow ? around.bottom + MARGIN : around.top - height - MARGIN;
    element.style.left = `${Math.max(MARGIN, left)}px`;
    element.style.top = `${Math.max(MARGIN, top)}px`;
    return () => {
      element.close();
      if (anchor instanceof HTMLElement || anchor instanceof SVGElement) anchor.focus();
    };
  }, []);
  return (
    <dialog
      ref={dialog}
      class="sheet"
      aria-label={label}
      onCancel={(event) => {
        event.preventDefault();
        close();
      }}
      // Close on a click outside. The content fills the `dialog` element, so that element is the
      // event's target only if its backdrop was clicked.
      onPointerDown={({ target }) => target === dialog.current && close()}
    >
      <div>{children}</div>
    </dialog>
  );
}
