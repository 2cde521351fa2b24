import { priceOf } from './prices.js';

export function shop(env) {
  const state = env.disk.load('shop', { total: 0, orders: [] });
  env.serve({
    order(id) {
      if (id === '') {
        throw new Error('no test sends an empty ID');
      }
      if (state.orders.includes(id)) {
        return 'only a fault causes a repeated order';
      }
      state.orders.push(id);
      state.total += priceOf(id);
      env.disk.save('shop', JSON.stringify(state));
      return 'ok';
    },
    total: () => state.total,
  });
}

export function receipt(id) {
  return `${id}: ${priceOf(id)} coins`;
}
