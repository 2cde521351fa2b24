// Records the changes of a Raft's fields whenever one of its locks is released. The fields have the
// same names as in ../../shims/host/shape.go, so that the inferred meaning of the fields applies.

package tracer

import (
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"unsafe"
)

// watched is one Raft, with the values of its fields when they were last recorded.
type watched struct {
	value   reflect.Value
	owner   int64
	scalars map[string]interface{}
	// A shallow copy of each slice of structs.
	lists map[string]reflect.Value
	locks []lock
	// The locks that were held at the last record.
	held string
	// The memory from which the fields were last read, and a copy of it. Comparing the two is many
	// times cheaper than reading the fields again.
	regions []string
	copied  []byte
}

type lock struct {
	name    string
	address unsafe.Pointer
}

var (
	rafts []*watched
	// The names of the fields of the Rafts, without those of the structs around them.
	watchedNames = map[string]bool{"<-": true}
	raftByLock   = map[unsafe.Pointer]*watched{}
	raftByOwner  = map[int64]*watched{}
)

func watch(value reflect.Value, owner int64) {
	if !isTraced && !isOutlined {
		return
	}
	raft := &watched{value: value, owner: owner, scalars: map[string]interface{}{}, lists: map[string]reflect.Value{}}
	var ends []reflect.Value
	eachField(value, "", 0, func(name string, field reflect.Value) {
		watchedNames[name[strings.LastIndex(name, ".")+1:]] = true
		if isLock(field.Type()) {
			raft.locks = append(raft.locks, lock{name, unsafe.Pointer(field.UnsafeAddr())})
			raftByLock[unsafe.Pointer(field.UnsafeAddr())] = raft
		} else if field.Type().String() == "[]*labrpc.ClientEnd" {
			for i := 0; i < field.Len(); i++ {
				ends = append(ends, field.Index(i))
			}
		}
	})
	for _, end := range ends {
		if !end.IsNil() {
			emit("peer", "owner", owner, "end", encodedJSON(appendValue(nil, end.Elem().FieldByName("endname"), 0)))
		}
	}
	// An outline needs only the peers, from which its partitions are derived.
	if isOutlined {
		return
	}
	rafts, raftByOwner[owner] = append(rafts, raft), raft
	raft.sample(nil)
	sync.FaultlabUnlocking = func(mutex *sync.Mutex) {
		// If a busy loop changes a field without assigning it, another goroutine notices that.
		if isSpinning() && !hasAssigned {
			return
		}
		if raft := raftByLock[unsafe.Pointer(mutex)]; raft != nil {
			hasAssigned = false
			raft.sample(unsafe.Pointer(mutex))
		}
	}
}

func sampleOwner(owner int64) {
	if raft := raftByOwner[owner]; raft != nil {
		raft.sample(nil)
	}
}

// sample records the fields that have changed. The lock that is being released counts as free.
func (raft *watched) sample(released unsafe.Pointer) {
	if isFull() {
		return
	}
	var held, changes []string
	for _, lock := range raft.locks {
		if lock.address != released && *(*int32)(lock.address)&1 == 1 {
			held = append(held, lock.name)
		}
	}
	if raft.isUnchanged() && raft.held == strings.Join(held, " ") {
		return
	}
	raft.regions, raft.copied = raft.regions[:0], raft.copied[:0]
	eachField(raft.value, "", 0, func(name string, field reflect.Value) {
		raft.remember(field)
		if change := raft.changeOf(name, field); change != "" {
			last := siteOf(raft.owner, name[strings.LastIndex(name, ".")+1:])
			changes = append(changes, `{"name":"`+name+`",`+change+`,"site":`+string(last)+"}")
		}
	})
	if len(changes) == 0 && raft.held == strings.Join(held, " ") {
		return
	}
	raft.held = strings.Join(held, " ")
	here := site{step: steps}
	runtime.Callers(4, here.stack[:])
	encoded := encodedJSON("[" + strings.Join(changes, ",") + "]")
	emit("fields", "owner", raft.owner, "held", held, "changes", encoded, "site", here.encode())
}

// remember copies the memory of a field, and that of a slice's elements.
func (raft *watched) remember(field reflect.Value) {
	add := func(region string) {
		raft.regions, raft.copied = append(raft.regions, region), append(raft.copied, region...)
	}
	t := field.Type()
	if t.Kind() != reflect.Struct {
		add(unsafe.String((*byte)(unsafe.Pointer(field.UnsafeAddr())), t.Size()))
	}
	if t.Kind() == reflect.Slice && t.Elem().Kind() != reflect.Uint8 {
		add(memoryOf(field, int(t.Elem().Size())))
	}
}

