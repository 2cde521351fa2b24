import type { Decision } from '../../model/decision.ts';
import { type Flavour, readClaims, type VersionedKvPart } from './claims.ts';
import { explainContradiction, explainSweep } from './explain.ts';
import { sweepVersions } from './sweep.ts';
import { buildVersionTable } from './version-table.ts';
import { linearize } from './witness.ts';

/**
 * Decides the history of one key in a versioned key/value store. Once the operations are sorted,
 * this takes linear time, regardless of the number of clients.
 *
 * Every write increments the version, so a linearization is determined by when each version was
 * created. Each operation constrains only the creation times of one version and the next, so the
 * possible times can be computed version by version. See `Frontier`.
 *
 * @returns undefined if the model is `versioned-kv-lab` and the versions cannot be inferred from
 * the values
 */
export function decideVersionedKv(part: VersionedKvPart, flavour: Flavour): Decision | undefined {
  const claims = readClaims(part, flavour);
  if (claims === undefined) return undefined;
  const table = buildVersionTable(part, claims);
  if ('earlier' in table) {
    return { verdict: 'illegal', ...explainContradiction(part, claims, table) };
  }
  const sweep = sweepVersions(table);
  if (sweep.complete) return { verdict: 'ok', order: linearize(table, sweep) };
  return { verdict: 'illegal', ...explainSweep(table, sweep) };
}
