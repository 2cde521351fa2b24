// Instruments functions, and the statements that contain blocks.

package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

func (f *file) function(d *ast.FuncDecl) {
	var names []string
	for _, name := range namesIn(d.Type.Params) {
		names = append(names, name.Name)
	}
	op := f.addSite("function", d.Type, d.Name.Name+"("+strings.Join(names, ", ")+")")
	op.Name = d.Name.Name
	var values hooks
	for _, name := range namesIn(d.Type.Params) {
		_, value := f.addTarget(op, name, f.describe(name), false)
		values = values.then(value)
	}
	if fields := d.Type.Params.List; len(names) > 0 && is[*ast.Ellipsis](fields[len(fields)-1].Type) {
		op.IsVariadic = true
	}
	enter := fmt.Sprintf("%s.Enter(%d)", recorder, op.id)
	if own := namesIn(d.Recv); len(own) == 1 && own[0].Name != "_" {
		op.Receiver = f.describe(own[0]).id
		enter = fmt.Sprintf("%s.EnterMethod(%d, %s)", recorder, op.id, own[0].Name)
	} else if f.entry != nil {
		enter = fmt.Sprintf("%s.EnterClosure(%d)", frame, op.id)
	}
	f.closeSite(op)
	entered := values.then(op.end()).asStatements()
	// The tracer's hooks come first, because they say on which node the function runs.
	start := d.Body.Rbrace
	isOwn := func(s ast.Stmt) bool { return firstName(s) != "faultlabTracer" }
	if i := slices.IndexFunc(d.Body.List, isOwn); i >= 0 {
		start = d.Body.List[i].Pos()
	} else {
		// An empty function, such as a stub of the skeleton, needs a step to appear in a report.
		entered += f.addSite("return", d.Type, "return").begin().asStatements()
	}
	f.insert(start, "%s := %s; defer %s.Exit(); %s", frame, enter, frame, entered)

	entry, signature := f.entry, f.signature
	f.entry, f.signature = op, d.Type
	f.statements(d.Body.List)
	f.entry, f.signature = entry, signature
}

// statements instruments the statements of a block, between which others can be inserted.
func (f *file) statements(list []ast.Stmt) {
	for _, statement := range list {
		f.statement(statement, statement.Pos())
	}
}

// isHook reports whether Faultlab has inserted a statement, for its scheduler or its tracer.
func isHook(statement ast.Stmt) bool {
	var call ast.Expr
	switch s := statement.(type) {
	case *ast.ExprStmt:
		call = s.X
	case *ast.DeferStmt:
		call = s.Call
	case *ast.IfStmt:
		call = s.Cond
	}
	return call != nil && strings.HasPrefix(types.ExprString(call), "faultlab")
}

// statement instruments a statement. If it has a label, start is the position of the label, from
// which a loop, switch or select must not be separated.
func (f *file) statement(statement ast.Stmt, start token.Pos) {
	if isHook(statement) {
		return
	}
	precede := f.reserve(start)
	var before, after hooks
	switch s := statement.(type) {
	case *ast.LabeledStmt:
		f.statement(s.Stmt, start)
	case *ast.BlockStmt:
		f.statements(s.List)
	case *ast.IfStmt:
		precede = f.reserve(s.Pos())
		before = f.ifStatement(s)
	case *ast.ForStmt:
		before = f.forLoop(s)
	case *ast.RangeStmt:
		before = f.rangeLoop(s)
	case *ast.SwitchStmt:
		before = f.switchStatement(s.Init, s.Tag, s.Pos(), s.Body)
	case *ast.TypeSwitchStmt:
		before = f.typeSwitch(s)
	case *ast.SelectStmt:
		before = f.selection(s)
	case *ast.GoStmt:
		f.goStatement(s)
	default:
		precede = f.reserve(s.Pos())
		before, after = f.simple(s)
	}
	if len(before) > 0 {
		precede(before.asStatements())
	}
	if len(after) > 0 {
		f.insert(statement.End(), ";%s", after.asStatements())
	}
}

