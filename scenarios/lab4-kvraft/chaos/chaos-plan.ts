import type { AimedFaults, FaultAction, Random } from '../../../sim/index.ts';
import { drawChaos, drawWorld } from '../../../harness/define/chaos.ts';
import type { Phases } from '../../../harness/define/phases.ts';
import type { Decisions, Intent } from '../../../harness/define/plan.ts';
import type { DrawStream } from '../../../harness/define/scenario.ts';
import { drawClients, drawPatience } from '../../../harness/workload/clients.ts';
import { serverIds } from '../../lab3-raft/cluster.ts';
import { DISKS, leaderFaults } from '../../lab3-raft/chaos/chaos-plan.ts';

/**
 * Network profiles that never duplicate requests. A duplicate put would be rejected, and the
 * rejection could overtake the reply to the original (see lab 2). Faults can still duplicate
 * messages between servers.
 */
export const PROFILES = [
  'lan',
  'lan',
  'madsim',
  'lab-reliable',
  'lab-unreliable',
  'lab-unreliable-long-delays',
] as const;

/** The parameters on which a chaos plan depends. */
export interface ChaosParams extends Phases {
  readonly servers: number;
  readonly clients: number;
}

/**
 * Draws a chaos plan with the server faults of lab 3, client faults, and a lagging follower. Each
 * part has its own random stream.
 * @param intents draws one client's operations from that client's stream
 */
export function drawReplicatedChaos(
  stream: DrawStream,
  params: ChaosParams,
  intents: (random: Random) => Intent[],
): Partial<Decisions> {
  const clients = drawClients(stream, params.clients, intents, { settings: drawPatience(stream) });
  const servers = serverIds(params.servers);
  const clientFaults: AimedFaults = {
    name: 'client',
    node: { oneOf: clients.map(({ id }) => id) },
    peers: { someOf: servers },
    counts: [0, 2, 5, 10],
    kinds: ['pause', 'off', 'deaf', 'mute', 'clog', 'delay', 'loss'],
    lastingMs: [10, 1500],
  };
  return {
    ...drawWorld(stream, { profiles: PROFILES, disks: DISKS.persister }),
    faults: [
      ...drawChaos(stream, params, { servers, aimed: [leaderFaults, clientFaults] }),
      ...drawLag(stream('faults/lag'), params),
    ],
    clients,
  };
}

/** In half of the runs, isolates one server for so long that it must catch up from a snapshot. */
function drawLag(random: Random, { servers, warmUpMs, chaosMs }: ChaosParams): FaultAction[] {
  const lagging = random.below(servers);
  const atMs = warmUpMs + random.below(Math.ceil(chaosMs / 2));
  const untilMs = atMs + Math.ceil(chaosMs / 2);
  if (!random.chance(1, 2) || servers === 1) return [];
  const others = serverIds(servers).filter((_, i) => i !== lagging);
  return [{ id: 'lag', kind: 'cut', atMs, untilMs, between: [`s${lagging}`, others] }];
}
