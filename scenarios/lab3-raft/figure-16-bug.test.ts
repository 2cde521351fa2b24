import { testFiguresBreak } from '../../systems/testing/system-tests.ts';
import { figure16 } from './figure-16.ts';
import { lab3 } from './pack.ts';

// One curve is enough to show that the bug changes the figure.
const curves = figure16.curves.filter(({ name }) => name === '150-300 ms');

testFiguresBreak({ ...lab3, figures: [{ ...figure16, curves }] });
