import { testSystem } from '../testing/system-tests.ts';
import { blockstack } from './system.ts';

testSystem(blockstack);
