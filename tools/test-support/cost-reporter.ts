/** A reporter that saves the costs that costs.ts measures, one line of JSON per test. */
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Reporter, TestCase, TestModule } from 'vitest/node';
import type { Cost } from './costs.ts';

const FILE = path.join(import.meta.dirname, '../..', '.faultlab', 'test-costs.jsonl');

interface Row extends Cost {
  readonly file: string;
  readonly test: string;
}

const lineOf = (row: Row): string => `${JSON.stringify(row)}\n`;

/** Appends each cost as soon as it is known, and sorts the file by CPU time when the run ends. */
export default class CostReporter implements Reporter {
  private rows: Row[] = [];

  onTestRunStart(): void {
    this.rows = [];
    mkdirSync(path.dirname(FILE), { recursive: true });
    writeFileSync(FILE, '');
  }

  onTestCaseResult(test: TestCase): void {
    this.add(test.meta().cost, test.module, test.fullName);
  }

  onTestModuleEnd(module: TestModule): void {
    this.add(module.meta().cost, module, '(outside the tests)');
  }

  onTestRunEnd(): void {
    const costliestFirst = this.rows.toSorted((a, b) => b.cpuMs - a.cpuMs);
    writeFileSync(FILE, costliestFirst.map(lineOf).join(''));
  }

  private add(cost: Cost | undefined, module: TestModule, test: string): void {
    if (cost === undefined) return;
    const row = { ...cost, file: module.relativeModuleId, test };
    this.rows.push(row);
    appendFileSync(FILE, lineOf(row));
  }
}
