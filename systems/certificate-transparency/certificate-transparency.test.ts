import { testSystem } from '../testing/system-tests.ts';
import { certificateTransparency } from './system.ts';

testSystem(certificateTransparency);
