import type { ComponentChildren, VNode } from 'preact';
import type { CodeLink, Paragraph } from '../../../framework/report/text/paragraph.ts';

/** A link of at most this many characters fits into any pane, so no line breaks it. */
const MAX_UNBROKEN = 28;

interface Props {
  readonly paragraphs: readonly Paragraph[];
  /** Returns the action that opens a line. Undefined if the page lacks that line. */
  readonly openerOf: (link: CodeLink) => (() => void) | undefined;
  /** Replaces the IDs of nodes with their display names. Default: a text is shown as it is. */
  readonly named?: (text: string) => string;
}

/** Shows paragraphs of a failure's report, with their lines of code as links. */
export function Paragraphs({ paragraphs, openerOf, named = String }: Props): VNode | null {
  if (paragraphs.length === 0) return null;
  const linked = (link: CodeLink, key: number): ComponentChildren => {
    const open = openerOf(link);
    if (open === undefined) return link.text;
    const onClick = (click: Event): void => {
      click.preventDefault();
      open();
    };
    // A button would be a box of its own, which a line separates from the brackets around it.
    return (
      <a
        key={key}
        class={link.text.length > MAX_UNBROKEN ? '' : 'is-short'}
        href="#"
        title={`Show line ${link.line}`}
        onClick={onClick}
      >
        {link.text}
      </a>
    );
  };
  return (
    <div class="paragraphs">
      {paragraphs.map(({ pieces, style, depth = 0 }, i) => (
        <p key={i} class={`is-${style}`} data-depth={depth}>
          {pieces.map((piece, n) =>
            typeof piece === 'string' ? withWholeTimes(named(piece)) : linked(piece, n),
          )}
        </p>
      ))}
    </div>
  );
}

/** Keeps a number on the line of its unit. */
function withWholeTimes(text: string): string {
  return text.replaceAll(/(?<=\d) (?=m?s\b)/g, '\u00a0');
}
