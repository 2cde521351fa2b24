export { groupBy } from '../../porcupine-ts/group-by.ts';
export { largestGroups } from './largest-groups.ts';
