// Command instrumenter inserts calls to ../recorder into Go files, without moving any line. It
// reads a request from stdin and writes a response to stdout, both as JSON. See
// ../node-instrument.ts.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
)

type request struct {
	// The files to instrument, and the other files of the module, which are read for their types.
	Sources, Context []source
	// The import paths of the module and of the recorder.
	Module, Recorder string
	// The folder of the Go installation.
	GoRoot string
	// A regular expression for the names of logging functions, which are not recorded.
	Logging string
}

type source struct {
	// The path relative to the module, with slashes.
	Path string
	Text string
}

type response struct {
	Sources     []string      `json:"sources"`
	Sites       []*site       `json:"sites"`
	Operations  []*operation  `json:"operations"`
	Expressions []*expression `json:"expressions"`
}

func main() {
	var in request
	if err := json.NewDecoder(os.Stdin).Decode(&in); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	// Expression 0 stands for any expression that is not followed.
	out := response{[]string{}, []*site{}, []*operation{}, []*expression{{Kind: "other"}}}
	checked := checkProgram(in)
	enums := findEnums(checked)
	logging := regexp.MustCompile(in.Logging)
	for index, one := range in.Sources {
		f := file{program: checked, enums: enums, logging: logging, out: &out}
		f.index, f.source = index, one.Text
		out.Sources = append(out.Sources, f.instrument(checked.trees[index], in.Recorder))
	}
	json.NewEncoder(os.Stdout).Encode(out)
}
