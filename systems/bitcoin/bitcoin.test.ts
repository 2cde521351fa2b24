import { testSystem } from '../testing/system-tests.ts';
import { bitcoin } from './system.ts';

testSystem(bitcoin);
