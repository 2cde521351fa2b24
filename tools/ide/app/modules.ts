import * as core from '../../../framework/authoring/core.ts';
import type { UserModules } from '../../../framework/loader/user-code/compile.ts';
import * as kvsrv from '../../../kvsrv/index.ts';
import * as mapreduce from '../../../mapreduce/index.ts';
import * as raft from '../../../raft/index.ts';
import * as shardkv from '../../../shardkv/index.ts';
import * as sim from '../../../sim/index.ts';

/** The modules of Faultlab that the student's code can import in the page. */
export const modules: UserModules = {
  'faultlab/sim': async () => sim,
  'faultlab/raft': async () => raft,
  'faultlab/mapreduce': async () => mapreduce,
  'faultlab/kvsrv': async () => kvsrv,
  'faultlab/shardkv': async () => shardkv,
  faultlab: async () => core,
};
