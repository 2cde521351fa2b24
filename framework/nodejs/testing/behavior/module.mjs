import * as os from 'node:os';
import path, { basename as nameOf } from 'node:path';
import { createRequire } from 'node:module';

const order = [];
process.nextTick(() => order.push('tick'));
queueMicrotask(() => order.push('microtask'));
await new Promise((resolve) => setTimeout(resolve, 1));
console.log('promises precede ticks in an ES module:', order.join());
console.log(nameOf(import.meta.url), path.isAbsolute(import.meta.dirname), typeof os.hostname());
console.log(Object.keys(createRequire(import.meta.url)('./cases.cjs')).join());
console.log(typeof (await import('node:fs')).readFileSync);
import.meta.own = 1;
console.log(import.meta.main, Object.keys(import.meta).join());
console.log(['fs', 'node:fs', '/a.js'].map((name) => import.meta.resolve(name)).join());
console.log('done');
export default order;
