import type { VNode } from 'preact';
import { useStore } from '../app/hooks.ts';
import { spanKinds } from './draw-spans.ts';
import type { RunApp } from './run-app.ts';
import { FATE_WORDS, fatesOf } from './tooltips.ts';

/** The popover that hides and shows messages and nodes. It is also the legend for the colours. */
export function Filter({ app }: { readonly app: RunApp }): VNode {
  const { hiddenFates, hiddenTypes } = useStore(
    app.store,
    'hiddenFates',
    'hiddenNodes',
    'hiddenTypes',
    'hasTimers',
  );
  const { types, data } = app.model;
  const kinds = [...spanKinds(app.model)];
  return (
    <div class="popover" role="dialog" aria-label="Filter">
      <fieldset>
        <legend>Messages</legend>
        {types.map((type, i) => (
          <Choice
            key={type}
            text={type}
            swatch={`hue-${app.model.messageHues[i]}`}
            isOn={!hiddenTypes.has(type)}
            toggle={() => app.toggle('hiddenTypes', type)}
          />
        ))}
        {types.length === 0 && <p class="dim">none were sent</p>}
      </fieldset>
      <fieldset>
        <legend>Outcomes</legend>
        {fatesOf(app.model).map((fate) => (
          <Choice
            key={fate}
            text={FATE_WORDS[fate]}
            swatch={`fate fate-${fate.replace(' ', '-')}`}
            isOn={!hiddenFates.has(fate)}
            toggle={() => app.toggle('hiddenFates', fate)}
          />
        ))}
      </fieldset>
      <NodeChoices app={app} />
      {kinds.length > 0 && (
        <fieldset>
          <legend>
            {data.about.views.find(({ kind }) => kind === 'ownership') ? 'Owners' : 'Spans'}
          </legend>
          {kinds.map(([what, i]) => (
            <span key={what} class="swatch-row">
              <span class={`swatch hue-${i % 8}`} /> {app.named(what)}
            </span>
          ))}
        </fieldset>
      )}
    </div>
  );
}

function NodeChoices({ app }: { readonly app: RunApp }): VNode {
  const { hiddenNodes, hasTimers } = app.state;
  const { lanes, operations } = app.model;
  const clients = operations.clients.filter((id) => lanes.every((lane) => lane.id !== id));
  return (
    <fieldset>
      <legend>Nodes</legend>
      <Choice
        text="timers and wake-ups"
        isOn={hasTimers}
        toggle={() => app.store.set({ hasTimers: !hasTimers })}
      />
      <Choice
        text="the tester"
        isOn={!hiddenNodes.has('idle')}
        toggle={() => app.toggle('hiddenNodes', 'idle')}
      />
      {[...lanes.map(({ id }) => id), ...clients]
        .filter((id) => id !== 'tester')
        .map((id) => (
          <Choice
            key={id}
            text={app.named(id)}
            isOn={!hiddenNodes.has(id)}
            toggle={() => app.toggle('hiddenNodes', id)}
          />
        ))}
    </fieldset>
  );
}

interface ChoiceProps {
  readonly text: string;
  readonly isOn: boolean;
  readonly swatch?: string;
  readonly toggle: () => void;
}

function Choice({ text, isOn, swatch, toggle }: ChoiceProps): VNode {
  return (
    <label class="choice">
      <input type="checkbox" checked={isOn} onChange={toggle} />
      {swatch !== undefined && <span class={`swatch ${swatch}`} />}
      <span>{text}</span>
    </label>
  );
}
