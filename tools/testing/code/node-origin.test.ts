import { expect, test } from 'vitest';
import { z } from 'zod';
import { defineScenario } from '../../../framework/definitions/define/scenario.ts';
import { framesOf, originFilesOf } from './node-origin.ts';

test("the origin of a scenario is the user's file, without the functions that define it", () => {
  const scenario = defineScenario({
    name: 'own',
    description: 'Does nothing.',
    params: z.object({}),
    setup: () => ({}),
    run: () => Promise.resolve(),
  });

  expect(framesOf(scenario)).toContainEqual(expect.stringMatching(/framework.definitions/));
  expect(new Set(originFilesOf(scenario))).toEqual(new Set([import.meta.filename]));
});
