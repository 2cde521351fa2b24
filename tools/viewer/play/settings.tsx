import type { VNode } from 'preact';
import type { RunSpec } from '../../../framework/pack/run-spec.ts';
import { useStore } from '../app/hooks.ts';
import { Seeds } from '../live/seeds.tsx';
import { FREE_PLAY } from './activity.ts';
import { chooseBug } from './seed-search.ts';
import type { Session } from './session.ts';
import { withSize } from './spec-changes.ts';

/** The form in which the user chooses a run's scenario, cluster size, known bug and seed. */
export function RunSettings({ session }: { readonly session: Session }): VNode {
  const { spec, system } = useStore(session.store, 'spec', 'system', 'notices');
  const { scenarios = [] } = system ?? {};
  const scenario = scenarios.find(({ name }) => name === spec.scenario);
  const { params, result } = session.player.app.model.data.about;
  const restart = async (changed: RunSpec): Promise<void> => {
    if (await session.change(changed, FREE_PLAY)) session.player.seekTime(0);
  };
  // Drop the faults and message changes that the user added. They name nodes and messages that a
  // cluster of another size may not have.
  const { moves: _moves, edits, plan: _plan, ...rest } = spec;
  const { withoutFaults, clients } = edits ?? {};
  const unchanged = { ...rest, edits: { withoutFaults, clients } };
  const sizes = sizesOf(scenario?.sizes ?? [], params).filter(
    (name) => name !== 'clients' || clients === undefined,
  );
  const optionOf = (name: string): string => (name === scenario?.sizeParam ? 'servers' : name);
  const resize = (name: string, size: number): void => {
    if (Number.isInteger(size) && size > 0)
      void restart(withSize(unchanged, name, optionOf(name), size));
    else session.notify(`Enter the number of ${name} as a positive integer, such as 3.`);
  };
  return (
    <div class="settings">
      <label>
        Scenario
        <select
          value={spec.scenario}
          onChange={({ currentTarget }) =>
            void restart({ scenario: currentTarget.value, seed: '1' })
          }
        >
          {(scenario === undefined ? [{ name: spec.scenario }] : scenarios).map(({ name }) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      </label>
      <p class="fine-print">
        {spec.experiment === undefined
          ? scenario?.description
          : `The controls below keep the experiment: ${result.experiment}`}
      </p>
      {sizes.map((name) => (
        <label key={name}>
          Number of {name}
          <input
            type="number"
            min="1"
            value={Number(params[name])}
            onChange={({ currentTarget }) => resize(name, currentTarget.valueAsNumber)}
          />
        </label>
      ))}
      <BugChoice session={session} />
      <Seeds session={session} />
    </div>
  );
}

function BugChoice({ session }: { readonly session: Session }): VNode | null {
  const { spec, system } = session.state;
  const { bugs = [] } = system ?? {};
  if (bugs.length === 0) return null;
  return (
    <>
      <label>
        Known bug
        <select
          value={spec.bug ?? ''}
          onChange={({ currentTarget: { value } }) =>
            void chooseBug(
              session,
              bugs.find(({ id }) => id === value),
            )
          }
        >
          <option value="">none</option>
          {bugs.map(({ id, title }) => (
            <option key={id} value={id}>
              {id}: {title}
            </option>
          ))}
        </select>
      </label>
      <p class="fine-print">{bugs.find(({ id }) => id === spec.bug)?.lesson}</p>
    </>
  );
}

/**
 * Returns the names of the parameters that set a number of nodes. These are the names in
 * `declared`, and conventional names such as `servers`.
 */
function sizesOf(declared: readonly string[], params: Readonly<Record<string, unknown>>): string[] {
  const names = new Set([...declared, 'servers', 'replicas', 'groups', 'workers', 'clients']);
  return [...names].filter((name) => typeof params[name] === 'number');
}
