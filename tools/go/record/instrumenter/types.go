// Finds the types of a module's expressions. For speed, only the packages of Go's library that the
// instrumented files import are read, and type errors are ignored. Some types therefore stay
// unknown, and the instrumenter leaves an expression alone if it needs its type and has none.

package main

import (
	"errors"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"path/filepath"
	"strconv"
)

type program struct {
	positions *token.FileSet
	info      *types.Info
	// The syntax trees of the request's sources. A file with a syntax error has nil.
	trees []*ast.File
	// The functions that are declared in those trees, and the known results of isPure.
	bodies map[types.Object]*ast.FuncDecl
	purity map[types.Object]bool
	// The files of each package that can be imported, and the packages that have been checked.
	files    map[string][]*ast.File
	packages map[string]*types.Package
	// The packages that have files to instrument.
	isInstrumented map[string]bool
}

func checkProgram(in request) *program {
	p := &program{
		positions: token.NewFileSet(),
		info: &types.Info{
			Types:      map[ast.Expr]types.TypeAndValue{},
			Defs:       map[*ast.Ident]types.Object{},
			Uses:       map[*ast.Ident]types.Object{},
			Selections: map[*ast.SelectorExpr]*types.Selection{},
		},
		bodies:         map[types.Object]*ast.FuncDecl{},
		purity:         map[types.Object]bool{},
		files:          map[string][]*ast.File{},
		packages:       map[string]*types.Package{"unsafe": types.Unsafe},
		isInstrumented: map[string]bool{},
	}
	packageOf := func(one source) string { return path.Join(in.Module, path.Dir(one.Path)) }
	for _, one := range in.Sources {
		p.trees = append(p.trees, p.parse(packageOf(one), one.Path, one.Text))
		p.isInstrumented[packageOf(one)] = true
	}
	for _, one := range in.Context {
		p.parse(packageOf(one), one.Path, one.Text)
	}
	p.inspect(func(node ast.Node) {
		if spec, ok := node.(*ast.ImportSpec); ok {
			imported, _ := strconv.Unquote(spec.Path.Value)
			p.parseLibrary(in.GoRoot, imported)
		}
	})
	// In WebAssembly, a solution uses this package through a shim.
	p.parseLibrary(in.GoRoot, "sync")
	for _, one := range in.Sources {
		p.Import(packageOf(one))
	}
	p.inspect(func(node ast.Node) {
		if function, ok := node.(*ast.FuncDecl); ok && p.info.Defs[function.Name] != nil {
			p.bodies[p.info.Defs[function.Name]] = function
		}
	})
	return p
}

// inspect visits every node of the files to instrument.
func (p *program) inspect(visit func(ast.Node)) {
	for _, tree := range p.trees {
		if tree != nil {
			ast.Inspect(tree, func(node ast.Node) bool { visit(node); return true })
		}
	}
}

// parse adds a file to a package. If text is nil, the file is read from the disk.
func (p *program) parse(importPath, name string, text any) *ast.File {
	tree, err := parser.ParseFile(p.positions, name, text, parser.SkipObjectResolution)
	if err != nil {
		return nil
	}
	p.files[importPath] = append(p.files[importPath], tree)
	return tree
}

func (p *program) parseLibrary(goRoot, importPath string) {
	// Package runtime is large, and is usually imported only by Faultlab's own hooks.
	if p.files[importPath] != nil || importPath == "runtime" {
		return
	}
	if found, err := build.ImportDir(filepath.Join(goRoot, "src", importPath), 0); err == nil {
		for _, name := range found.GoFiles {
			p.parse(importPath, filepath.Join(found.Dir, name), nil)
		}
	}
}

// Import implements types.Importer.
func (p *program) Import(importPath string) (*types.Package, error) {
	if _, isKnown := p.packages[importPath]; !isKnown && p.files[importPath] != nil {
		p.packages[importPath] = nil // This ends a cycle of imports.
		config := types.Config{Importer: p, Error: func(error) {}}
		config.IgnoreFuncBodies = !p.isInstrumented[importPath]
		checked, _ := config.Check(importPath, p.positions, p.files[importPath], p.info)
		p.packages[importPath] = checked
	}
	if p.packages[importPath] == nil {
		return nil, errors.New("the package was not read")
	}
	return p.packages[importPath], nil
}

// underlying returns the underlying type of an expression, or nil if it is unknown.
func (p *program) underlying(e ast.Expr) types.Type {
	if t := p.info.TypeOf(e); t != nil && t.Underlying() != types.Typ[types.Invalid] {
		return t.Underlying()
	}
	return nil
}

// objectOf returns what a name such as x, rf.x or rpc.OK refers to, or nil.
func (p *program) objectOf(e ast.Expr) types.Object {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return p.info.ObjectOf(e)
	case *ast.SelectorExpr:
		return p.info.ObjectOf(e.Sel)
	}
	return nil
}

// libraryName returns a name such as "append", "sort.Ints" or "sync.Lock" for the function or
// method that is called. It returns "" for an instrumented or unknown function.
func (p *program) libraryName(call *ast.CallExpr) string {
	switch object := p.objectOf(call.Fun).(type) {
	case *types.Builtin:
		return object.Name()
	case *types.Func:
		if object.Pkg() != nil && p.bodies[object.Origin()] == nil {
			return object.Pkg().Name() + "." + object.Name()
		}
	}
	return ""
}

func (p *program) isConversion(call *ast.CallExpr) bool {
	return p.info.Types[call.Fun].IsType() && len(call.Args) == 1
}

// structOf returns the type of a struct literal, or nil for any other literal.
func (p *program) structOf(literal *ast.CompositeLit) *types.Struct {
	fields, _ := p.underlying(literal).(*types.Struct)
	return fields
}

// fieldOf returns the field that element i of a struct literal sets, or nil, and the value.
func (p *program) fieldOf(literal *ast.CompositeLit, i int) (types.Object, ast.Expr) {
	if pair, ok := literal.Elts[i].(*ast.KeyValueExpr); ok {
		return p.objectOf(pair.Key), pair.Value
	}
	if fields := p.structOf(literal); i < fields.NumFields() {
		return fields.Field(i), literal.Elts[i]
	}
	return nil, literal.Elts[i]
}

func is[T any](value any) bool {
	_, ok := value.(T)
	return ok
}
