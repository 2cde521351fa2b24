import type { VNode } from 'preact';
import type { RunSpec } from '../../../framework/pack/run-spec.ts';
import { useStore } from '../app/hooks.ts';
import { isSameSpec } from '../play/activity.ts';
import { isFailure, SEED_BATCH, trySeeds } from '../play/seed-search.ts';
import type { Session } from '../play/session.ts';
import { withSeed } from '../play/spec-changes.ts';

/** Controls for changing the seed. Also shows a pass or fail dot for each seed that was tried. */
export function Seeds({ session }: { readonly session: Session }): VNode {
  const { spec, seeds, isTryingSeeds } = useStore(session.store, 'spec', 'seeds', 'isTryingSeeds');
  const number = /^\d+$/.test(spec.seed) ? Number(spec.seed) : 0;
  const failed = seeds.filter(({ verdict }) => isFailure(verdict)).length;
  const showSeed = (seed: string): void => void session.change(withSeed(spec, seed));
  return (
    <>
      <p class="actions">
        Seed
        <button
          type="button"
          aria-label="Previous seed"
          disabled={number <= 1}
          onClick={() => showSeed(String(number - 1))}
        >
          ◂
        </button>
        <input
          class="try-seed"
          aria-label="Seed"
          value={spec.seed}
          onChange={({ currentTarget: { value } }) => {
            if (value.trim() !== '') showSeed(value.trim());
          }}
        />
        <button type="button" aria-label="Next seed" onClick={() => showSeed(String(number + 1))}>
          ▸
        </button>
        {isTryingSeeds ? (
          <button type="button" onClick={() => session.store.set({ isTryingSeeds: false })}>
            Stop
          </button>
        ) : (
          <button type="button" onClick={() => void trySeeds(session)}>
            Try {SEED_BATCH} {seeds.length > 0 && 'more '}seeds
          </button>
        )}
      </p>
      <Differences spec={spec} />
      {seeds.length > 0 && (
        <>
          <p role="status" class="dim">
            {failed} of {seeds.length} seeds fail
          </p>
          <div class="dots" role="group" aria-label="Runs by seed">
            {seeds.map(({ seed, verdict, failure }) => {
              const text = `seed ${seed}: ${verdict}${failure ? `, ${failure}` : ''}`;
              const kind = isFailure(verdict) ? 'bad' : verdict === 'pass' ? 'good' : 'odd';
              return (
                <button
                  key={seed}
                  type="button"
                  class={`dot ${kind}`}
                  title={text}
                  aria-label={text}
                  aria-current={seed === spec.seed ? 'true' : undefined}
                  onClick={() => showSeed(seed)}
                />
              );
            })}
          </div>
        </>
      )}
    </>
  );
}

/** Says which part of the run on screen the runs of the seeds lack, if any. */
function Differences({ spec }: { readonly spec: RunSpec }): VNode | null {
  if (isSameSpec(spec, withSeed(spec, spec.seed))) return null;
  return (
    <p class="fine-print">
      {spec.plan === undefined
        ? 'Seeds run without the changes to single messages and to random faults.'
        : 'This run has a plan of its own, such as a shrunk one. Each seed draws a new plan.'}
    </p>
  );
}
