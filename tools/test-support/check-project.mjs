// Uses a copy of project/ as its authors would: fail, replay, view, fix and measure the coverage.
// .ci/peers installs the packed package and a version of Vitest, and runs this file in that copy.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';

const env = { ...process.env, FORCE_COLOR: undefined, NO_COLOR: '1', GITHUB_ACTIONS: '' };

/** Runs an installed command, checks its exit code, and returns its output. */
function npx(/** @type {string} */ line, exitCode = 0) {
  const [name, ...words] = line.split(' ');
  const done = spawnSync(`../node_modules/.bin/${name}`, words, { encoding: 'utf8', env });
  const output = done.stdout + done.stderr;
  assert.equal(done.status, exitCode, `${line} exited with ${done.status}:\n${output}`);
  return output;
}

const correct = readFileSync('shop.js', 'utf8');
writeFileSync('shop.js', correct.replace('state.orders.push(id);', ''));
const failed = npx('vitest run imported --bail 1 --reporter default', 1);
assert.match(failed, /- +"total": 15,\n\+ +"total": \d+,[^]*shop\.scenario\.js:4:/);
assert.doesNotMatch(failed, /^pass /m);
assert.equal(readdirSync('regressions').length, 1);

const [, replay = 'no command'] = /npx (faultlab replay \S+)/.exec(failed) ?? [];
const message = /to deeply equal \{ total: 15 \}/;
for (const line of [replay, 'faultlab run regressions']) assert.match(npx(line, 1), message);
npx('faultlab view --out failure.html');
assert.match(readFileSync('failure.html', 'utf8'), /<title>[^<]* shop seed/);

writeFileSync('shop.js', correct);
assert.doesNotMatch(npx('faultlab run regressions'), /not checked/);
assert.match(npx('vitest run --project imported --reporter default'), /regressions: 1,/);

// Only loaded files run faults in this project, and only an imported one prints a receipt.
const passed = npx('vitest run --project loaded --coverage --reporter default');
assert.match(passed, /vi\.mock of prices\.js does not apply to the code that loadScenario/);
assert.doesNotMatch(passed, /(shop|audit): (not checked|a run passed, but)/);
const [shop] = /SF:shop\.js\n[^]*?end_of_record/.exec(readFileSync('coverage/lcov.info', 'utf8'));
assert.deepEqual(shop.match(/^DA:\d+,0$/gm), ['DA:8,0']);
assert.match(shop, /^BRDA:7,\d+,0,0$/m);
console.log('The project works.');
