import type { VNode } from 'preact';
import type { App } from './app.ts';
import { useStore } from './hooks.ts';
import type { Binding } from './keys.ts';
import { Tools, type Tool } from './tools.tsx';

interface TransportProps<A> {
  readonly app: A;
  readonly bindings: readonly Binding<A>[];
  /**
   * The buttons that step backward and forward. The first half of the list is shown to the left of
   * the play button, and the second half to its right.
   */
  readonly steps: readonly Tool<A>[];
  readonly tools: readonly Tool<A>[];
  /** Shows the cursor's position as text. */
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

/** The bar with the playback controls, the cursor's position and the zoom buttons. */
export function Transport<A extends App>(props: TransportProps<A>): VNode {
  const { app, bindings, steps, tools, Where } = props;
  const { isPlaying } = useStore(app.store, 'isPlaying', 'speed');
  const does = isPlaying ? 'Pause' : 'Play';
  return (
    <footer class="bar transport">
      <div class="buttons" role="toolbar" aria-label="Steps">
        <Tools app={app} bindings={bindings} tools={steps.slice(0, steps.length / 2)} />
        <button
          type="button"
          class="primary"
          title={`${does} (space)`}
          aria-label={does}
          onClick={() => app.play()}
        >
          {isPlaying ? '❚❚' : '▶'}
        </button>
        <Tools app={app} bindings={bindings} tools={steps.slice(steps.length / 2)} />
      </div>
      <div class="speed" role="group" aria-label="Speed">
        <Tools app={app} bindings={bindings} tools={[{ text: '−', title: 'Slower', key: ',' }]} />
        <span>{app.speedText()}</span>
        <Tools app={app} bindings={bindings} tools={[{ text: '+', title: 'Faster', key: '.' }]} />
      </div>
      <Where app={app} />
      <span class="spring" />
      {app.violations.length > 0 && <Tools app={app} bindings={bindings} tools={VIOLATION} />}
      <Tools app={app} bindings={bindings} tools={tools} />
      <Tools app={app} bindings={bindings} tools={ZOOM} />
    </footer>
  );
}
