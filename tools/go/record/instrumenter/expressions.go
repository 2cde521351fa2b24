// Instruments expressions, and describes how values flow through them.

package main

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"strconv"
)

// value instruments an expression so that its value, and the values that it reads, are recorded.
func (f *file) value(e ast.Expr) *expression {
	return f.visit(e, true)
}

// operand is like value, but does not record a value that is merely computed from others.
func (f *file) operand(e ast.Expr) *expression {
	return f.visit(e, false)
}

func (f *file) visit(e ast.Expr, isNeeded bool) *expression {
	e = ast.Unparen(e)
	isRead := f.isRead(e)
	isRecorded := (isNeeded || isRead || f.isAllocation(e)) && f.canWrap(e)
	effect := f.lastEffectAfter(e)
	if isRecorded && effect != nil && f.canRepeat(e) {
		x, evaluate := f.repeat(e)
		f.delayed[effect] = f.delayed[effect].then(evaluate)
		return x
	}
	open := f.reserve(e.Pos())
	x := f.describe(e)
	if isRead {
		x.Label = f.textOf(e)
	}
	x.Constants = f.enums.namesOf(f.objectOf(e), f.info.TypeOf(e))
	if isRecorded && effect == nil {
		open(fmt.Sprintf(" %s.Read(%s, %d, ", recorder, frame, x.id))
		f.insert(e.End(), ")")
	}
	return x
}

// isRead reports whether a report should show an expression's value under the expression's name.
func (f *file) isRead(e ast.Expr) bool {
	if f.info.Types[e].Value != nil {
		return false
	}
	switch e := e.(type) {
	case *ast.Ident, *ast.SelectorExpr:
		return is[*types.Var](f.objectOf(e))
	case *ast.IndexExpr, *ast.SliceExpr, *ast.StarExpr:
		return true
	case *ast.CallExpr:
		name := f.libraryName(e)
		return name == "len" || f.isCallOrReceive(e) && name != "append" && !isClone(name)
	}
	return isUnary(e, token.ARROW)
}

// isAllocation reports whether an expression is new(T), &T{…} or &variable.
func (f *file) isAllocation(e ast.Expr) bool {
	if isUnary(e, token.AND) {
		object := e.(*ast.UnaryExpr).X
		return is[*ast.CompositeLit](object) || is[*ast.Ident](object)
	}
	call, ok := e.(*ast.CallExpr)
	return ok && f.libraryName(call) == "new"
}

// describe instruments the operands of an expression, but does not record the expression's own
// value. An addressable expression stays addressable.
func (f *file) describe(e ast.Expr) *expression {
	if known := f.info.Types[e]; known.Value != nil || known.IsNil() {
		return f.add(expression{Kind: "constant", Text: f.constantText(e)})
	} else if known.IsType() {
		return f.other()
	}
	if object, ok := f.objectOf(e).(*types.Var); ok && !object.IsField() {
		x := f.variable(object.Pos())
		if object.Pkg() != nil && object.Parent() == object.Pkg().Scope() {
			x.Kind = "global"
		}
		return x
	}
	switch e := e.(type) {
	case *ast.ParenExpr:
		return f.describe(e.X)
	case *ast.SelectorExpr:
		return f.selector(e)
	case *ast.IndexExpr:
		return f.element(f.contents(f.describe(e.X), e.X), f.value(e.Index), e.Index)
	case *ast.SliceExpr:
		return f.slice(e)
	case *ast.StarExpr:
		return f.derive("referent", f.describe(e.X))
	case *ast.TypeAssertExpr:
		return f.derive("same", f.operand(e.X))
	case *ast.CompositeLit:
		return f.literal(e)
	case *ast.CallExpr:
		return f.around(e, func() (*expression, hooks, hooks) { return f.call(e) })
	case *ast.UnaryExpr:
		return f.unary(e)
	case *ast.BinaryExpr:
		for _, side := range []ast.Expr{e.X, e.Y} {
			if isLogical(e) {
				defer f.enterScope(side)()
			}
			f.operand(side)
		}
	case *ast.FuncLit:
		f.entry.HasClosure = true
		f.function(&ast.FuncDecl{Name: ast.NewIdent("func"), Type: e.Type, Body: e.Body})
	}
	return f.other()
}

func isLogical(e *ast.BinaryExpr) bool {
	return e.Op == token.LAND || e.Op == token.LOR
}

// constantText returns a constant as the recorder would format it, or else as it is written.
func (f *file) constantText(e ast.Expr) string {
	known := f.info.Types[e]
	if known.IsNil() || known.Value.Kind() > constant.Int || known.Type.String() == "time.Duration" {
		return f.textOf(e)
	}
	return known.Value.ExactString()
}

// variable describes the local variable that is declared at a position.
func (f *file) variable(declared token.Pos) *expression {
	return f.add(expression{Kind: "variable", Text: strconv.Itoa(int(declared))})
}

