import { asCourseScenario, defineSystem, faultFamilies } from '../../framework/authoring/index.ts';

/** Defines a system with the settings that all of Faultlab's systems share. */
export const defineCourseSystem: typeof defineSystem = (system) =>
  defineSystem({
    ...system,
    // The handouts promise none of the families, so only the reference must survive them.
    cluster: { trustedDisks: {}, referenceCovers: faultFamilies, ...system.cluster },
    experiment: {
      // The values, files and logs only grow, so each operation and restart costs more.
      maxDefaultOperations: 3600,
      maxFaultRounds: 60,
      counters: [],
      startsOnTime: true,
      isBenchmarked: true,
      isOnlyForChaos: true,
      ...system.experiment,
    },
    measurements: (system.measurements ?? []).map(asCourseScenario),
  });
