// The tables that describe the instrumented code. ../code-tables.ts documents their fields.

package main

import "go/ast"

// site is a Site of framework/definitions/recording/recording.ts.
type site struct {
	Kind   string `json:"kind"`
	File   int    `json:"file"`
	Line   int    `json:"line"`
	Within string `json:"within"`
	Text   string `json:"text"`
	Target string `json:"target,omitempty"`
	Awaits string `json:"awaits,omitempty"`
	Lock   string `json:"lock,omitempty"`
}

type operation struct {
	id         int
	First      int      `json:"first"`
	End        int      `json:"end"`
	Values     []int    `json:"values,omitempty"`
	Targets    []target `json:"targets,omitempty"`
	Channel    int      `json:"channel,omitempty"`
	Lock       int      `json:"lock,omitempty"`
	Receiver   int      `json:"receiver,omitempty"`
	Name       string   `json:"name,omitempty"`
	HasClosure bool     `json:"hasClosure,omitempty"`
	IsVariadic bool     `json:"isVariadic,omitempty"`
}

type target struct {
	Name       string `json:"name"`
	Place      int    `json:"place"`
	Before     int    `json:"before"`
	After      int    `json:"after"`
	IsDeclared bool   `json:"isDeclared,omitempty"`
}

type expression struct {
	id        int
	Kind      string           `json:"kind"`
	Text      string           `json:"text"`
	Of        int              `json:"of"`
	Key       int              `json:"key"`
	Operands  []int            `json:"operands,omitempty"`
	Sites     []int            `json:"sites,omitempty"`
	Label     string           `json:"label,omitempty"`
	Constants map[int64]string `json:"constants,omitempty"`
}

const maxTextLength = 100

// addSite adds a site on the first line of a node. The site's operation owns all expressions that
// are added until closeSite is called.
func (f *file) addSite(kind string, node ast.Node, text string) *operation {
	if runes := []rune(text); len(runes) > maxTextLength {
		text = string(runes[:maxTextLength-1]) + "…"
	}
	line := f.positions.PositionFor(node.Pos(), false).Line
	next := len(f.out.Expressions)
	op := &operation{id: len(f.out.Sites), First: next, End: next}
	f.out.Sites = append(f.out.Sites, &site{Kind: kind, File: f.index, Line: line, Within: f.within, Text: text})
	f.out.Operations = append(f.out.Operations, op)
	return op
}

// markWait says what the two sites of a wait are waiting for.
func (f *file) markWait(wait, resume *operation, awaits string) {
	for _, op := range []*operation{wait, resume} {
		f.out.Sites[op.id].Awaits, f.out.Sites[op.id].Lock = awaits, wait.Name
	}
}

func (f *file) closeSite(op *operation) {
	op.End = len(f.out.Expressions)
}

func (f *file) add(e expression) *expression {
	e.id = len(f.out.Expressions)
	f.out.Expressions = append(f.out.Expressions, &e)
	return &e
}

// derive adds an expression with one operand.
func (f *file) derive(kind string, of *expression) *expression {
	return f.add(expression{Kind: kind, Of: of.id})
}

func (f *file) other() *expression {
	return f.add(expression{Kind: "other"})
}
