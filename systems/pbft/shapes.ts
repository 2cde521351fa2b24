/** The shapes of the messages in messages.ts. Views and sequence numbers are natural numbers. */
import {
  isBoolean,
  isNatural,
  isString,
  listOf,
  objectOf,
  type Shape,
  signed,
} from '../parts/shapes.ts';

const request = signed(
  objectOf({ t: isNatural, key: isString, text: (text) => text === undefined || isString(text) }),
);
const voteFields = { view: isNatural, n: isNatural, digest: isString };
const vote = signed(objectOf(voteFields));
const prePrepare = signed(
  objectOf({ ...voteFields, request: (value) => value === null || request(value) }),
);
const checkpoint = signed(objectOf({ n: isNatural, digest: isString }));
const viewChange = signed(
  objectOf({
    view: isNatural,
    stable: listOf(checkpoint),
    prepared: listOf(objectOf({ prePrepare, prepares: listOf(vote) })),
  }),
);

/** The shapes of the messages that a replica receives, by type. */
export const replicaShapes: Readonly<Record<string, Shape>> = {
  request,
  'pre-prepare': prePrepare,
  prepare: vote,
  commit: vote,
  checkpoint,
  'view-change': viewChange,
  'new-view': signed(
    objectOf({ view: isNatural, viewChanges: listOf(viewChange), prePrepares: listOf(prePrepare) }),
  ),
  status: objectOf({
    view: isNatural,
    isChanging: isBoolean,
    stable: isNatural,
    executed: isNatural,
  }),
  copy: objectOf({ stable: listOf(checkpoint), copy: isString }),
};

export const isReply: Shape = signed(objectOf({ view: isNatural, t: isNatural, result: isString }));