func (raft *watched) isUnchanged() bool {
	rest := raft.copied
	for _, region := range raft.regions {
		if region != string(rest[:len(region)]) {
			return false
		}
		rest = rest[len(region):]
	}
	return len(raft.regions) > 0
}

// changeOf returns the JSON members that describe how a field has changed, or an empty string.
func (raft *watched) changeOf(name string, field reflect.Value) string {
	var value interface{}
	switch kind := field.Kind(); {
	case field.CanInt():
		value = field.Int()
	case field.CanUint():
		value = field.Uint()
	case kind == reflect.Bool:
		value = field.Bool()
	case kind == reflect.String:
		value = field.String()
	case kind == reflect.Slice && field.Type().Elem().Kind() == reflect.Int && field.Len() <= maxElements:
		// nextIndex and matchIndex
		list := string(appendValue(nil, field, 0))
		if raft.scalars[name] == list {
			return ""
		}
		raft.scalars[name] = list
		return `"value":` + list
	case kind == reflect.Slice && isEntry(field.Type().Elem()):
		return raft.listChange(name, reflect.NewAt(field.Type(), unsafe.Pointer(field.UnsafeAddr())).Elem())
	}
	if raft.scalars[name] == value {
		return ""
	}
	raft.scalars[name] = value
	return `"value":` + string(appendValue(nil, reflect.ValueOf(value), 0))
}

// listChange describes the elements of a slice from the first one that has changed.
func (raft *watched) listChange(name string, list reflect.Value) string {
	before, isKnown := raft.lists[name]
	if !isKnown {
		before = reflect.Zero(list.Type())
	}
	size := int(list.Type().Elem().Size())
	old, now := memoryOf(before, size), memoryOf(list, size)
	if isKnown && old == now {
		return ""
	}
	from := 0
	for end := size; end <= len(old) && end <= len(now) && old[end-size:end] == now[end-size:end]; end += size {
		from++
	}
	raft.lists[name] = reflect.AppendSlice(before.Slice(0, from), list.Slice(from, list.Len()))
	var entries []string
	for i := from; i < list.Len(); i++ {
		entries = append(entries, encodeEntry(reflect.Indirect(list.Index(i))))
	}
	return `"from":` + strconv.Itoa(from) + `,"entries":[` + strings.Join(entries, ",") + "]"
}

func memoryOf(list reflect.Value, elementSize int) string {
	return unsafe.String((*byte)(list.UnsafePointer()), list.Len()*elementSize)
}

// encodeEntry encodes the integer fields of a log entry, and its command under the key "$command".
func encodeEntry(entry reflect.Value) string {
	var members []string
	hasCommand := false
	for i := 0; entry.IsValid() && i < entry.NumField(); i++ {
		field, name := entry.Field(i), entry.Type().Field(i).Name
		if field.Kind() == reflect.Interface && !hasCommand {
			name, hasCommand = "$command", true
		} else if !field.CanInt() && !field.CanUint() {
			continue
		}
		members = append(members, `"`+name+`":`+string(appendValue(nil, field, 0)))
	}
	return "{" + strings.Join(members, ",") + "}"
}

func isEntry(t reflect.Type) bool {
	if t.Kind() == reflect.Ptr {
		t = t.Elem()
	}
	return t.Kind() == reflect.Struct && t.Size() > 0 && t.Name() != "ClientEnd" && t.PkgPath() != "sync"
}

func isLock(t reflect.Type) bool {
	return (t.Name() == "Mutex" || t.Name() == "RWMutex") && t.PkgPath() != ""
}

// eachField visits the fields of a struct, of its nested structs, and of the structs of the same
// package that it points to.
func eachField(holder reflect.Value, prefix string, depth int, visit func(string, reflect.Value)) {
	for i, described := range fieldsOf(holder.Type()) {
		field, t, name := holder.Field(i), described.Type, prefix+described.Name
		switch {
		case t.Kind() == reflect.Ptr && field.IsNil():
			visit(name, field)
		case t.Kind() == reflect.Ptr && isLock(t.Elem()):
			visit(name, field.Elem())
		case t.Kind() == reflect.Ptr:
			visit(name, field)
			isOwn := t.Elem().PkgPath() == holder.Type().PkgPath() && t.Elem().Name() != "Persister"
			if depth == 0 && isOwn && t.Elem().Kind() == reflect.Struct {
				eachField(field.Elem(), name+".", 1, visit)
			}
		case t.Kind() != reflect.Struct || isLock(t):
			visit(name, field)
		case t.PkgPath() == "sync/atomic":
			if value := field.FieldByName("v"); value.IsValid() {
				visit(name, value)
			}
		case depth < 2 && t.PkgPath() != "time" && t.PkgPath() != "sync":
			eachField(field, name+".", depth+1, visit)
		}
	}
}
