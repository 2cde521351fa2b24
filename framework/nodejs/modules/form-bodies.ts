/** Makes the boundaries of forms in `Request` and `Response` deterministic. */
import { fnv1a } from '../../../sim/index.ts';
import { perProcess } from '../runtime/current.ts';
import { fetchClasses } from './fetch-classes.ts';

const forms = perProcess(({ name }) => ({ process: fnv1a(name), count: 0 }));

/** Returns a new boundary. It need not be random, but must differ from that of a nested form. */
function nextBoundary(): string {
  return `----formdata-${forms().process}-${++forms().count}-boundary`;
}

const withCrLf = (text: string): string => text.replaceAll(/\r\n?|\n/g, '\r\n');
const quoted = (name: string): string => `"${name.replaceAll(/["\r\n]/g, encodeURIComponent)}"`;

/** Encodes a form as multipart/form-data (RFC 7578). The blob's type names the boundary. */
function encodeForm(form: FormData): Blob {
  const boundary = nextBoundary();
  const parts: (string | Blob)[] = [];
  for (const [name, value] of form) {
    parts.push(`--${boundary}\r\nContent-Disposition: form-data; name=${quoted(withCrLf(name))}`);
    if (typeof value === 'string') parts.push(`\r\n\r\n${withCrLf(value)}\r\n`);
    else {
      const type = value.type || 'application/octet-stream';
      parts.push(
        `; filename=${quoted(value.name)}\r\nContent-Type: ${type}\r\n\r\n`,
        value,
        '\r\n',
      );
    }
  }
  const type = `multipart/form-data; boundary=${boundary}`;
  return new Blob([...parts, `--${boundary}--\r\n`], { type });
}

type Class = new (...args: unknown[]) => object;

function withArguments(host: unknown, convert: (args: unknown[]) => unknown[]): Class {
  const proxy: Class = new Proxy(host as Class, {
    construct: (target, args, newTarget) =>
      Reflect.construct(target, convert(args), newTarget === proxy ? target : newTarget) as object,
  });
  return proxy;
}

export const bodyClasses: Readonly<Record<string, Class>> = {
  Response: withArguments(fetchClasses.Response, (args) =>
    args[0] instanceof FormData ? [encodeForm(args[0]), args[1]] : args,
  ),
  Request: withArguments(fetchClasses.Request, (args) => {
    const init = args[1] as RequestInit | undefined;
    if (!(init?.body instanceof FormData)) return args;
    return [args[0], { ...init, body: encodeForm(init.body) }];
  }),
};
