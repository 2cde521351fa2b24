/** Makes free play continue for as long as the user watches. */
import type { RunSpec } from '../../../framework/pack/run-spec.ts';
import type { Session } from './session.ts';

/** The scenario parameter that sets the length of the fault phase, in ms. */
const LENGTH_PARAM = 'chaosMs';
/** The run is extended when playback has passed this fraction of its fault phase. */
const THRESHOLD = 0.7;

/**
 * Doubles the length of the run whenever the cluster view's free play approaches its end. A run is
 * extended only if that leaves its past unchanged, which is not so if the seed draws faults for the
 * whole length.
 */
export function extendFreePlay(session: Session): void {
  const { player } = session;
  /** The run of the last attempt, and the time before which it is worth trying again. */
  let tried: { readonly spec: RunSpec; readonly beforeUs: number } | undefined;
  const extend = async (): Promise<void> => {
    const { spec, activity, isBusy } = session.state;
    const { params, result } = player.app.model.data.about;
    const lengthMs = params[LENGTH_PARAM];
    if (activity.kind !== 'free' || isBusy || spec.plan !== undefined) return;
    if (tried?.spec === spec && player.cursorUs >= tried.beforeUs) return;
    if (typeof lengthMs !== 'number' || result.verdict !== 'pass') return;
    if (player.cursorUs < THRESHOLD * lengthMs * 1000) return;
    tried = { spec, beforeUs: 0 };
    const beforeUs = await session.continueWith({
      ...spec,
      params: { ...spec.params, [LENGTH_PARAM]: 2 * lengthMs },
    });
    tried = { spec, beforeUs };
  };
  player.store.listen(() => void (player.state.isPlaying && extend()));
}
