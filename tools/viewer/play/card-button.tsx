import type { VNode } from 'preact';

/** Returns a button for the card of a lesson or a challenge. */
export function button(label: string, action: () => unknown, isPrimary: boolean = false): VNode {
  return (
    <button
      key={label}
      type="button"
      class={isPrimary ? 'primary' : ''}
      onClick={() => void action()}
    >
      {label}
    </button>
  );
}
