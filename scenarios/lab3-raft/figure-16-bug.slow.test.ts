import { testFiguresBreak } from '../../systems/testing/system-tests.ts';
import { figure16 } from './figure-16.ts';
import { lab3 } from './pack.ts';

// Measure only one curve of Figure 16, which is enough to show that a known bug changes the
// results.
const curves = figure16.curves.filter(({ name }) => name === '150-300 ms');

testFiguresBreak({ ...lab3, figures: [{ ...figure16, curves }] }, { 16: { runs: 200 } });
