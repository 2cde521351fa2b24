// Records the values of expressions without knowing their types. An expression without side effects
// is simply evaluated again. Any other contains a call or a receive, so it is not an untyped
// constant, and can be passed through a generic function.

package main

import (
	"go/ast"
	"go/token"
	"regexp"
	"strings"
)

// pureFunction matches the built-in functions and conversions that have no side effects.
var pureFunction = regexp.MustCompile(`^(len|cap|min|max|string|bool|byte|rune|u?int\d*|float\d+)$`)

// expressions instruments the comparisons, RPCs and function literals within a node.
func (f *file) expressions(root ast.Node) {
	if root == nil {
		return
	}
	ast.Inspect(root, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.GenDecl:
			return n.Tok == token.VAR
		case *ast.FuncLit:
			f.function("func", n.Type, n.Body)
			return false
		case *ast.BinaryExpr:
			if isComparison(n) {
				f.comparison(n)
				return false
			}
		case *ast.CallExpr:
			if isRPC(n) {
				id := f.addSite("wait", n, f.textOf(n))
				f.insert(n.Pos(), "%s.Resume(%s.Wait(%d), %d, ", recorder, recorder, id, f.addSite("resume", n, f.textOf(n)))
				f.callParts(n)
				f.insert(n.End(), ")")
				return false
			}
		}
		return true
	})
}

// callParts instruments the function and the arguments of a call, but not the call itself.
func (f *file) callParts(call *ast.CallExpr) {
	f.expressions(call.Fun)
	for _, argument := range call.Args {
		f.expressions(argument)
	}
}

// condition records each operand of the operators &&, || and ! in a condition.
func (f *file) condition(expression ast.Expr) {
	switch e := expression.(type) {
	case nil:
		return
	case *ast.ParenExpr:
		f.condition(e.X)
		return
	case *ast.UnaryExpr:
		// A negated variable or call is one condition, so that its result is that of the whole text.
		if _, isGroup := e.X.(*ast.ParenExpr); isGroup && e.Op == token.NOT {
			f.condition(e.X)
			return
		}
	case *ast.BinaryExpr:
		if isComparison(e) {
			f.comparison(e)
		} else {
			f.condition(e.X)
			f.condition(e.Y)
		}
		return
	}
	f.insert(expression.Pos(), "%s.Test(%d, bool(", recorder, f.addSite("condition", expression, f.textOf(expression)))
	f.expressions(expression)
	f.insert(expression.End(), "))")
}

func (f *file) comparison(e *ast.BinaryExpr) {
	id := f.addSite("condition", e, f.textOf(e))
	f.insert(e.Pos(), "%s.Compare(%d, ", recorder, id)
	operands := ""
	for _, operand := range []ast.Expr{e.X, e.Y} {
		if hasSideEffect(operand) {
			f.insert(operand.Pos(), "%s.Hold(%d, ", recorder, id)
			f.expressions(operand)
			f.insert(operand.End(), ")")
			operands += ", " + recorder + ".Held{}"
		} else {
			operands += ", " + f.copyOf(operand)
		}
	}
	f.insert(e.End(), "%s)", operands)
}

// copyOf returns code that evaluates an expression again, or that stands for an unknown value.
func (f *file) copyOf(expression ast.Expr) string {
	if !f.isRepeatable(expression) {
		return recorder + ".Unknown{}"
	}
	return f.between(expression.Pos(), expression.End())
}

// copies returns a comma and the result of copyOf for each expression.
func (f *file) copies(expressions []ast.Expr) (list string) {
	for _, one := range expressions {
		list += ", " + f.copyOf(one)
	}
	return list
}

// isRepeatable reports whether a copy of an expression can be passed as a value of type any. It must
// not add a line, and an untyped constant must fit into an int.
func (f *file) isRepeatable(expression ast.Expr) bool {
	code := f.between(expression.Pos(), expression.End())
	return !hasSideEffect(expression) && !strings.Contains(code, "\n") && !strings.Contains(code, "MaxUint")
}

func hasSideEffect(expression ast.Expr) (found bool) {
	ast.Inspect(expression, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.CallExpr:
			name, ok := n.Fun.(*ast.Ident)
			found = found || !ok || !pureFunction.MatchString(name.Name)
		case *ast.UnaryExpr:
			found = found || isReceive(n)
		case *ast.FuncLit:
			found = true
		}
		return !found
	})
	return found
}

func isComparison(e *ast.BinaryExpr) bool {
	return e.Op.Precedence() == token.EQL.Precedence()
}

func isReceive(expression ast.Expr) bool {
	unary, ok := expression.(*ast.UnaryExpr)
	return ok && unary.Op == token.ARROW
}

// isRPC reports whether a call looks like Call("Raft.RequestVote", args, reply), which has one result.
func isRPC(call *ast.CallExpr) bool {
	if calledName(call) != "Call" || len(call.Args) < 3 {
		return false
	}
	method, ok := call.Args[len(call.Args)-3].(*ast.BasicLit)
	return ok && method.Kind == token.STRING
}

// calledName returns the name of the function or method that an expression calls, or "".
func calledName(expression ast.Expr) string {
	if call, ok := expression.(*ast.CallExpr); ok {
		switch function := call.Fun.(type) {
		case *ast.Ident:
			return function.Name
		case *ast.SelectorExpr:
			return function.Sel.Name
		}
	}
	return ""
}
