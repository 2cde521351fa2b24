import type { VNode } from 'preact';
import type { App } from './app.ts';
import type { Binding } from './keys.ts';
import { Tools, type Tool } from './tools.tsx';

interface Props<A> {
  readonly app: A;
  readonly bindings: readonly Binding<A>[];
  readonly tools: readonly Tool<A>[];
  /** Describes the event or the state at the cursor. */
  readonly Where: (props: { readonly app: A }) => VNode;
}

const ZOOM: readonly Tool<App>[] = [
  { text: '−', title: 'Zoom out', key: '-' },
  { text: '+', title: 'Zoom in', key: '+' },
  { text: 'All', title: 'Show everything', key: '0' },
];
const VIOLATION: readonly Tool<App>[] = [
  { text: '✗ Violation', title: 'Go to the next violation', key: 'v' },
];

/** The line below the diagram, with the buttons that zoom it and change how it is drawn. */
export function DiagramTools<A extends App>({ app, bindings, tools, Where }: Props<A>): VNode {
  return (
    <div class="bar diagram-tools">
      <Where app={app} />
      <span class="spring" />
      <span class="extra-tools">
        {app.violations.length > 0 && <Tools app={app} bindings={bindings} tools={VIOLATION} />}
        <Tools app={app} bindings={bindings} tools={tools} />
      </span>
      <Tools app={app} bindings={bindings} tools={ZOOM} />
    </div>
  );
}
