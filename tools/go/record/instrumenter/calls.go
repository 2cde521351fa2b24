// Instruments calls. Libraries are not instrumented, so their effects on memory are listed here.

package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"strings"
)

var (
	changesElements = regexp.MustCompile(
		`^(copy|clear|maps\.Copy|slices\.(Sort|SortFunc|SortStableFunc|Reverse)|` +
			`sort\.(Ints|Strings|Slice|SliceStable|Sort|Stable))$`)
	standsForArgument = regexp.MustCompile(`\.NewCond$|gob\.New(En|De)coder$`)
	changesAtomic     = regexp.MustCompile(`^atomic\.(Store|Add|Swap|CompareAndSwap)`)
	decodes           = regexp.MustCompile(`\.(Decode|Unmarshal)$`)
)

func isClone(libraryName string) bool {
	return libraryName == "slices.Clone" || libraryName == "maps.Clone"
}

// isOnContents reports whether a function changes the elements of its first argument.
func isOnContents(libraryName string) bool {
	return libraryName == "delete" || changesElements.MatchString(libraryName)
}

// call instruments a call, and returns the hooks that must run before and after it.
func (f *file) call(e *ast.CallExpr) (x *expression, before, after hooks) {
	if f.isCallOrReceive(e) {
		defer f.enterScope(e)()
	}
	switch name := f.libraryName(e); {
	case strings.HasPrefix(name, "atomic.Load"):
		x = f.derive("same", f.pointee(f.atomicOf(e)))
	case changesAtomic.MatchString(name):
		return f.mutation(e, f.atomicOf(e), f.pointee)
	case name == "bytes.Bytes":
		x = f.derive("encoding", f.receiver(e))
	case len(e.Args) == 0:
		x = f.plainCall(e, e)
	case f.isConversion(e) || standsForArgument.MatchString(name):
		x = f.derive("same", f.operand(e.Args[0]))
	case name == "bytes.NewBuffer" || name == "bytes.NewReader":
		x = f.derive("decoding", f.value(e.Args[0]))
	case strings.HasSuffix(name, "gob.Encode"):
		x = f.plainCall(e, e)
		op := f.out.Operations[x.Sites[0]]
		op.Channel = op.Receiver
		return x, nil, op.end()
	case name == "len":
		x = f.derive("length", f.describe(e.Args[0]))
	case name == "new":
		x = f.derive("allocation", f.other())
	case isClone(name):
		x = f.derive("clone", f.value(e.Args[0]))
	case name == "append":
		x = f.derive("append", f.value(e.Args[0]))
		if e.Ellipsis.IsValid() {
			x.Kind = "concatenation"
		}
		for _, argument := range e.Args[1:] {
			x.Operands = append(x.Operands, f.operand(argument).id)
		}
	case isOnContents(name):
		return f.mutation(e, f.collectionIn(e.Args[0]), func(changed ast.Expr) *expression {
			return f.contents(f.untouched(changed), changed)
		})
	case decodes.MatchString(name):
		return f.mutation(e, e.Args[len(e.Args)-1], f.pointee)
	case strings.HasSuffix(name, ".Call") && len(e.Args) >= 3:
		return f.rpc(e)
	default:
		x = f.plainCall(e, e)
	}
	return x, nil, nil
}

// plainCall instruments the function and the arguments. The call's site has the text of shown.
func (f *file) plainCall(e *ast.CallExpr, shown ast.Node) *expression {
	op := f.addSite("call", shown, f.textOf(shown))
	if object := f.objectOf(e.Fun); object != nil && !is[*types.Var](object) {
		op.Name = object.Name()
	}
	op.Receiver = f.receiver(e).id
	for _, argument := range e.Args {
		op.Values = append(op.Values, f.value(argument).id)
	}
	f.closeSite(op)
	return f.add(expression{Kind: "call", Sites: []int{op.id}})
}

