// Command loopfinder lists the loops of Go files. It reads the files from stdin, separated by zero
// bytes, and prints one line of JSON for each. See ../node-loops.ts.
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"os"
	"strings"
)

func main() {
	input, err := io.ReadAll(os.Stdin)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	for _, source := range strings.Split(string(input), "\x00") {
		fmt.Printf("[%s]\n", strings.Join(loopsIn(source), ","))
	}
}

// loopsIn returns the loops of a file in source order, each as a JSON object. A file with a syntax
// error has none, so that the compiler reports the error in the text that the student wrote.
func loopsIn(source string) (loops []string) {
	files := token.NewFileSet()
	tree, err := parser.ParseFile(files, "", source, parser.SkipObjectResolution)
	if err != nil {
		return nil
	}
	add := func(loop ast.Node, body *ast.BlockStmt, kind string) {
		start, brace := files.Position(loop.Pos()).Offset, files.Position(body.Lbrace).Offset
		loops = append(loops, fmt.Sprintf(`{"start":%d,"bodyStart":%d,"kind":%q}`, start, brace+1, kind))
	}
	ast.Inspect(tree, func(node ast.Node) bool {
		switch loop := node.(type) {
		case *ast.RangeStmt:
			add(loop, loop.Body, "counting")
		case *ast.ForStmt:
			if hasBound(loop.Cond) && isStep(loop.Post) {
				add(loop, loop.Body, "counting")
			} else {
				add(loop, loop.Body, "open")
			}
		}
		return true
	})
	return loops
}

// hasBound reports whether a condition compares the order of two values.
func hasBound(condition ast.Expr) bool {
	binary, ok := condition.(*ast.BinaryExpr)
	if !ok {
		return false
	}
	switch binary.Op {
	case token.LSS, token.LEQ, token.GTR, token.GEQ:
		return true
	}
	return hasBound(binary.X) || hasBound(binary.Y)
}

// isStep reports whether a statement adds to a variable or subtracts from it.
func isStep(statement ast.Stmt) bool {
	if assignment, ok := statement.(*ast.AssignStmt); ok {
		return assignment.Tok == token.ADD_ASSIGN || assignment.Tok == token.SUB_ASSIGN
	}
	_, ok := statement.(*ast.IncDecStmt)
	return ok
}
