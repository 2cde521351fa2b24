/** @module The API for defining and running scenarios, with the built-in catalogue and checks. */
export * from './api.ts';
export { packs } from './catalogue.ts';
