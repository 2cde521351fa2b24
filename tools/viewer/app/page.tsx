import { render, type VNode } from 'preact';
import { useEffect, useMemo } from 'preact/hooks';
import type { Frame, PlacedRow } from '../canvas/frame.ts';
import { Tabs } from '../parts/tabs.tsx';
import type { App } from './app.ts';
import { DiagramTools } from './diagram-tools.tsx';
import { Header } from './header.tsx';
import { Help } from './help.tsx';
import { useStore, useValues } from './hooks.ts';
import { COMMON_KEYS, listenToKeys, tabKeys, type Binding } from './keys.ts';
import type { SearchWords } from './search.tsx';
import { Stage, type StageParts } from './stage.tsx';
import type { Tool } from './tools.tsx';
import { Transport } from './transport.tsx';

type Part<A> = (props: { readonly app: A }) => VNode | null;

/** The components and texts that differ between the run page and the history page. */
export interface PageParts<A, R, F extends Frame, H> extends StageParts<A, R, F, H> {
  readonly search: SearchWords;
  readonly keys: readonly Binding<A>[];
  /** The buttons in the page's header, which toggle optional parts of the page. */
  readonly views: readonly Tool<A>[];
  /** The buttons below the diagram, which change how it is drawn. */
  readonly tools: readonly Tool<A>[];
  readonly Where: (props: { readonly app: A }) => VNode;
  /** The tabs of the side panel, by name. */
  readonly tabs: Readonly<Record<string, Part<A>>>;
  /** The explanation of the diagram in the help dialog. */
  readonly Reading: () => VNode;
  /** The popover that hides and shows parts of the diagram. */
  readonly Filter?: Part<A>;
  /** A pane below the diagram and its buttons. */
  readonly Pane?: Part<A>;
}

interface PageProps<A, R, F extends Frame, H> {
  readonly app: A;
  readonly parts: PageParts<A, R, F, H>;
}

export function showPage<A extends App<R>, R extends PlacedRow, F extends Frame, H>(
  root: Element,
  app: A,
  parts: PageParts<A, R, F, H>,
): void {
  root.replaceChildren();
  render(
    <div class="shell">
      <Page<A, R, F, H> app={app} parts={parts} />
    </div>,
    root,
  );
}

export function Page<A extends App<R>, R extends PlacedRow, F extends Frame, H>({
  app,
  parts,
}: PageProps<A, R, F, H>): VNode {
  const { keys, search, views, tools, tabs, Where, Filter, Pane, Reading } = parts;
  const names = Object.keys(tabs);
  const bindings = useMemo(() => [...keys, ...COMMON_KEYS, tabKeys(names)], [keys]);
  useEffect(() => listenToKeys(app, bindings), [app, bindings]);
  const { open, tab, isCalm = false } = useStore(app.store, 'open', 'tab', 'names', 'isCalm');
  // Another tab needs the bar that leads back.
  useEffect(() => {
    if (tab !== names[0]) app.store.set({ isCalm: false });
  }, [tab]);
  // Render again when the header's content changes, which happens when another run is loaded.
  useValues(app.store, () => [app.head]);
  const Panel = tabs[tab];
  return (
    <>
      <main class={isCalm ? 'viewer is-calm' : 'viewer'}>
        <Header app={app} bindings={bindings} search={search} views={views} isCalm={isCalm} />
        <Stage<A, R, F, H> app={app} parts={parts} />
        <Tabs
          label="Details"
          names={names}
          current={tab}
          choose={(name) => app.store.set({ tab: name })}
        >
          {Panel !== undefined && <Panel app={app} />}
        </Tabs>
        <DiagramTools app={app} bindings={bindings} tools={tools} Where={Where} />
        {Pane !== undefined && <Pane app={app} />}
        {open === 'filter' && Filter !== undefined && <Filter app={app} />}
        {open === 'help' && (
          <Help bindings={bindings} close={() => app.store.set({ open: 'none' })}>
            <Reading />
          </Help>
        )}
      </main>
      <Transport app={app} />
    </>
  );
}
