// Command instrumenter inserts calls to ../recorder into Go files, without moving any line. It reads
// a request from stdin and writes a response to stdout, both as JSON. See ../node-instrument.ts.
package main

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"regexp"
	"sort"
	"strings"
)

type request struct {
	Sources []string
	// The import path of the recorder.
	Recorder string
	// A regular expression for the names of logging functions, which are not recorded.
	Logging string
}

type response struct {
	Sources []string `json:"sources"`
	Sites   []site   `json:"sites"`
}

// site is a Site of harness/explain/recording.ts.
type site struct {
	Kind   string `json:"kind"`
	File   int    `json:"file"`
	Line   int    `json:"line"`
	Within string `json:"within"`
	Text   string `json:"text"`
	Target string `json:"target,omitempty"`
}

type insertion struct {
	offset int
	text   string
}

// file is one source file while it is instrumented.
type file struct {
	index      int
	source     string
	positions  *token.File
	logging    *regexp.Regexp
	sites      *[]site
	insertions []insertion
	// The name of the function declaration that is being visited.
	within string
}

// recorder is the name under which an instrumented file imports the recorder.
const recorder = "faultlabRecorder"

const maxTextLength = 100

func main() {
	var in request
	if err := json.NewDecoder(os.Stdin).Decode(&in); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	out := response{Sources: in.Sources, Sites: []site{}}
	logging := regexp.MustCompile(in.Logging)
	for index, source := range in.Sources {
		files := token.NewFileSet()
		// A file with a syntax error stays as it is. It may belong to a lab that is not built.
		if tree, err := parser.ParseFile(files, "", source, parser.SkipObjectResolution); err == nil {
			f := file{index: index, source: source, positions: files.File(tree.Pos()), logging: logging, sites: &out.Sites}
			out.Sources[index] = f.instrument(tree, in.Recorder)
		}
	}
	json.NewEncoder(os.Stdout).Encode(out)
}

func (f *file) instrument(tree *ast.File, recorderPath string) string {
	for _, declaration := range tree.Decls {
		function, ok := declaration.(*ast.FuncDecl)
		if ok && function.Body != nil && !f.isLogging(function.Name.Name) {
			f.within = qualifiedName(function)
			f.function(function.Name.Name, function.Type, function.Body)
		}
	}
	if len(f.insertions) == 0 {
		return f.source
	}
	f.insert(tree.Name.End(), "; import %s %q", recorder, recorderPath)
	// Insertions at the same offset keep the order in which they were made.
	sort.SliceStable(f.insertions, func(a, b int) bool { return f.insertions[a].offset < f.insertions[b].offset })
	var result strings.Builder
	copied := 0
	for _, one := range f.insertions {
		result.WriteString(f.source[copied:one.offset] + one.text)
		copied = one.offset
	}
	return result.String() + f.source[copied:]
}

// isLogging also covers the skeleton's method killed, which every loop calls.
func (f *file) isLogging(name string) bool {
	return name == "String" || name == "killed" || f.logging.MatchString(name)
}

// qualifiedName returns a name such as Raft.AppendEntries.
func qualifiedName(function *ast.FuncDecl) string {
	receiver := ""
	if function.Recv != nil && len(function.Recv.List) > 0 {
		ast.Inspect(function.Recv.List[0].Type, func(node ast.Node) bool {
			if name, ok := node.(*ast.Ident); ok && receiver == "" {
				receiver = name.Name + "."
			}
			return true
		})
	}
	return receiver + function.Name.Name
}

func (f *file) insert(at token.Pos, format string, values ...any) {
	f.insertions = append(f.insertions, insertion{f.positions.Offset(at), fmt.Sprintf(format, values...)})
}

// addSite adds a site on the first line of a node, and returns its number.
func (f *file) addSite(kind string, node ast.Node, text string) int {
	if runes := []rune(text); len(runes) > maxTextLength {
		text = string(runes[:maxTextLength-1]) + "…"
	}
	line := f.positions.PositionFor(node.Pos(), false).Line
	*f.sites = append(*f.sites, site{Kind: kind, File: f.index, Line: line, Within: f.within, Text: text})
	return len(*f.sites) - 1
}

func (f *file) between(start, end token.Pos) string {
	return f.source[f.positions.Offset(start):f.positions.Offset(end)]
}

// textOf returns a node's code on one line, without the bodies of function literals.
func (f *file) textOf(node ast.Node) string {
	text, copied := "", node.Pos()
	ast.Inspect(node, func(inner ast.Node) bool {
		literal, ok := inner.(*ast.FuncLit)
		if ok {
			text += f.between(copied, literal.Body.Pos()) + "{…}"
			copied = literal.End()
		}
		return !ok
	})
	return strings.Join(strings.Fields(text+f.between(copied, node.End())), " ")
}
