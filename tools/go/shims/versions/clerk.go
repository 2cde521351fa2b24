package versions

import (
	"fmt"
	"strconv"
	"sync"

	"6.5840/faultlab/host"
	"6.5840/faultlab/program"
)

// clerk emulates versioned puts with the Append and Get of a clerk from 2024 or earlier. The puts
// of a key are stored as records in a series of ordinary keys, called pages. Each put appends a
// record to the current page, and reads the page back. The first record for a version wins, so a
// lost or duplicated Append shows as a wrong version. When a page is full, a new one is started.
type clerk struct {
	// mu serializes requests, because the course's clerks handle only one at a time.
	mu    sync.Mutex
	older interface{}
	// The last page of each key that this clerk has seen.
	pages map[string]page
	// Record ids consist of this prefix and a sequence number.
	idPrefix     string
	records      int
	isPutChecked bool
}

// versionsPerPage limits the size of the values that Get returns.
const versionsPerPage = 20

func newClerk(older interface{}) *clerk {
	// Do not draw the id prefix from math/rand, because the solution may give that generator the
	// same seed in every process.
	prefix := strconv.FormatUint(host.RandomOffset(48), 36) + "."
	return &clerk{older: older, pages: map[string]page{}, idPrefix: prefix}
}

func (ck *clerk) page(key string) page {
	if p, ok := ck.pages[key]; ok {
		return p
	}
	return page{key: key}
}

func (ck *clerk) read(p page) state {
	return p.read(program.Call(ck.older, "Get", p.name())[0].String())
}

func (ck *clerk) get(key string) state {
	for {
		p := ck.page(key)
		now := ck.read(p)
		if now.version < p.version+versionsPerPage {
			return now
		}
		ck.pages[key] = page{key, p.number + 1, now.version, now.value}
	}
}

func (ck *clerk) put(key, value string, version int) string {
	if version == 0 && !ck.isPutChecked {
		ck.isPutChecked = true
		if problem := ck.checkPut(key); problem != "" {
			return problem
		}
	}
	present := ck.page(key).version
	if version >= present+versionsPerPage {
		present = ck.get(key).version
	}
	p := ck.page(key)
	if version < p.version || version >= p.version+versionsPerPage {
		return versionError(present)
	}
	ck.records++
	id := ck.idPrefix + strconv.FormatInt(int64(ck.records), 36)
	program.Call(ck.older, "Append", p.name(), fmt.Sprintf("%s %d %d %s", id, version, len(value), value))
	outcome, found := ck.read(p).outcomes[id]
	if !found {
		// The service acknowledged the Append, but has lost it. Report success, so that the
		// linearizability check finds the lost write.
		return "OK"
	}
	return outcome
}

// checkPut tests the Put method of the student's clerk, which the emulation of versioned puts never
// calls. It writes and reads a private key in the same shard as key, and returns a description of
// the failure, or "" if Put works.
func (ck *clerk) checkPut(key string) string {
	private := ShardPrefix(key) + key + "#" + ck.idPrefix
	program.Call(ck.older, "Put", private, "first")
	program.Call(ck.older, "Put", private, "second")
	if value := program.Call(ck.older, "Get", private)[0].String(); value != "second" {
		return fmt.Sprintf(`failed: called Put with "first" and then "second", but Get returned %q`, value)
	}
	return ""
}
