// Decides how a value can be recorded without changing what the program does.
//
// Usually the expression is wrapped in a call of Read, which returns its argument. But the compiler
// makes the calls of a statement before it loads the variables: `return n, next()` returns the n
// that next has left. Wrapping n would load it too early. Such a value is evaluated a second time
// instead, right after the last call, in a closure whose panic is recovered.

package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"strings"
)

var pureBuiltin = regexp.MustCompile(`^(len|cap|min|max|make|new|real|imag|complex)$`)

// isCallOrReceive reports whether a node runs other code or may change memory.
func (p *program) isCallOrReceive(node ast.Node) bool {
	if call, ok := node.(*ast.CallExpr); ok {
		return !p.isConversion(call) && !pureBuiltin.MatchString(p.libraryName(call))
	}
	return isUnary(node, token.ARROW)
}

func isUnary(node ast.Node, operator token.Token) bool {
	unary, ok := node.(*ast.UnaryExpr)
	return ok && unary.Op == operator
}

func (p *program) hasEffect(node ast.Node) bool {
	call, isCall := node.(*ast.CallExpr)
	return p.isCallOrReceive(node) && !(isCall && p.isPure(p.objectOf(call.Fun)))
}

// isPure reports whether a function only computes its result, like a typical lastIndex().
func (p *program) isPure(function types.Object) bool {
	result, isKnown := p.purity[function]
	if isKnown || p.bodies[function] == nil || p.bodies[function].Body == nil {
		return result
	}
	p.purity[function] = false // This ends a recursion.
	isImpure := func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.AssignStmt:
			return n.Tok != token.DEFINE
		case *ast.IncDecStmt, *ast.SendStmt, *ast.RangeStmt:
			return true
		}
		return p.hasEffect(node)
	}
	for _, statement := range p.bodies[function].Body.List {
		if !isHook(statement) && contains(statement, isImpure) {
			return false
		}
	}
	p.purity[function] = true
	return true
}

// lastEffectAfter returns the last call or receive that follows an expression in the source, but
// may run before the expression is evaluated. It returns nil if there is none.
func (f *file) lastEffectAfter(e ast.Expr) (last ast.Node) {
	if f.isCallOrReceive(e) {
		return nil
	}
	ast.Inspect(f.scope, func(node ast.Node) bool {
		if node != nil && node.Pos() >= e.End() && f.hasEffect(node) {
			last = node
			return false
		}
		return node != nil && node.End() > e.End() && !is[*ast.FuncLit](node)
	})
	return last
}

// canWrap reports whether an expression keeps its type when it is passed to a generic function.
func (f *file) canWrap(e ast.Expr) bool {
	t, known := f.underlying(e), f.info.Types[e]
	if t == nil || known.Value != nil || known.IsNil() || known.IsType() ||
		is[*types.Tuple](t) || is[*types.Signature](t) {
		return false
	}
	switch e := ast.Unparen(e).(type) {
	case *ast.CompositeLit:
		return e.Type != nil
	case *ast.BinaryExpr, *ast.UnaryExpr:
		// A comparison, and a shifted constant, take their type from the context.
		if t == types.Typ[types.Bool] && known.Type != t {
			return false
		}
	}
	return f.isCallOrReceive(e) || !contains(e, func(node ast.Node) bool {
		shift, ok := node.(*ast.BinaryExpr)
		return ok && (shift.Op == token.SHL || shift.Op == token.SHR) &&
			f.info.Types[shift.X].Value != nil && f.info.Types[shift].Value == nil
	})
}

// canRepeat reports whether a copy of an expression has the same value and no effect.
func (f *file) canRepeat(e ast.Expr) bool {
	return !strings.Contains(f.codeOf(e), "\n") && !contains(e, func(node ast.Node) bool {
		call, isCall := node.(*ast.CallExpr)
		isAllocation := isCall && (calledName(call) == "new" || calledName(call) == "make")
		return f.isCallOrReceive(node) || isAllocation ||
			is[*ast.FuncLit](node) || is[*ast.CompositeLit](node)
	})
}

// peek returns hooks that record the value of a copy of e as that of x, if e can be repeated.
func (f *file) peek(x *expression, e ast.Expr) hooks {
	if !f.canRepeat(e) {
		return nil
	}
	value := hook("Value(%d, %s)", x.id, f.codeOf(e))
	if is[*ast.Ident](e) {
		return value
	}
	return hook("Peek(func() { %s })", value[0])
}

// repeat is like value, but instruments a copy of the expression, which the hooks evaluate.
func (f *file) repeat(e ast.Expr) (x *expression, evaluate hooks) {
	code := f.editedCopy(e, func() { x = f.value(e) })
	if f.canRepeat(e) && f.canWrap(e) {
		evaluate = hook("Peek(func() { _ = %s })", code)
	}
	return x, evaluate
}

// enterScope sets the scope until the result is called.
func (f *file) enterScope(node ast.Node) (leave func()) {
	outer := f.scope
	f.scope = node
	return func() { f.scope = outer }
}
