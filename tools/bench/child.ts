/** The child process of `callInChild`. It calls one exported function and prints the result. */
const [moduleUrl = '', name = '', args = '[]'] = process.argv.slice(2);
const exports = (await import(moduleUrl)) as Record<string, (...args: unknown[]) => unknown>;
process.stdout.write(JSON.stringify(await exports[name]!(...(JSON.parse(args) as unknown[]))));
