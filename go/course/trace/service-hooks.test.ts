import { expect, test } from 'vitest';
import { withInsertions } from '../../build/loops.ts';
import { interfaceNamesIn, serviceHooks } from './service-hooks.ts';

/** Returns the lines with their hooks. A wrapped constant is shown as `<OK>`. */
function hooked(lines: readonly string[], otherFile = ''): string[] {
  const source = ['package kv', ...lines].join('\n');
  const hooks = serviceHooks('kv/client.go', source, interfaceNamesIn([source, otherFile]));
  return withInsertions(source, hooks)
    .replace(/Err\(faultlabTracer\.Chosen\(string\((\w+)\)\)\)/g, '<$1>')
    .split('\n')
    .slice(1);
}

test('a returned constant is wrapped only if its own result has the type Err', () => {
  const lines = hooked([
    'func apply() (Err, any) {',
    'f := func() any { return ErrNoKey }',
    'if f() == nil { return ErrMaybe, nil }',
    'return OK, ErrNoKey',
    '}',
  ]);
  expect(lines.slice(1, 4)).toEqual([
    'f := func() any { return ErrNoKey }',
    'if f() == nil { return <ErrMaybe>, nil }',
    'return <OK>, ErrNoKey',
  ]);
});

test('a constant keeps its type in a field that another file declares as an interface', () => {
  const lines = ['func apply() {', 'result.Err = OK', '}'];
  expect(hooked(lines, 'type Result struct { Err Err }')[1]).toBe('result.Err = <OK>');
  expect(hooked(lines, 'type Result struct { Err interface{} }')[1]).toBe('result.Err = OK');
});

test('a return in a function literal with a header of several lines is not recorded', () => {
  const lines = hooked([
    'func (ck *Clerk) Put() {',
    'defer func(',
    'n int,',
    ') { return }(1)',
    'return',
    '}',
  ]);
  expect(lines.slice(3, 5)).toEqual([') { return }(1)', 'faultlabLine = 6; return']);
});

test('blank parameters and results keep their positions', () => {
  const [header] = hooked(['func (ck *Clerk) Get(_ int, key string) (_ string, err Err) {', '}']);
  expect(header).toContain('Invoke(nil, key)(&faultlabLine, nil, &err)');
});
