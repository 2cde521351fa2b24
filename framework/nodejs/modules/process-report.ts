/** Fixed results for the functions through which monitoring libraries inspect a process. */
import os from 'node:os';
import { types } from 'node:util';
import { FS_CONSTANTS as constants } from '../disk/arguments.ts';
import { rejectUse, unsupported } from '../runtime/unsupported.ts';

export const MEMORY: Readonly<NodeJS.MemoryUsage> = {
  rss: 2 ** 26,
  heapTotal: 2 ** 25,
  heapUsed: 2 ** 24,
  external: 0,
  arrayBuffers: 0,
};

/** The functions of `node:v8` that describe the heap. */
export const heapStatistics: object = {
  getHeapSpaceStatistics: () => [],
  getHeapStatistics: () => ({
    total_heap_size: MEMORY.heapTotal,
    used_heap_size: MEMORY.heapUsed,
    heap_size_limit: 2 ** 31,
  }),
};

/** The members of `process` that describe the process and its C library. */
export const processReport: object = {
  // The loaders of native add-ons read the report. Without it, they would start a child process.
  report: {
    getReport: () => ({ header: { glibcVersionRuntime: '2.36' }, sharedObjects: [] }),
    writeReport: unsupported('process.report.writeReport'),
  },
  getActiveResourcesInfo: () => [],
  _getActiveHandles: () => [],
  _getActiveRequests: () => [],
  constrainedMemory: () => 0,
  availableMemory: () => 2 ** 31,
  binding(name: string): object {
    if (name === 'constants') return { fs: { ...constants }, os: structuredClone(os.constants) };
    return name === 'util' ? { ...types } : rejectUse(`process.binding('${name}')`);
  },
};
