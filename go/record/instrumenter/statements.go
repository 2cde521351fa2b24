package main

import (
	"go/ast"
	"go/token"
	"strings"
)

func (f *file) function(name string, signature *ast.FuncType, body *ast.BlockStmt) {
	var names, values []string
	for _, parameter := range signature.Params.List {
		for _, one := range parameter.Names {
			if one.Name != "_" {
				names, values = append(names, one.Name), append(values, ", "+one.Name)
			}
		}
	}
	id := f.addSite("function", signature, name+"("+strings.Join(names, ", ")+")")
	// The tracer's hooks come first, because they say on which node the function runs.
	start := body.Rbrace
	for i := len(body.List) - 1; i >= 0; i-- {
		if !f.isHook(body.List[i]) {
			start = body.List[i].Pos()
		}
	}
	f.insert(start, "%s.Values(%d%s);", recorder, id, strings.Join(values, ""))
	f.statements(body.List)
}

// statements instruments the statements of a block, between which others can be inserted.
func (f *file) statements(list []ast.Stmt) {
	for _, statement := range list {
		if !f.isHook(statement) {
			f.statement(statement)
		}
	}
}

// isHook reports whether Faultlab has inserted a statement, for its scheduler or its tracer.
func (f *file) isHook(statement ast.Stmt) bool {
	code := f.between(statement.Pos(), statement.End())
	return strings.HasPrefix(strings.TrimPrefix(strings.TrimPrefix(code, "defer "), "if "), "faultlab")
}

func (f *file) statement(statement ast.Stmt) {
	switch s := statement.(type) {
	case *ast.LabeledStmt:
		if selection, ok := s.Stmt.(*ast.SelectStmt); ok {
			f.selection(selection, s.Pos())
		} else {
			f.statements([]ast.Stmt{s.Stmt})
		}
	case *ast.BlockStmt:
		f.statements(s.List)
	case *ast.IfStmt:
		f.expressions(s.Init)
		f.condition(s.Cond)
		f.statements(s.Body.List)
		if s.Else != nil {
			f.statement(s.Else)
		}
	case *ast.ForStmt:
		f.expressions(s.Init)
		f.condition(s.Cond)
		f.statements(s.Body.List)
	case *ast.RangeStmt:
		f.expressions(s.X)
		f.statements(s.Body.List)
	case *ast.SwitchStmt:
		f.expressions(s.Init)
		f.cases(s.Body, s.Tag == nil)
	case *ast.TypeSwitchStmt:
		f.cases(s.Body, false)
	case *ast.SelectStmt:
		f.selection(s, s.Pos())
	case *ast.AssignStmt:
		f.assignment(s, s.Lhs, isReceive(s.Rhs[0]))
	case *ast.IncDecStmt:
		f.assignment(s, []ast.Expr{s.X}, false)
	case *ast.SendStmt:
		f.wait(s)
	case *ast.ExprStmt:
		f.expressionStatement(s)
	case *ast.GoStmt:
		f.mark(s.Pos(), f.addSite("call", s, f.textOf(s)))
		f.callParts(s.Call)
	case *ast.DeferStmt:
		f.callParts(s.Call)
	case *ast.ReturnStmt:
		f.insert(s.Pos(), "%s.Tuple(%d%s);", recorder, f.addSite("return", s, f.textOf(s)), f.copies(s.Results))
		f.expressions(s)
	case *ast.DeclStmt:
		f.expressions(s)
	}
}

// mark inserts a statement that records a step without values.
func (f *file) mark(at token.Pos, id int) {
	f.insert(at, "%s.Values(%d);", recorder, id)
}

// cases instruments a switch. Unless its cases are conditions, only the chosen one is recorded.
func (f *file) cases(body *ast.BlockStmt, areConditions bool) {
	for _, statement := range body.List {
		clause := statement.(*ast.CaseClause)
		if areConditions && clause.List != nil {
			for _, one := range clause.List {
				f.condition(one)
			}
		} else {
			f.insert(clause.Colon+1, "%s.Test(%d, true);", recorder, f.addSite("condition", clause, f.header(clause, clause.Colon)))
		}
		f.statements(clause.Body)
	}
}

func (f *file) header(clause ast.Node, colon token.Pos) string {
	return strings.Join(strings.Fields(f.between(clause.Pos(), colon)), " ")
}

// selection instruments a select statement, whose label starts at start if it has one.
func (f *file) selection(s *ast.SelectStmt, start token.Pos) {
	f.mark(start, f.addSite("wait", s, "select"))
	resumed := f.addSite("resume", s, "select")
	for _, statement := range s.Body.List {
		clause := statement.(*ast.CommClause)
		f.mark(clause.Colon+1, resumed)
		f.insert(clause.Colon+1, "%s.Test(%d, true);", recorder, f.addSite("condition", clause, f.header(clause, clause.Colon)))
		f.statements(clause.Body)
	}
}

// wait instruments a statement that blocks on a channel, a lock or a condition variable.
func (f *file) wait(s ast.Stmt) {
	f.mark(s.Pos(), f.addSite("wait", s, f.textOf(s)))
	f.expressions(s)
	f.insert(s.End(), ";%s.Values(%d)", recorder, f.addSite("resume", s, f.textOf(s)))
}

func (f *file) expressionStatement(s *ast.ExprStmt) {
	switch name := calledName(s.X); {
	case isReceive(s.X) || name == "Wait" || name == "Lock" || name == "RLock":
		f.wait(s)
	case f.isLogging(name) || strings.HasSuffix(name, "Unlock"):
	default:
		f.mark(s.Pos(), f.addSite("call", s, f.textOf(s)))
		f.expressions(s)
	}
}

// assignment records the old and the new value of each field, and the new values of variables.
func (f *file) assignment(s ast.Stmt, targets []ast.Expr, isWait bool) {
	var variables, fields []ast.Expr
	for _, target := range targets {
		if name, ok := target.(*ast.Ident); !ok {
			if field := f.readablePart(target); field != nil {
				fields = append(fields, field)
			}
		} else if name.Name != "_" {
			variables = append(variables, name)
		}
	}
	// A statement that sets a field declares nothing, so it can be put into a block.
	if len(fields) > 0 {
		f.insert(s.Pos(), "{faultlabOld := %s.Texts(%s);", recorder, f.copies(fields)[len(", "):])
	}
	if isWait {
		f.wait(s)
	} else {
		f.expressions(s)
	}
	for i, field := range fields {
		id := f.addSite("assignment", s, f.textOf(s))
		(*f.sites)[id].Target = f.textOf(field)
		f.insert(s.End(), ";%s.Set(%d, faultlabOld[%d], %s)", recorder, id, i, f.copyOf(field))
	}
	if len(variables) > 0 {
		f.insert(s.End(), ";%s.Tuple(%d%s)", recorder, f.addSite("variable", s, f.textOf(s)), f.copies(variables))
	}
	if len(fields) > 0 {
		f.insert(s.End(), "}")
	}
}

// readablePart returns the longest start of an assignment's target that can be evaluated again.
// For rf.log[rf.position(i)].Term, that is rf.log. It returns nil if there is none.
func (f *file) readablePart(target ast.Expr) ast.Expr {
	if f.isRepeatable(target) {
		return target
	}
	switch t := target.(type) {
	case *ast.SelectorExpr:
		return f.readablePart(t.X)
	case *ast.IndexExpr:
		return f.readablePart(t.X)
	}
	return nil
}
