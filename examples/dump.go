// This file saves the histories of the 6.5840 tester, so that Faultlab can check them completely.
//
// Copy it into src/kvtest1 of the 2025 or 2026 edition. Then add this at the start of
// checkPorcupine in porcupine.go:
//
//	if path := os.Getenv("HISTORY_FILE"); path != "" {
//		if err := DumpHistory(path, opLog.Read()); err != nil {
//			t.Fatal(err)
//		}
//	}
//
// These commands save the last history of a test, and check it. To check it by the tester's own,
// more lenient rules, add --model versioned-kv-lab.
//
//	HISTORY_FILE=h.jsonl go test -run TestManyPartitionsOneClient4B
//	npx faultlab check h.jsonl
//
// The tester does not record operations that never return, although they may have taken effect. If
// the test killed a client during an operation, add that operation to the file yourself, without a
// "return" field. Otherwise, a read of the value that this client wrote looks like a violation.

package kvtest

import (
	"encoding/json"
	"os"

	"github.com/anishathalye/porcupine"

	models "6.5840/models1"
)

type dumpedOutput struct {
	Value   string `json:"value"`
	Version uint64 `json:"version"`
	Error   string `json:"error"`
}

type dumpedOperation struct {
	Client  int          `json:"client"`
	Call    int64        `json:"call"`
	Return  int64        `json:"return"`
	Op      string       `json:"op"`
	Key     string       `json:"key"`
	Value   string       `json:"value"`
	Version uint64       `json:"version"`
	Output  dumpedOutput `json:"output"`
}

// DumpHistory writes the operations to a file, one JSON object per line.
func DumpHistory(path string, operations []porcupine.Operation) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	defer file.Close()
	// JSON numbers have only 53 bits, so make all times relative to the first call.
	var origin int64
	for i, op := range operations {
		if i == 0 || op.Call < origin {
			origin = op.Call
		}
	}
	lines := json.NewEncoder(file)
	for _, op := range operations {
		in, out := op.Input.(models.KvInput), op.Output.(models.KvOutput)
		line := dumpedOperation{
			Client: op.ClientId, Call: op.Call - origin, Return: op.Return - origin,
			Op: "get", Key: in.Key,
			Output: dumpedOutput{out.Value, out.Version, out.Err},
		}
		if in.Op == 1 {
			line.Op, line.Value, line.Version = "put", in.Value, in.Version
		}
		if err := lines.Encode(line); err != nil {
			return err
		}
	}
	return nil
}