func (f *file) ifStatement(s *ast.IfStmt) hooks {
	before, after := f.simple(s.Init)
	if len(after) > 0 {
		f.insert(s.Cond.Pos(), "%s && ", after.asCondition())
	}
	f.condition(s.Cond)
	f.statements(s.Body.List)
	if s.Else != nil {
		f.insert(s.Else.Pos(), "{")
		f.statement(s.Else, s.Else.Pos())
		f.insert(s.Else.End(), "}")
	}
	return before
}

func (f *file) forLoop(s *ast.ForStmt) hooks {
	before := f.initializer(s.Init)
	if s.Cond != nil {
		f.condition(s.Cond)
	}
	// A call could notice that it has been moved into a closure, as recover does.
	if s.Post != nil && !contains(s.Post, f.hasEffect) {
		open := f.reserve(s.Post.Pos())
		begin, end := f.simple(s.Post)
		open("func() {" + begin.asStatements())
		f.insert(s.Post.End(), ";%s}()", end.asStatements())
	}
	f.statements(s.Body.List)
	return before
}

// initializer instruments the first statement in the header of a loop or switch. No hook can follow
// it, so its values are recorded as they are computed, and the next operation ends it.
func (f *file) initializer(statement ast.Stmt) hooks {
	s, ok := statement.(*ast.AssignStmt)
	if !ok || s.Tok != token.DEFINE && s.Tok != token.ASSIGN {
		return nil
	}
	defer f.enterScope(s)()
	op := f.addSite("variable", s, f.textOf(s))
	for _, e := range s.Lhs {
		f.addTarget(op, e, f.describe(e), false)
	}
	for _, e := range s.Rhs {
		op.Values = append(op.Values, f.value(e).id)
	}
	f.closeSite(op)
	return op.begin()
}

// remember instruments the operand of a range or switch, as an assignment to a variable without a
// name that is declared at a position.
func (f *file) remember(keyword string, e ast.Expr, at token.Pos) hooks {
	defer f.enterScope(e)()
	op := f.addSite("variable", e, keyword+" "+f.textOf(e))
	visit := f.value
	// Go does not evaluate an array of which only the length is needed.
	if t := f.underlying(e); keyword == "range" && (is[*types.Array](t) || is[*types.Pointer](t)) {
		visit = f.untouched
	}
	op.Values = []int{visit(e).id}
	op.Targets = []target{{Place: f.variable(at).id, IsDeclared: true}}
	f.closeSite(op)
	return op.begin()
}

func (f *file) rangeLoop(s *ast.RangeStmt) hooks {
	before := f.remember("range", s.X, s.Pos())
	if s.Tok == token.DEFINE {
		f.insert(s.Body.Lbrace+1, "%s", f.iteration(s).asStatements())
	}
	f.statements(s.Body.List)
	return before
}

// iteration returns the hooks that record the variables of a range loop.
func (f *file) iteration(s *ast.RangeStmt) hooks {
	op := f.addSite("variable", s, oneLine(f.between(s.Pos(), s.X.Pos())+f.textOf(s.X)))
	defer f.closeSite(op)
	ranged := f.variable(s.Pos())
	_, values := f.addTarget(op, s.Key, f.describe(s.Key), false)
	if is[*types.Chan](f.underlying(s.X)) {
		f.out.Sites[op.id].Kind = "resume"
		received := f.derive("receive", ranged)
		received.Label, op.Values = "<-"+f.textOf(s.X), []int{received.id}
	} else if s.Value != nil {
		key := f.out.Expressions[op.Targets[0].After]
		if values == nil {
			// The key identifies the element, so the blank identifier becomes a variable.
			f.insert(s.Key.End(), "faultlabKey")
			key = f.other()
			values = hook("Value(%d, _faultlabKey)", key.id)
		}
		element := f.element(f.contents(ranged, s.X), key, s.Key)
		element.Label = f.textOf(s.X) + "[" + f.textOf(s.Key) + "]"
		_, value := f.addTarget(op, s.Value, f.describe(s.Value), false)
		op.Values, values = []int{key.id, element.id}, values.then(value)
	}
	return op.begin().then(values).then(op.end())
}