// receiver instruments the function of a call, and describes the receiver that a method gets.
func (f *file) receiver(call *ast.CallExpr) *expression {
	method, _ := call.Fun.(*ast.SelectorExpr)
	selection := f.info.Selections[method]
	if selection == nil || selection.Kind() != types.MethodVal {
		f.describe(call.Fun)
		return f.other()
	}
	declared := selection.Obj().Type().(*types.Signature).Recv()
	wantsPointer := declared != nil && is[*types.Pointer](declared.Type())
	visit := f.describe
	if !wantsPointer && !selection.Indirect() && !types.IsInterface(selection.Recv()) {
		visit = f.operand
	}
	path := selection.Index()
	x, t := f.fieldPath(visit(method.X), selection.Recv(), path[:len(path)-1])
	if isPointer := is[*types.Pointer](t.Underlying()); wantsPointer && !isPointer {
		return f.derive("address", x)
	} else if isPointer && !wantsPointer {
		return f.derive("referent", x)
	}
	return x
}

// mutation instruments a call that changes one of its arguments, as an assignment to that argument.
func (f *file) mutation(
	e *ast.CallExpr, changed ast.Expr, placeOf func(ast.Expr) *expression,
) (x *expression, before, after hooks) {
	op := f.addSite("assignment", e, f.textOf(e))
	place := placeOf(changed)
	if decoder := f.receiver(e); strings.HasSuffix(f.libraryName(e), "gob.Decode") {
		op.Values = []int{f.add(expression{Kind: "decoded", Of: decoder.id, Label: "encoded value"}).id}
	}
	for i, argument := range e.Args {
		if i == 1 && f.libraryName(e) == "delete" {
			place = f.element(place, f.value(argument), argument)
		} else if argument == changed && isOnContents(f.libraryName(e)) {
			// Only the instrumented argument reports the keys on its path, as in m[k].set.
			place = f.contents(f.operand(argument), argument)
		} else if argument != changed || !decodes.MatchString(f.libraryName(e)) {
			f.operand(argument)
		}
	}
	before, after = f.addTarget(op, withoutAddress(changed), place, true)
	f.closeSite(op)
	return f.other(), before, after.then(op.end())
}

// rpc instruments a call such as Call("Raft.RequestVote", args, reply).
func (f *file) rpc(e *ast.CallExpr) (x *expression, before, after hooks) {
	args, reply := e.Args[len(e.Args)-2], e.Args[len(e.Args)-1]
	wait := f.addSite("wait", e, f.textOf(e))
	_, before = f.repeat(withoutAddress(args))
	f.closeSite(wait)
	resume := f.addSite("resume", e, f.textOf(e))
	_, after = f.addTarget(resume, withoutAddress(reply), f.pointee(reply), false)
	f.closeSite(resume)
	f.markWait(wait, resume, "reply")
	x = f.add(expression{Kind: "rpc", Sites: []int{resume.id}})
	return x, before.then(wait.end()), after.then(resume.end())
}

// untouched describes an expression without instrumenting it.
func (f *file) untouched(e ast.Expr) (x *expression) {
	f.editedCopy(e, func() { x = f.describe(e) })
	return x
}

// pointee describes the variable that a pointer refers to. For a struct, that is the struct itself.
func (f *file) pointee(e ast.Expr) *expression {
	if isUnary(e, token.AND) || is[*types.Struct](f.underlying(e)) {
		return f.untouched(withoutAddress(e))
	}
	return f.derive("referent", f.untouched(e))
}

// atomicOf returns the x of x.Load(), or the &x of atomic.LoadInt32(&x).
func (f *file) atomicOf(call *ast.CallExpr) ast.Expr {
	if method, ok := call.Fun.(*ast.SelectorExpr); ok && f.info.Selections[method] != nil {
		return method.X
	} else if len(call.Args) == 0 {
		return call.Fun
	}
	return call.Args[0]
}

// collectionIn returns the x of x[1:] or of sort.Reverse(sort.IntSlice(x)).
func (f *file) collectionIn(e ast.Expr) ast.Expr {
	switch e := e.(type) {
	case *ast.SliceExpr:
		return e.X
	case *ast.CallExpr:
		if f.isConversion(e) || f.libraryName(e) == "sort.Reverse" && len(e.Args) == 1 {
			return f.collectionIn(e.Args[0])
		}
	}
	return e
}

func withoutAddress(e ast.Expr) ast.Expr {
	if isUnary(e, token.AND) {
		return e.(*ast.UnaryExpr).X
	}
	return e
}

// calledName returns the name of the function or method that is called, or "".
func calledName(call *ast.CallExpr) string {
	switch function := ast.Unparen(call.Fun).(type) {
	case *ast.Ident:
		return function.Name
	case *ast.SelectorExpr:
		return function.Sel.Name
	}
	return ""
}
