import { expect } from 'vitest';
import { shopScenario } from './helpers.js';

const check = (total) => expect.soft({ total }).toEqual({ total: 15 });

export default shopScenario('shop', check);
