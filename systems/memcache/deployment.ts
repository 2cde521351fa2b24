/** The nodes of a run, and their settings. */
import {
  type ClientLoad,
  fleet,
  regionNames,
  type Site,
  type SystemParams,
} from '../../framework/authoring/index.ts';
import type { MemcacheConfig, Region, WebServerConfig } from './contract.ts';

export type MemcacheParams = SystemParams<
  {
    readonly regions: number;
    readonly clusters: number;
    readonly caches: number;
    readonly tokenIntervalMs: number;
    readonly holdOffMs: number;
    readonly coldCluster: boolean;
  },
  ClientLoad
>;

export const REPEAT_MS = 300;

/**
 * Returns the node names of each region. A cache is named after its region, its cluster (a letter)
 * and its index: `us-b0` is cache 0 of cluster b in the region `us`.
 */
export function regionsOf({ regions, clusters, caches }: MemcacheParams): Region[] {
  return regionNames.slice(0, regions).map((name, i) => ({
    database: `${name}-db`,
    markerServer: i === 0 ? undefined : `${name}-marker`,
    gutter: `${name}-gutter`,
    clusters: clusterNames(name, clusters).map((cluster) => fleet(cluster, caches)),
  }));
}

/** Returns the cache servers of all regions. */
export function cachesOf(params: MemcacheParams): string[] {
  return regionsOf(params).flatMap(({ clusters }) => clusters.flat());
}

/**
 * Returns the sites at which clients run: one per cluster, plus one that reads the master database
 * directly. The last site is used only at the end of a run, to check that all clusters return the
 * same values as the master database.
 */
export function sitesOf({ regions, clusters }: MemcacheParams): Site[] {
  const sites = regionNames
    .slice(0, regions)
    .flatMap((region) => clusterNames(region, clusters).map((name) => ({ name, region })));
  return [...sites, { name: 'the master database', region: regionNames[0]!, isAuditOnly: true }];
}

export function configOf(params: MemcacheParams, regionName: string | undefined): MemcacheConfig {
  const { tokenIntervalMs, holdOffMs } = params;
  const region = regionNames.indexOf(regionName!);
  return { regions: regionsOf(params), region, tokenIntervalMs, holdOffMs, repeatMs: REPEAT_MS };
}

/**
 * Returns the settings of the web servers in the cluster with index `site`. If `coldCluster` is
 * set, cluster 1 (us-b) starts cold and fills its caches from cluster 0 (us-a).
 */
export function webConfigOf(params: MemcacheParams, site: number): WebServerConfig {
  return {
    ...configOf(params, sitesOf(params)[site]!.region),
    cluster: site % params.clusters,
    warmCluster: params.coldCluster && site === 1 ? 0 : undefined,
  };
}

function clusterNames(region: string, count: number): string[] {
  return ['a', 'b', 'c', 'd'].slice(0, count).map((letter) => `${region}-${letter}`);
}
