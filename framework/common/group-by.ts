export { groupBy } from '../../porcupine-ts/group-by.ts';
