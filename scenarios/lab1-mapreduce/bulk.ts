import {
  encode,
  heldFor,
  HeldOutputs,
  type Application,
  type FetchArgs,
  type Files,
  type MakeApplication,
  type MapOutput,
  type WorkerPorts,
} from '../../mapreduce/index.ts';
import { bulk, type CallHandler, type Env, type Peer, type World } from '../../sim/index.ts';

/**
 * The only key of a bulk job, which is a job that simulates the size of its data instead of the
 * data itself. Each value is a number of bytes, and disks and network cards take the time that
 * those bytes would need. A terabyte is therefore as cheap to simulate as one line of text. The
 * size of each output shows whether it includes every map task exactly once.
 */
const RECORDS = 'records';
const RATE = 1_000_000;

export interface Pace {
  readonly mapMsPerMB: number;
  readonly reduceMsPerMB: number;
}

/**
 * Returns an application whose map function reads its input from the local disk (§3.4) and emits
 * the same number of bytes.
 */
export function bulkApplication({ mapMsPerMB, reduceMsPerMB }: Pace): MakeApplication {
  return (env): Application => {
    const work = (bytes: number, msPerMB: number): Promise<void> =>
      // Task durations vary by up to 25%.
      env.compute((bytes * msPerMB * env.random.between(75, 125)) / (100 * RATE));
    return {
      async map(_file, size) {
        await env.disk.transfer(Number(size));
        await work(Number(size), mapMsPerMB);
        return [{ key: RECORDS, value: size }];
      },
      async reduce(_key, sizes) {
        const bytes = sizes.reduce((sum, size) => sum + Number(size), 0);
        await work(bytes, reduceMsPerMB);
        return String(bytes);
      },
      partition: () => 0,
    };
  };
}

export function bulkOutput(bytes: number): string {
  return `${RECORDS} ${bytes}\n`;
}

/**
 * Returns the name of the single file that a map attempt writes. The file contains only the size of
 * the map output, in bytes. Every reduce task receives an equal share of that size.
 */
const outputKey = ({ map, attempt }: Pick<MapOutput, 'map' | 'attempt'>): string =>
  `mr-${map}.${attempt}`;

/**
 * Replacements for two of a worker's functions. `keep` stores the size of a map output instead of
 * its key/value pairs. `waitMs` makes idle workers poll less often, because there are many of them.
 */
export const bulkPorts: Pick<WorkerPorts, 'keep' | 'waitMs'> = {
  waitMs: (env) => env.random.between(2000, 4000),
  async keep(env, { task, attempt }, buckets) {
    const sizes = [...buckets.values()].flatMap((groups) => [...groups.values()].flat());
    const bytes = sizes.reduce((sum, size) => sum + Number(size), 0);
    await env.disk.transfer(bytes);
    env.disk.save(outputKey({ map: task, attempt }), String(bytes));
  },
};

/**
 * Returns the RPC handlers of a node that represents a whole rack. Its `fetch` handler returns the
 * map outputs of all machines in the rack in one reply, which travels over the rack's uplink.
 * Reading those outputs takes no time on the machines' disks.
 */
export function rack(
  world: World,
  env: Env,
  coordinator: Peer,
  reduces: number,
): Readonly<Record<string, CallHandler>> {
  const held = new HeldOutputs(coordinator, env.id);
  const sizeOf = (output: MapOutput): string | undefined => {
    const { worker } = output;
    if (world.machine(worker).currentIncarnation === undefined) return undefined;
    return world.disk(worker).files.get(outputKey(output))?.content as string | undefined;
  };
  let known: { readonly asOf: number; readonly crashes: number; readonly sum: number } | undefined;
  return {
    async fetch(args: FetchArgs) {
      // Recompute the cached total size only if the request has a different `asOf`, or if a node
      // has crashed since the last computation. Only a crash can destroy a map output.
      if (known?.asOf !== args.asOf || known.crashes !== world.crashes) {
        const found = await heldFor(held, args, sizeOf);
        if (found.contents === undefined) return found;
        const sum = found.contents.reduce((total, size) => total + Number(size), 0);
        known = { asOf: args.asOf, crashes: world.crashes, sum };
      }
      const bytes = known.sum / reduces;
      return bulk({ contents: [encode([[RECORDS, [String(bytes)]]])] }, bytes);
    },
  };
}

/** The maximum number of attempts to store a replica of an output file on another machine. */
const TRIES = 5;
/** The timeout of one attempt to store a replica, in ms. */
const STORE_MS = 60_000;

/**
 * Wraps `files` so that each write also takes the time to store one copy on the local disk and one
 * on another machine, as in GFS. Only the time is simulated: the file itself is still written to
 * `files`.
 */
export function replicated(env: Env, files: Files, pickOther: () => string): Files {
  return {
    ...files,
    async write(name, content) {
      const bytes = Number(content.split(' ')[1]);
      await env.disk.transfer(bytes);
      for (let n = 0; n < TRIES; n++) {
        const stored = env.channel<boolean>(1);
        env.spawn('store', async () => {
          const reply = await env.call(pickOther(), 'store', {}, { bytes });
          await stored.send(reply !== undefined);
        });
        const told = await env.select([stored], STORE_MS);
        if (told.status === 'value' && told.value) break;
      }
      await files.write(name, content);
    },
  };
}

/**
 * Returns the handlers that store replicas for other machines.
 * @param bytes the size of each replica
 */
export function storing(env: Env, bytes: number): Readonly<Record<string, CallHandler>> {
  return {
    async store() {
      await env.disk.transfer(bytes);
      return {};
    },
  };
}
