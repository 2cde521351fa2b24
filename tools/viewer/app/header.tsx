import type { VNode } from 'preact';
import { ThemeButton } from '../parts/theme-button.tsx';
import { Verdict } from '../parts/verdict.tsx';
import type { App } from './app.ts';
import type { Binding } from './keys.ts';
import { Search, type SearchWords } from './search.tsx';
import { Tools, type Tool } from './tools.tsx';

interface HeaderProps<A> {
  readonly app: A;
  readonly bindings: readonly Binding<A>[];
  readonly search: SearchWords;
  /** Buttons that toggle optional parts of the page. */
  readonly views: readonly Tool<A>[];
  /** True if the controls are hidden, and a button offers them. */
  readonly isCalm: boolean;
}

/**
 * The header of a timeline page. It shows the checker's verdict with its reason, the search box,
 * and the buttons that toggle optional parts of the page.
 */
export function Header<A extends App>({
  app,
  bindings,
  search,
  views,
  isCalm,
}: HeaderProps<A>): VNode {
  const { verdict, name, note, title = name, violation, undecided } = app.head;
  return (
    <header class="bar">
      <h1>
        <Verdict verdict={verdict} /> <span title={title}>{name}</span>{' '}
        <span class="dim">{note}</span>
      </h1>
      <p class="reason" title={app.named(violation?.reason ?? undecided ?? '')}>
        {violation !== undefined && (
          <button type="button" class="link" onClick={() => app.toViolation(0)}>
            {app.named(violation.reason)} (<b>{violation.kind}</b>)
          </button>
        )}
        {undecided !== undefined && <span class="odd">{undecided}. This is not a pass.</span>}
      </p>
      <Search app={app} words={search} />
      {isCalm ? (
        <button type="button" onClick={() => app.store.set({ isCalm: false })}>
          More controls
        </button>
      ) : (
        <Tools app={app} bindings={bindings} tools={views} />
      )}
      <ThemeButton />
      <Tools
        app={app}
        bindings={bindings}
        tools={[{ text: '?', title: 'Keys and help', key: '?' }]}
      />
    </header>
  );
}
