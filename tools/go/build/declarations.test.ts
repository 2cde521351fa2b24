import { expect, test } from 'vitest';
import {
  declaredNames,
  extractDeclarations,
  packageOf,
  removeDeclarations,
} from './declarations.ts';

const FILE = `// Tests of package other.
package raft

import "testing"
import (
	crand "crypto/rand"
	"encoding/base64"
	// "log"
	"6.5840/tester1"
)

const (
	Gid, Other = tester.GRP0, 1
)

var usage = \`
func word() {\`

func word(n int) string {
	crand.Read(nil) // no log.Print, no testing.T: }
	return base64.URLEncoding.EncodeToString([]byte("{"))
}

type pair struct {
	Gid int
}

func (p *pair) check(t *testing.T) {}
`;

const linesOf = (name: string): string[] | undefined =>
  extractDeclarations(FILE, new Set([name])).match(/^\w+ [^\n(]*/gm) ?? undefined;

test('a declaration is extracted with the imports it needs, and a type with its methods', () => {
  expect(packageOf(FILE)).toBe('raft');
  expect(linesOf('Gid')).toEqual(['package raft', 'import "6.5840/tester1"', 'const ']);
  expect(linesOf('word')).toEqual([
    'package raft',
    'import crand "crypto/rand"',
    'import "encoding/base64"',
    'func word',
  ]);
  expect(linesOf('pair')).toEqual([
    'package raft',
    'import "testing"',
    'type pair struct {',
    'func ',
  ]);
  expect(linesOf('check')).toEqual(['package raft']);
});

test('a method is extracted and removed under the name Type.Method', () => {
  expect(linesOf('pair.check')).toEqual(['package raft', 'import "testing"', 'func ']);
  const rest = removeDeclarations(FILE, new Set(['pair.check']));
  expect(declaredNames(rest)).toEqual(['Gid', 'Other', 'usage', 'word', 'pair']);
});
