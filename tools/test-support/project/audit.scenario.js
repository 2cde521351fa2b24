import assert from 'node:assert/strict';
import { shopScenario } from './helpers.js';

export default shopScenario('audit', (total) => assert.equal(total % 5, 0));
