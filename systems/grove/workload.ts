/** Clients that read and append, together with administrators that change the configuration. */
import { z } from 'zod';
import {
  type ClientLoad,
  drawClients,
  fleet,
  stringWorkload,
  type SystemParams,
  type TextClerk,
  type Workload,
} from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import { GroupClient } from '../parts/group-client.ts';
import { type GroveGroup, reconfigure } from './reconfigure.ts';
import type { GroveLayers } from './reference.ts';

/** The parameters that describe the cluster. */
export interface GroveSettings {
  readonly servers: number;
  readonly spares: number;
  readonly administrators: number;
  readonly leaseMs: number;
  readonly silenceMs: number;
  readonly clockMs: number;
}

export type GroveParams = SystemParams<GroveSettings, ClientLoad>;

/** Returns the settings that all nodes of a run share. */
export function groupOf({ servers, leaseMs }: GroveSettings): GroveGroup {
  return { masters: ['config'], replicas: servers, leaseMs, repeatMs: 30 };
}

export function makeClient(env: Env, params: GroveSettings, { asked }: GroveLayers): TextClerk {
  return new GroupClient(env, groupOf(params)).texts(asked, 'read', 'write');
}

/** Returns the names of all servers, including the spares. */
export function serversOf({ servers, spares }: GroveSettings): string[] {
  return fleet('s', servers + spares);
}

/**
 * An administrator's planned operation: wait for `thinkMs`, and then replace the configuration even
 * if it is healthy.
 */
const changeIntent = z.strictObject({
  op: z.literal('reconfigure'),
  thinkMs: z.number().min(0).max(3_600_000),
});

const strings = stringWorkload();

/**
 * The standard workload of clients that read and append to strings, plus administrator nodes (`a0`,
 * `a1`, ...) that change the configuration.
 */
export const groveWorkload: Workload<ClientLoad, TextClerk> = {
  ...strings,
  drawClients(stream, params: GroveParams, needs) {
    const administrators = drawClients(
      stream,
      params.administrators,
      (random) => [0, 1].map(() => ({ op: 'reconfigure', thinkMs: random.between(0, 1000) })),
      { prefix: 'a' },
    );
    return [...strings.drawClients(stream, params, needs), ...administrators];
  },
  addClient(t, client, connect) {
    if (!client.id.startsWith('a')) return strings.addClient(t, client, connect);
    const params = t.params as GroveParams;
    const changes = t.intentsOf(client, changeIntent);
    t.addClient(client.id, async (env) => {
      for (const { thinkMs } of changes) {
        await env.sleep(thinkMs);
        await reconfigure(env, groupOf(params), env.random.shuffle(serversOf(params)));
      }
    });
  },
};
