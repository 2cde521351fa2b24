// Instruments the statements that contain no block. Each function returns the hooks that belong
// before and after the statement, because their place depends on where the statement is.

package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

func (f *file) simple(statement ast.Stmt) (before, after hooks) {
	defer f.enterScope(statement)()
	switch s := statement.(type) {
	case *ast.AssignStmt:
		return f.assignment(s, s.Lhs, s.Rhs, s.Tok != token.ASSIGN && s.Tok != token.DEFINE)
	case *ast.IncDecStmt:
		return f.assignment(s, []ast.Expr{s.X}, nil, true)
	case *ast.DeclStmt:
		return f.declaration(s.Decl.(*ast.GenDecl))
	case *ast.SendStmt:
		return f.send(s)
	case *ast.ExprStmt:
		if call, ok := ast.Unparen(s.X).(*ast.CallExpr); ok {
			return f.callStatement(call)
		}
		return f.assignment(s, nil, []ast.Expr{s.X}, false)
	case *ast.ReturnStmt:
		return f.result(s), nil
	case *ast.DeferStmt:
		if is[*ast.FuncLit](s.Call.Fun) {
			f.describe(s.Call.Fun)
		}
	}
	return nil, nil
}

// assignment instruments =, := and, if isUpdate is true, operators such as += and ++.
func (f *file) assignment(s ast.Node, left, right []ast.Expr, isUpdate bool) (before, after hooks) {
	if len(right) == 1 && isUnary(right[0], token.ARROW) {
		before = f.addSite("wait", s, f.textOf(s)).end()
		f.delayed[right[0]] = f.addSite("resume", s, f.textOf(s)).end()
		if !f.canWrap(right[0]) {
			after = f.delayed[right[0]]
		}
	}
	op := f.addSite("variable", s, f.textOf(s))
	before = op.begin().then(before)
	visit := f.operand
	for _, e := range left {
		place := f.describe(e)
		old, current := f.addTarget(op, e, place, isUpdate || place.Kind != "variable")
		if isUpdate {
			f.out.Expressions[op.Targets[0].Before].Label = f.textOf(e)
		}
		if f.isMovedBy(e, left) {
			current = nil
		}
		if current == nil {
			visit = f.value
		}
		before, after = before.then(old), after.then(current)
	}
	for _, e := range right {
		if x := visit(e); !isUpdate {
			op.Values = append(op.Values, x.id)
		}
	}
	f.closeSite(op)
	return before, after.then(op.end())
}

// addTarget adds the target e to an operation, and returns hooks that record its values.
func (f *file) addTarget(
	op *operation, e ast.Expr, place *expression, hasOldValue bool,
) (before, after hooks) {
	name, _ := e.(*ast.Ident)
	if name != nil && name.Name == "_" || f.info.Types[e].IsNil() {
		op.Targets = append(op.Targets, target{})
		return nil, nil
	}
	old, current := f.derive("same", place), f.other()
	old.Constants = f.enums.namesOf(f.objectOf(e), f.info.TypeOf(e))
	current.Constants = old.Constants
	isDeclared := f.info.Defs[name] != nil
	op.Targets = append(op.Targets, target{f.textOf(e), place.id, old.id, current.id, isDeclared})
	// A name of which nothing is known may not exist before the statement.
	if hasOldValue && (name == nil || f.info.Uses[name] != nil) {
		before = f.peek(old, e)
		if site := f.out.Sites[op.id]; place.Kind != "variable" && site.Target == "" {
			site.Kind, site.Target = "assignment", f.textOf(e)
		}
	}
	return before, f.peek(current, e)
}

// isMovedBy reports whether a target denotes another variable once the targets have been assigned,
// as q[0] does in `q[0], q = nil, q[1:]`, and m[len(m)] always does.
func (f *file) isMovedBy(e ast.Expr, targets []ast.Expr) bool {
	uses := func(root, part ast.Expr) bool {
		return contains(root, func(node ast.Node) bool {
			return node != e && f.codeOf(node) == f.codeOf(part)
		})
	}
	if element, ok := e.(*ast.IndexExpr); ok && uses(element.Index, element.X) {
		return true
	}
	return slices.ContainsFunc(targets, func(other ast.Expr) bool { return uses(e, other) })
}