// contents describes the elements of the collection x, which is the value of e.
func (f *file) contents(x *expression, e ast.Expr) *expression {
	if t := f.underlying(e); is[*types.Array](t) || is[*types.Basic](t) {
		return x
	}
	return f.derive("referent", x)
}

func (f *file) element(contents, key *expression, index ast.Expr) *expression {
	return f.add(expression{Kind: "element", Text: f.textOf(index), Of: contents.id, Key: key.id})
}

func (f *file) selector(e *ast.SelectorExpr) *expression {
	x, selection := f.describe(e.X), f.info.Selections[e]
	if selection == nil || selection.Kind() != types.FieldVal {
		return f.other()
	}
	x, _ = f.fieldPath(x, selection.Recv(), selection.Index())
	return x
}

// fieldPath describes nested fields of x, including the dereferences that Go implies.
func (f *file) fieldPath(x *expression, t types.Type, path []int) (*expression, types.Type) {
	for _, index := range path {
		if pointer, ok := t.Underlying().(*types.Pointer); ok {
			x, t = f.derive("referent", x), pointer.Elem()
		}
		field := t.Underlying().(*types.Struct).Field(index)
		x, t = f.add(expression{Kind: "field", Of: x.id, Text: field.Name()}), field.Type()
	}
	return x, t
}

func (f *file) slice(e *ast.SliceExpr) *expression {
	whole := f.describe(e.X)
	if is[*types.Array](f.underlying(e.X)) {
		whole = f.derive("address", whole)
	}
	x := f.derive("slice", whole)
	if e.Low != nil {
		x.Key = f.value(e.Low).id
	}
	for _, limit := range []ast.Expr{e.High, e.Max} {
		if limit != nil {
			f.operand(limit)
		}
	}
	return x
}

func (f *file) unary(e *ast.UnaryExpr) *expression {
	switch {
	case f.isAllocation(e):
		return f.derive("allocation", f.describe(e.X))
	case e.Op == token.AND:
		return f.add(expression{Kind: "address", Of: f.describe(e.X).id, Text: f.textOf(e.X)})
	case e.Op == token.ARROW:
		return f.around(e, func() (*expression, hooks, hooks) {
			defer f.enterScope(e)()
			return f.derive("receive", f.describe(e.X)), nil, nil
		})
	}
	f.operand(e.X)
	return f.other()
}

// literal gives each field of a struct literal a site, so that a field can be followed by itself.
func (f *file) literal(e *ast.CompositeLit) *expression {
	if f.structOf(e) == nil {
		return f.collection(e)
	}
	x := f.add(expression{Kind: "struct"})
	for i, element := range e.Elts {
		if field, value := f.fieldOf(e, i); field != nil {
			op := f.addSite("variable", element, field.Name()+": "+f.textOf(value))
			content := f.value(value)
			content.Constants = f.enums.namesOf(field, field.Type())
			op.Name, op.Values = field.Name(), []int{content.id}
			f.closeSite(op)
			x.Sites = append(x.Sites, op.id)
		}
	}
	return x
}

// collection instruments any other literal. Only the elements of a plain slice are followed.
func (f *file) collection(e *ast.CompositeLit) *expression {
	x := f.other()
	if is[*types.Slice](f.underlying(e)) {
		x.Kind = "list"
	}
	for _, element := range e.Elts {
		if pair, ok := element.(*ast.KeyValueExpr); ok {
			x.Kind, element = "other", pair.Value
		}
		x.Operands = append(x.Operands, f.operand(element).id)
	}
	return x
}

// around inserts the hooks that visit returns before and after an expression, if it can be wrapped.
func (f *file) around(e ast.Expr, visit func() (x *expression, before, after hooks)) *expression {
	open := f.reserve(e.Pos())
	x, before, after := visit()
	after = after.then(f.delayed[e])
	delete(f.delayed, e)
	if len(after) > 0 && f.canWrap(e) {
		open(" " + recorder + ".Around(" + before.then(hooks{"0 == 0"}).asCondition() + ", ")
		f.insert(e.End(), ", func() { %s })", after.asStatements())
	}
	return x
}

// condition gives each operand of the operators && and || in a condition a site.
func (f *file) condition(e ast.Expr) {
	e = ast.Unparen(e)
	binary, isBinary := e.(*ast.BinaryExpr)
	if isBinary && isLogical(binary) {
		f.condition(binary.X)
		f.condition(binary.Y)
		return
	}
	defer f.enterScope(e)()
	op := f.addSite("condition", e, f.textOf(e))
	f.insert(e.Pos(), "(%s && %s.Test(%s, %d, ", op.begin().asCondition(), recorder, frame, op.id)
	if isBinary && f.info.Types[e].Value == nil {
		op.Values = []int{f.value(binary.X).id, f.value(binary.Y).id}
	} else {
		f.operand(e)
	}
	f.insert(e.End(), "))")
	f.closeSite(op)
}
