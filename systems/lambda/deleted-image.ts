/** The scenario in which garbage collection frees the storage of a deleted image (§3.4). */
import type { SystemParams, SystemScenario } from '../../framework/authoring/index.ts';
import { callOrigin } from './call-origin.ts';
import type { LambdaObserver } from './invariants.ts';
import type { OriginEvent } from './origin.ts';
import { configOf, type LambdaLayers } from './reference.ts';
import { type ImageLoad, imageOf, publish, start } from './workload.ts';

type Params = SystemParams<Readonly<Record<'caches' | 'rotateMs', number>>, ImageLoad>;

const FREED = 'garbage collection frees the chunks that only a deleted image used';
/** The number of rotations after which every root that held the deleted image is gone. */
const ROTATIONS = 8;

export const deletedImage: SystemScenario<Params, LambdaLayers, LambdaObserver, OriginEvent> = {
  name: 'lambda/deleted-image',
  description: 'an image is deleted; its own chunks are collected, and its shared chunks stay',
  // Not graded, because the origin is not part of a solution.
  isGraded: false,
  atLeast: { 'freed chunks': 1, 'functions started': 1 },
  plan: (_, { rotateMs }) => ({
    profile: 'steady',
    clients: [{ id: 'c0', settings: {}, intents: [publish(0), start(0, 0, ROTATIONS * rotateMs)] }],
  }),
  async run(t, cluster) {
    const { crypto, manifests } = cluster.observer;
    const config = configOf(t.params, crypto);
    const deleted = imageOf(1);
    t.addClient('owner', async (env) => {
      const early = await callOrigin(env, config, 'deleteImage', {
        image: deleted.name,
        id: 'early',
      });
      t.expect('only a published image can be deleted', !early.isDeleted, () => {
        return `the origin confirmed the deletion of ${deleted.name} before it was published`;
      });
      await t.layers(env).makeLambdaPublisher(env, config).publish(deleted);
      // Wait for a rotation, so that the image is in two roots.
      await env.sleep(t.params.rotateMs * 1.5);
      await callOrigin(env, config, 'deleteImage', { image: deleted.name, id: 'final' });
    });
    await cluster.audit();

    const kept = manifests.get(imageOf(0).name)?.names ?? [];
    const own = (manifests.get(deleted.name)?.names ?? []).filter((name) => !kept.includes(name));
    const files = [...t.world.disk('origin').durable.keys()];
    const left = own.filter((name) => files.some((file) => file.endsWith(`/${name}`)));
    t.count('freed chunks', own.length - left.length);
    t.expect(FREED, left.length === 0, () => ({
      kind: 'a deleted image still uses storage',
      message: `the origin still stores ${left.length} chunks that only ${deleted.name} used`,
    }));
  },
};