func (f *file) declaration(d *ast.GenDecl) (before, after hooks) {
	for _, spec := range d.Specs {
		if spec, ok := spec.(*ast.ValueSpec); ok && d.Tok == token.VAR {
			var names []ast.Expr
			for _, name := range spec.Names {
				names = append(names, name)
			}
			f.scope = spec
			begin, end := f.assignment(spec, names, spec.Values, false)
			if after = after.then(end); before == nil {
				before = begin
			}
		}
	}
	return before, after
}

// send records the sent value before the goroutine blocks, because the receiver may run first.
func (f *file) send(s *ast.SendStmt) (before, after hooks) {
	op := f.addSite("wait", s, f.textOf(s))
	op.Channel = f.describe(s.Chan).id
	sent := f.around(s.Value, func() (*expression, hooks, hooks) {
		return f.value(s.Value), nil, op.end()
	})
	op.Values = []int{sent.id}
	f.closeSite(op)
	if before = op.begin(); !f.canWrap(s.Value) {
		before = before.then(op.end())
	}
	return before, f.addSite("resume", s, f.textOf(s)).end()
}

func (f *file) callStatement(call *ast.CallExpr) (before, after hooks) {
	name, library := calledName(call), f.libraryName(call)
	isBlocking := slices.Contains([]string{"Lock", "RLock", "Wait", "Sleep"}, name)
	switch {
	case f.isLogging(name) || strings.HasSuffix(library, "Unlock"):
		return nil, nil
	case isBlocking && f.bodies[f.objectOf(call.Fun)] == nil:
		return f.blockingCall(call)
	}
	first := len(f.out.Operations)
	x, before, after := f.call(call)
	if x.Kind == "call" {
		op := f.out.Operations[x.Sites[0]]
		f.closeSite(op)
		// A function may end with a call of panic instead of a return, so nothing may follow it.
		if name != "panic" {
			after = op.end()
		}
	} else if after == nil {
		return nil, nil
	}
	return f.out.Operations[first].begin().then(before), after
}

// blockingCall instruments a sleep, or a wait for a lock, a condition variable or a WaitGroup.
func (f *file) blockingCall(call *ast.CallExpr) (before, after hooks) {
	wait := f.addSite("wait", call, f.textOf(call))
	before = wait.begin()
	for _, argument := range call.Args {
		_, evaluate := f.repeat(argument)
		before = before.then(evaluate)
	}
	f.closeSite(wait)
	resume := f.addSite("resume", call, f.textOf(call))
	if method, ok := call.Fun.(*ast.SelectorExpr); ok && !is[*types.PkgName](f.objectOf(method.X)) {
		// A condition variable stands for its lock, which Wait acquires again.
		f.editedCopy(call, func() { resume.Lock = f.derive("referent", f.receiver(call)).id })
		if method.Sel.Name != "Wait" {
			wait.Lock, wait.Name = resume.Lock, f.textOf(method.X)
		}
	}
	f.markWait(wait, resume, f.awaitedBy(call))
	return before.then(wait.end()), resume.end()
}

// awaitedBy says what a blocking call of a library waits for. Any type with the methods of
// sync.Locker is a lock, because solutions also use the locks of deadlock detectors.
func (f *file) awaitedBy(call *ast.CallExpr) string {
	callee, isKnown := f.objectOf(call.Fun).(*types.Func)
	switch name := calledName(call); {
	case name == "Lock" || name == "RLock":
		return "lock"
	case name == "Sleep":
		return "timer"
	case isKnown && strings.HasSuffix(callee.FullName(), ".Cond).Wait"):
		return "condition"
	}
	return ""
}

// result instruments a return statement. The function's exit ends its operation.
func (f *file) result(s *ast.ReturnStmt) (before hooks) {
	op := f.addSite("return", s, f.textOf(s))
	before = op.begin()
	for _, e := range s.Results {
		op.Values = append(op.Values, f.value(e).id)
	}
	if len(s.Results) == 0 {
		for _, name := range namesIn(f.signature.Results) {
			x := f.describe(name)
			op.Values = append(op.Values, x.id)
			if name.Name != "_" {
				x.Label, before = name.Name, before.then(f.peek(x, name))
			}
		}
	}
	f.closeSite(op)
	return before
}

func namesIn(fields *ast.FieldList) (names []*ast.Ident) {
	if fields != nil {
		for _, field := range fields.List {
			names = append(names, field.Names...)
		}
	}
	return names
}
