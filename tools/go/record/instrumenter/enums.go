// Finds the names of integer constants, so that a report can show Leader instead of 2.
//
// Many programs keep such constants in a plain int. Variables and constants that are assigned or
// compared to each other therefore form a class. A class is an enumeration if nothing computes with
// its members or orders them.

package main

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
)

type class struct {
	members  []types.Object
	isNumber bool
}

type enums struct {
	*program
	classes map[types.Object]*class
}

func findEnums(p *program) *enums {
	e := &enums{p, map[types.Object]*class{}}
	p.inspect(e.classify)
	return e
}

func (e *enums) classify(node ast.Node) {
	switch n := node.(type) {
	case *ast.Ident:
		if object := e.objectOf(n); isInteger(object) {
			if named, ok := object.Type().(*types.Named); ok {
				e.merge(object, named.Obj())
			}
		}
	case *ast.AssignStmt:
		for i := 0; i < len(n.Lhs) && len(n.Lhs) == len(n.Rhs); i++ {
			e.relate(n.Tok, n.Lhs[i], n.Rhs[i])
		}
	case *ast.BinaryExpr:
		e.relate(n.Op, n.X, n.Y)
	case *ast.IncDecStmt:
		e.relate(n.Tok, n.X, n.X)
	case *ast.SwitchStmt:
		for _, clause := range n.Body.List {
			for _, one := range clause.(*ast.CaseClause).List {
				e.relate(token.EQL, n.Tag, one)
			}
		}
	case *ast.CompositeLit:
		for i := 0; i < len(n.Elts) && e.structOf(n) != nil; i++ {
			field, value := e.fieldOf(n, i)
			e.merge(field, e.objectOf(value))
		}
	case *ast.CallExpr:
		if callee := e.bodies[e.objectOf(n.Fun)]; callee != nil {
			names := namesIn(callee.Type.Params)
			for i := 0; i < len(names) && i < len(n.Args); i++ {
				e.relate(token.ASSIGN, names[i], n.Args[i])
			}
		}
	}
}

func (e *enums) relate(operator token.Token, left, right ast.Expr) {
	a, b := e.objectOf(left), e.objectOf(right)
	switch operator {
	case token.ASSIGN, token.DEFINE, token.EQL, token.NEQ:
		e.merge(a, b)
		if is[*ast.BinaryExpr](right) {
			e.classOf(a).isNumber = true
		}
	default:
		e.classOf(a).isNumber, e.classOf(b).isNumber = true, true
	}
}

func isInteger(object types.Object) bool {
	if object == nil || object.Type() == nil || object.Pkg() == nil {
		return false
	}
	basic, ok := object.Type().Underlying().(*types.Basic)
	return ok && basic.Info()&types.IsInteger != 0
}

func (e *enums) classOf(object types.Object) *class {
	if e.classes[object] == nil {
		e.classes[object] = &class{members: []types.Object{object}}
	}
	return e.classes[object]
}

func (e *enums) merge(a, b types.Object) {
	if !isInteger(a) || !isInteger(b) || e.classOf(a) == e.classOf(b) {
		return
	}
	from, to := e.classOf(a), e.classOf(b)
	to.members, to.isNumber = append(to.members, from.members...), to.isNumber || from.isNumber
	for _, member := range from.members {
		e.classes[member] = to
	}
}

// namesOf returns the names of the values of a variable, or else of a type. It returns nil unless
// they are an enumeration of several constants, in which each value has one name.
func (e *enums) namesOf(object types.Object, t types.Type) map[int64]string {
	if named, ok := t.(*types.Named); ok && object == nil {
		object = named.Obj()
	}
	if !isInteger(object) || e.classOf(object).isNumber {
		return nil
	}
	names := map[int64]string{}
	for _, member := range e.classOf(object).members {
		if c, ok := member.(*types.Const); ok && c.Val().Kind() == constant.Int && c.Name() != "_" {
			value, isExact := constant.Int64Val(c.Val())
			if !isExact || names[value] != "" {
				return nil
			}
			names[value] = c.Name()
		}
	}
	if len(names) < 2 {
		return nil
	}
	return names
}

// fieldRegistrations returns code for the end of a file, which gives the recorder the names for the
// fields of the file's structs.
func (e *enums) fieldRegistrations(tree *ast.File) (code string) {
	ast.Inspect(tree, func(node ast.Node) bool {
		if spec, ok := node.(*ast.TypeSpec); ok && is[*ast.StructType](spec.Type) {
			for _, field := range namesIn(spec.Type.(*ast.StructType).Fields) {
				if names := e.namesOf(e.objectOf(field), nil); names != nil {
					code += fmt.Sprintf("\nfunc init() { %s.NameValues(\"%s.%s\", %q, %#v) }\n",
						recorder, tree.Name, spec.Name, field.Name, names)
				}
			}
		}
		return !is[*ast.FuncDecl](node)
	})
	return code
}
