import type { ReferenceLayer } from '../../framework/definitions/define/reference-layer.ts';
import type { TimelineStyle } from '../../framework/definitions/define/timeline-focus.ts';

/** The reference Raft, on which labs 4 and 5 run. */
export const RAFT_LAYER: ReferenceLayer = {
  name: 'Raft',
  factory: 'makeRaft',
  lab: 3,
  paths: [
    'raft/core/',
    'raft/storage/',
    'raft/applier.ts',
    'raft/checking/log-view.ts',
    'raft/make-raft.ts',
    'raft/outbox.ts',
    'raft/ports.ts',
    'raft/server.ts',
  ],
  hash: 'ed8f757bb7ef',
};

/** A service sees Raft's changes of leader, but none of its other steps. */
export const SERVICE_ON_RAFT: TimelineStyle = {
  redirect: 'ErrWrongLeader',
  lowerLayerState: { role: 'leader' },
};
