import { test } from 'vitest';
import { expectCaught, rows } from './testing/caught.ts';

test.each(rows)('$id is caught by $scenario, and the reference passes the same plan', expectCaught);