func (f *file) typeSwitch(s *ast.TypeSwitchStmt) hooks {
	var assertion ast.Expr
	declared := s.Pos()
	if guard, ok := s.Assign.(*ast.AssignStmt); ok {
		assertion, declared = guard.Rhs[0], guard.Pos()
	} else {
		assertion = s.Assign.(*ast.ExprStmt).X
	}
	return f.switchStatement(s.Init, assertion.(*ast.TypeAssertExpr).X, declared, s.Body)
}

// switchStatement instruments a switch. If it has a tag, only the chosen case is recorded.
func (f *file) switchStatement(
	init ast.Stmt, tag ast.Expr, at token.Pos, body *ast.BlockStmt,
) hooks {
	before := f.initializer(init)
	if tag != nil && init == nil {
		before = f.remember("switch", tag, at)
	}
	isFallenInto := false
	for _, statement := range body.List {
		clause := statement.(*ast.CaseClause)
		if tag == nil && clause.List != nil {
			for _, one := range clause.List {
				f.condition(one)
			}
		} else if !isFallenInto {
			op, chosen := f.chosenCase(clause, clause.Colon)
			if tag != nil {
				x := f.variable(at)
				x.Label = f.textOf(tag)
				x.Constants = f.enums.namesOf(f.objectOf(tag), f.info.TypeOf(tag))
				op.Values = []int{x.id}
			}
			f.closeSite(op)
			f.insert(clause.Colon+1, "%s", chosen.asStatements())
		}
		f.statements(clause.Body)
		isFallenInto = strings.HasSuffix(f.codeOf(clause), "fallthrough")
	}
	return before
}

// chosenCase adds the site of a case, as a condition that is true whenever the case runs.
func (f *file) chosenCase(clause ast.Node, colon token.Pos) (*operation, hooks) {
	op := f.addSite("condition", clause, oneLine(f.between(clause.Pos(), colon)))
	return op, op.begin().then(hook("Choose(%d)", op.id))
}

// selection instruments a select statement. A send or receive is recorded once it has been chosen.
func (f *file) selection(s *ast.SelectStmt) hooks {
	wait, resume := f.addSite("wait", s, "select"), f.addSite("resume", s, "select")
	for _, statement := range s.Body.List {
		clause := statement.(*ast.CommClause)
		_, chosen := f.chosenCase(clause, clause.Colon)
		all := resume.end().then(chosen).then(f.communication(clause.Comm))
		f.insert(clause.Colon+1, "%s", all.asStatements())
		f.statements(clause.Body)
	}
	return wait.begin().then(wait.end())
}

func (f *file) communication(statement ast.Stmt) (values hooks) {
	if statement == nil {
		return nil
	}
	op := f.addSite("variable", statement, f.textOf(statement))
	var x *expression
	switch s := statement.(type) {
	case *ast.SendStmt:
		op.Channel = f.untouched(s.Chan).id
		x, values = f.repeat(s.Value)
	case *ast.ExprStmt:
		x, _ = f.repeat(s.X)
	case *ast.AssignStmt:
		x, _ = f.repeat(s.Rhs[0])
		for _, e := range s.Lhs {
			_, value := f.addTarget(op, e, f.untouched(e), false)
			values = values.then(value)
		}
	}
	op.Values = []int{x.id}
	f.closeSite(op)
	return op.begin().then(values).then(op.end())
}

// goStatement runs a go statement in a frame of its own, which the new goroutine has as its caller.
func (f *file) goStatement(s *ast.GoStmt) {
	defer f.enterScope(s)()
	open := f.reserve(s.Pos())
	op := f.out.Operations[f.plainCall(s.Call, s).Sites[0]]
	f.closeSite(op)
	open(fmt.Sprintf("{%s := %s.EnterClosure(%d); %s", frame, frame, op.id, op.begin().asStatements()))
	f.insert(s.End(), ";%s}", op.end().then(hook("Exit()")).asStatements())
}
