import * as fc from 'fast-check';
import { rejectUnknownOptions } from '../../../framework/definitions/define/misspelled.ts';
import type { ClientPlan, Intent, JsonObject } from '../../../framework/definitions/define/plan.ts';

/** Options of {@link clientIntents}. */
export interface ClientIntentsOptions {
  /** Number of clients, named `c0`, `c1`, ... Default: 3. */
  readonly clients?: number | undefined;
  /** Maximum number of operations per client. Default: 10. */
  readonly intents?: number | undefined;
  /** Generates the settings of one client. Default: no settings. */
  readonly settings?: fc.Arbitrary<JsonObject> | undefined;
}

/**
 * Generates clients with their planned operations. They shrink to fewer and simpler operations. A
 * client without operations stays in the list, because a fault may still name it. {@link plans}
 * removes the idle clients that no fault names.
 * @param intent generates a single operation. The labs' chaos scenarios take
 *   `{ op: 'get' | 'put', key, value?, version? }` for a store, `{ op: 'append' }` for Raft, and
 *   `{ op: 'read', file }` for MapReduce. Each may add a pause in `thinkMs`.
 */
export function clientIntents(
  intent: fc.Arbitrary<Intent>,
  options: ClientIntentsOptions = {},
): fc.Arbitrary<ClientPlan[]> {
  rejectUnknownOptions('clientIntents', options, ['clients', 'intents', 'settings']);
  const { clients = 3, intents: most = 10, settings = fc.constant({}) } = options;
  const intents = fc.array(intent, { maxLength: most, size: 'max' });
  const ids = Array.from({ length: clients }, (_, i) => `c${i}`);
  return fc.tuple(...ids.map((id) => fc.record({ id: fc.constant(id), settings, intents })));
}
