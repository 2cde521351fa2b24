export const priceOf = (id) => 5 * id.length;
