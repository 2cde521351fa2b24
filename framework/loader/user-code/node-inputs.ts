/** Lets the commands and the loaders of other languages report and watch a user's files. */
export { onInputs, reportEdit, reportInputs } from '../../nodejs/runtime/inputs.ts';
