import type { VNode } from 'preact';
import type { App } from './app.ts';
import { useValues } from './hooks.ts';
import { press, type Binding } from './keys.ts';

/** A button that runs the action of a key binding. */
export interface Tool<A> {
  readonly text: string;
  readonly title: string;
  readonly key: string;
  /** Set only for toggle buttons. Returns true if the button's option is currently on. */
  readonly isOn?: (app: A) => boolean;
  readonly isDisabled?: (app: A) => boolean;
  /** Returns true if the button does not apply to the page's run. */
  readonly isHidden?: (app: A) => boolean;
}

interface ToolsProps<A> {
  readonly app: A;
  readonly bindings: readonly Binding<A>[];
  readonly tools: readonly Tool<A>[];
}

export function Tools<A extends App>({ app, bindings, tools }: ToolsProps<A>): VNode {
  useValues(app.store, () =>
    tools.flatMap(({ isOn, isDisabled }) => [isOn?.(app), isDisabled?.(app)]),
  );
  return (
    <>
      {tools
        .filter(({ isHidden }) => isHidden?.(app) !== true)
        .map(({ text, title, key, isOn, isDisabled }) => (
          <button
            key={key}
            type="button"
            title={`${title} (${key})`}
            // A button that shows only a symbol needs a label for screen readers.
            aria-label={/\p{L}/u.test(text) ? undefined : title}
            aria-pressed={isOn?.(app)}
            disabled={isDisabled?.(app)}
            onClick={() => press(app, bindings, key)}
          >
            {text}
          </button>
        ))}
    </>
  );
}
