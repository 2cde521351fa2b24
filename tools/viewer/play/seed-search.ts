/** Reruns the current simulation with many seeds, for example to find one that exposes a bug. */
import { withSeed } from './spec-changes.ts';
import type { BugInfo } from '../../../framework/report/live/protocol.ts';
import { FREE_PLAY } from './activity.ts';
import type { Session } from './session.ts';

/** The number of seeds that one search tries. */
export const SEED_BATCH = 60;

export function isFailure(verdict: string): boolean {
  return verdict === 'violation' || verdict === 'crash';
}

/**
 * Runs the current simulation with the next `SEED_BATCH` seeds, and stores their verdicts. Stops
 * early if the user cancels the search or the list of verdicts is reset.
 * @param stopsAtFailure if true, stops at the first seed that fails and returns it
 */
export async function trySeeds(
  session: Session,
  stopsAtFailure: boolean = false,
): Promise<string | undefined> {
  const { store } = session;
  const { spec } = session.state;
  let { seeds } = session.state;
  const first = Number(seeds.at(-1)?.seed ?? 0) + 1;
  store.set({ isTryingSeeds: true });
  let failed: string | undefined;
  for (let seed = first; seed < first + SEED_BATCH && failed === undefined; seed++) {
    const reply = await session.verdictOf(withSeed(spec, String(seed)));
    const { isTryingSeeds, seeds: current } = session.state;
    if (reply === undefined || !isTryingSeeds || current !== seeds) break;
    store.set({ seeds: (seeds = [...seeds, reply]) });
    if (stopsAtFailure && isFailure(reply.verdict)) failed = reply.seed;
  }
  store.set({ isTryingSeeds: false });
  return failed;
}

/**
 * Enables a known bug, and switches to a scenario and seed that expose it. If `bug` is undefined,
 * switches back to the correct code.
 */
export async function chooseBug(session: Session, bug: BugInfo | undefined): Promise<void> {
  const { bug: _before, ...spec } = session.state.spec;
  session.store.set({ seeds: [] });
  if (bug === undefined) return void (await session.change(spec, FREE_PLAY));
  const { id, scenarios } = bug;
  const base =
    spec.experiment !== undefined || scenarios.includes(spec.scenario)
      ? spec
      : { scenario: scenarios[0] ?? spec.scenario, seed: '1' };
  if (await session.change({ ...base, bug: id }, FREE_PLAY)) await findFailure(session);
}

/** Jumps to the current run's failure. If the run passes, it first searches for a failing seed. */
export async function findFailure(session: Session): Promise<void> {
  const { player } = session;
  if (!isFailure(player.app.head.verdict)) {
    const { spec } = session.state;
    const seed = await trySeeds(session, true);
    if (session.state.spec !== spec) return;
    if (seed === undefined) {
      const count = session.state.seeds.length;
      return session.notify(`None of ${count} seeds exposes the bug. Try more, or add a fault.`);
    }
    if (!(await session.change(withSeed(spec, seed)))) return;
  }
  player.showFailure();
}
