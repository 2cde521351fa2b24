// Edits the text of one file. Code is only ever inserted, and never contains a line break.

package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"regexp"
	"slices"
	"sort"
	"strings"
)

// The names by which instrumented code refers to the recorder and to the running call's Frame.
const recorder, frame = "faultlabRecorder", "faultlabFrame"

// file is one source file while it is instrumented.
type file struct {
	*program
	enums      *enums
	logging    *regexp.Regexp
	out        *response
	index      int
	source     string
	insertions []insertion
	// The name of the function declaration that is being visited.
	within string
	// The innermost function that is being visited.
	entry     *operation
	signature *ast.FuncType
	// The innermost statement, call or operand of && and || that is being visited. Go evaluates
	// all of it before any call that follows it.
	scope ast.Node
	// The hooks to run when a call or receive has finished. See order.go.
	delayed map[ast.Node]hooks
}

type insertion struct {
	at   token.Pos
	text string
}

// hooks is a list of calls to the recorder. Each returns true, so that it can be used either as a
// statement or within a condition.
type hooks []string

func hook(format string, values ...any) hooks {
	return hooks{frame + "." + fmt.Sprintf(format, values...)}
}

func (op *operation) begin() hooks { return hook("Begin(%d)", op.id) }
func (op *operation) end() hooks   { return hook("End(%d)", op.id) }

func (h hooks) then(more hooks) hooks { return slices.Concat(h, more) }
func (h hooks) asStatements() string  { return strings.Join(h, ";") + ";" }
func (h hooks) asCondition() string   { return strings.Join(h, " && ") }

// instrument returns the new text. A file with a syntax error has no tree and stays as it is,
// because it may belong to a lab that is not built.
func (f *file) instrument(tree *ast.File, recorderPath string) string {
	if tree == nil {
		return f.source
	}
	f.delayed = map[ast.Node]hooks{}
	for _, declaration := range tree.Decls {
		function, ok := declaration.(*ast.FuncDecl)
		if ok && function.Body != nil && !f.isLogging(function.Name.Name) && !isKillCheck(function) {
			f.within = qualifiedName(function)
			f.function(function)
		}
	}
	names := f.enums.fieldRegistrations(tree)
	if len(f.insertions) == 0 && names == "" {
		return f.source
	}
	f.insert(tree.Name.End(), "; import %s %q", recorder, recorderPath)
	return f.edited(tree.FileStart, tree.FileEnd) + names
}

// isKillCheck reports whether a function is the skeleton's method killed, which every loop calls.
// A solution that has added statements to it may block there.
func isKillCheck(function *ast.FuncDecl) bool {
	return function.Name.Name == "killed" && len(function.Body.List) <= 2
}

func (f *file) isLogging(name string) bool {
	return name == "String" || f.logging.MatchString(name)
}

// qualifiedName returns a name such as Raft.AppendEntries.
func qualifiedName(function *ast.FuncDecl) string {
	if function.Recv == nil || len(function.Recv.List) == 0 {
		return function.Name.Name
	}
	return firstName(function.Recv.List[0].Type) + "." + function.Name.Name
}

// firstName returns the first identifier within a node.
func firstName(root ast.Node) (first string) {
	contains(root, func(node ast.Node) bool {
		if name, ok := node.(*ast.Ident); ok {
			first = name.Name
		}
		return first != ""
	})
	return first
}

// contains reports whether a node or one of its descendants matches.
func contains(root ast.Node, matches func(ast.Node) bool) (found bool) {
	ast.Inspect(root, func(node ast.Node) bool {
		found = found || node != nil && matches(node)
		return !found
	})
	return found
}

func (f *file) insert(at token.Pos, format string, values ...any) {
	f.insertions = append(f.insertions, insertion{at, fmt.Sprintf(format, values...)})
}

// reserve keeps a place among the insertions at a position, for text that is known only later.
func (f *file) reserve(at token.Pos) (fill func(text string)) {
	f.insert(at, "")
	index := len(f.insertions) - 1
	return func(text string) { f.insertions[index].text = text }
}

// edited returns a part of the source with the insertions. Those at the same position keep the
// order in which they were made.
func (f *file) edited(start, end token.Pos) string {
	all := f.insertions
	sort.SliceStable(all, func(a, b int) bool { return all[a].at < all[b].at })
	var result strings.Builder
	for _, one := range all {
		result.WriteString(f.between(start, one.at) + one.text)
		start = one.at
	}
	return result.String() + f.between(start, end)
}

// editedCopy returns a node's code with the insertions that visit makes, and leaves the original
// without them.
func (f *file) editedCopy(node ast.Node, visit func()) string {
	insertions, scope := f.insertions, f.scope
	defer func() { f.insertions, f.scope = insertions, scope }()
	f.insertions, f.scope = nil, node
	visit()
	return f.edited(node.Pos(), node.End())
}

func (f *file) between(start, end token.Pos) string {
	offsets := f.positions.File(start)
	return f.source[offsets.Offset(start):offsets.Offset(end)]
}

func (f *file) codeOf(node ast.Node) string {
	return f.between(node.Pos(), node.End())
}

// textOf returns a node's code on one line, without the bodies of function literals.
func (f *file) textOf(node ast.Node) string {
	text, copied := "", node.Pos()
	ast.Inspect(node, func(inner ast.Node) bool {
		literal, ok := inner.(*ast.FuncLit)
		if ok {
			text += f.between(copied, literal.Body.Pos()) + "{…}"
			copied = literal.End()
		}
		return !ok
	})
	return oneLine(text + f.between(copied, node.End()))
}

func oneLine(code string) string {
	return strings.Join(strings.Fields(code), " ")
}
