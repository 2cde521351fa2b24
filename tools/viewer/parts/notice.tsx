import type { VNode } from 'preact';

interface NoticeProps {
  readonly text: string;
  readonly dismiss: () => void;
}

/** One message in a page's list of notices, with a button that closes it. */
export function Notice({ text, dismiss }: NoticeProps): VNode {
  return (
    <p>
      {text}
      <button type="button" aria-label="Dismiss" onClick={dismiss}>
        ✕
      </button>
    </p>
  );
}
