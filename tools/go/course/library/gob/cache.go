// Reuses the encoding of unchanged slice elements. A build overlay adds this file to encoding/gob,
// and ../../node-runtime-patches.ts inserts the calls to it.
//
// Solutions encode their whole log whenever they persist it, although most changes only append an
// entry. The cache produces the same bytes as gob, and reports the same work to the scheduler, so a
// run does not depend on what is cached. Only one goroutine runs at a time, so there are no locks.

package gob

import (
	"os"
	"reflect"
	"runtime"
	"slices"
	"unsafe"
)

// The race detector would report the caches, because they have no locks. The benchmark turns them
// off to measure them.
var faultlabIsCaching = !runtime.FaultlabHasRaceDetector && os.Getenv("FAULTLAB_NO_GOB_CACHE") == ""

const (
	// The minimum length of a cached slice. A slice's cache is looked up by the content of the
	// element at index faultlabMinLength-1.
	faultlabMinLength = 16
	// The maximum number of caches. Each server's log needs one, and the sharded tests run about 25
	// servers.
	faultlabMaxCaches     = 48
	faultlabMaxCacheBytes = 8 << 20
)

// faultlabCache holds the encoded elements of one slice.
type faultlabCache struct {
	// A copy of the slice whose encoding is cached. Holding the copy also prevents Go from reusing
	// the memory that the elements point to.
	values   reflect.Value
	elements []faultlabElement
	// The encoded bytes of all elements, and the mutable memory that the elements point to.
	bytes   []byte
	regions []faultlabRegion
	// The dynamic types of the interface values in the slice's elements. Bit i of the mask
	// faultlabElement.types stands for types[i].
	types []reflect.Type
	// True while an encoder uses the cache. It may block in a custom GobEncode or in its writer.
	isInUse bool
}

type faultlabElement struct {
	// The element's ranges in faultlabCache.bytes and faultlabCache.regions. If start equals end,
	// the element is not cached.
	start, end, firstRegion, endRegion int
	// A bit mask of the dynamic types in the element. The cached bytes are valid only for an
	// encoder that has already sent the definitions of these types.
	types uint64
	// The encoded size that was passed to runtime.FaultlabEncoded for this element. It is passed
	// again when the element is reused, so that the cache does not change the schedule.
	work int
}

// faultlabRegion is memory that an element points to, and that the program may change.
type faultlabRegion struct {
	address, copy unsafe.Pointer
	size          uintptr
}

// The caches, with the most recently used one first.
var faultlabCaches []*faultlabCache

// faultlabWrote adds the size of an encoded message to the scheduler's estimate of CPU time. Gob
// also calls it for the content of each interface, which is a message of its own.
func (enc *Encoder) faultlabWrote(bytes int) {
	enc.faultlabWork += bytes
	runtime.FaultlabEncoded(bytes)
}

// faultlabEncodeCached encodes the elements of a long slice. It returns false, and writes nothing,
// if the slice has no cache.
func (enc *Encoder) faultlabEncodeCached(state *encoderState, slice reflect.Value, op encOp, indirections int) bool {
	if !faultlabIsCaching || slice.Kind() != reflect.Slice || slice.Len() < faultlabMinLength {
		return false
	}
	cache := faultlabCacheFor(slice)
	if cache == nil {
		return false
	}
	cache.isInUse = true
	defer func() { cache.isInUse = false }()

	size := slice.Type().Elem().Size()
	present, previous := slice.UnsafePointer(), cache.values.UnsafePointer()
	// A bit mask of the types whose definitions this encoder has already sent.
	var defined uint64
	reusedWork := 0
	// The range of cache.bytes that is still to be written. Adjacent elements are copied together.
	var from, to int
	for i := range cache.elements[:slice.Len()] {
		element, offset := &cache.elements[i], uintptr(i)*size
		if element.start < element.end && element.types&^defined == 0 &&
			faultlabEqual(unsafe.Add(present, offset), unsafe.Add(previous, offset), size) &&
			cache.hasSameRegions(element) {
			if element.start != to {
				state.b.Write(cache.bytes[from:to])
				from = element.start
			}
			to = element.end
			reusedWork += element.work
			continue
		}
		state.b.Write(cache.bytes[from:to])
		from = to
		start, work, definitions := state.b.Len(), enc.faultlabWork, len(enc.sent)
		value := encIndirect(slice.Index(i), indirections)
		if indirections > 0 && !valid(value) {
			errorf("encodeArray: nil element")
		}
		op(nil, state, value)
		// Do not cache an element during which gob sent a type definition, because the definition
		// is then part of the element's bytes.
		if len(enc.sent) == definitions {
			defined |= cache.store(slice, i, state.b.Bytes()[start:], enc.faultlabWork-work)
		}
	}
	state.b.Write(cache.bytes[from:to])
	enc.faultlabWrote(reusedWork)
	return true
}

func (cache *faultlabCache) hasSameRegions(element *faultlabElement) bool {
	for _, region := range cache.regions[element.firstRegion:element.endRegion] {
		if !faultlabEqual(region.address, region.copy, region.size) {
			return false
		}
	}
	return true
}

// store caches the encoding of element i of the slice, and returns the bit mask of the dynamic
// types in that element. It returns 0, and caches nothing, if the element cannot be cached.
func (cache *faultlabCache) store(slice reflect.Value, i int, encoding []byte, work int) uint64 {
	element := faultlabElement{start: len(cache.bytes), firstRegion: len(cache.regions), work: work}
	if !cache.inspect(slice.Index(i), &element) {
		cache.regions = cache.regions[:element.firstRegion]
		return 0
	}
	cache.bytes = append(cache.bytes, encoding...)
	element.end, element.endRegion = len(cache.bytes), len(cache.regions)
	cache.elements[i] = element
	cache.values.Index(i).Set(slice.Index(i))
	return element.types
}

// inspect records the mutable memory regions and the dynamic types that the encoding of a value
// depends on. Strings and the contents of interfaces are immutable, so they need no region. It
// returns false if the value cannot be cached: a map has no fixed order, and most types that encode
// themselves may read anything.
func (cache *faultlabCache) inspect(value reflect.Value, element *faultlabElement) bool {
	t := value.Type()
	if userType(t).externalEnc != 0 {
		return faultlabIsPlainValue(t)
	}
	switch t.Kind() {
	case reflect.Map:
		return value.IsNil()
	case reflect.Interface:
		return value.IsNil() || cache.addType(value.Elem().Type(), element) && cache.inspect(value.Elem(), element)
	case reflect.Pointer:
		if value.IsNil() {
			return true
		}
		clone := reflect.New(t.Elem())
		clone.Elem().Set(value.Elem())
		cache.addRegion(value, clone, t.Elem().Size())
		return cache.inspect(value.Elem(), element)
	case reflect.Struct:
		for i := 0; i < value.NumField(); i++ {
			if t.Field(i).IsExported() && !cache.inspect(value.Field(i), element) {
				return false
			}
		}
	case reflect.Slice, reflect.Array:
		if t.Kind() == reflect.Slice && value.Len() > 0 {
			clone := reflect.MakeSlice(t, value.Len(), value.Len())
			reflect.Copy(clone, value)
			cache.addRegion(value, clone, uintptr(value.Len())*t.Elem().Size())
		}
		if t.Elem() == reflect.TypeOf(byte(0)) {
			return true
		}
		for i := 0; i < value.Len(); i++ {
			if !cache.inspect(value.Index(i), element) {
				return false
			}
		}
	}
	return true
}

// faultlabIsPlainValue reports whether a type that encodes itself is a byte array, such as a UUID,
// or a time.Time. Solutions use both to identify requests, and their encoding depends only on the
// value itself.
func faultlabIsPlainValue(t reflect.Type) bool {
	isByteArray := t.Kind() == reflect.Array && t.Elem().Kind() == reflect.Uint8
	return isByteArray || t.PkgPath() == "time" && t.Name() == "Time"
}

func (cache *faultlabCache) addRegion(value, clone reflect.Value, size uintptr) {
	cache.regions = append(cache.regions, faultlabRegion{value.UnsafePointer(), clone.UnsafePointer(), size})
}

// addType records that an element contains a value of type t, by setting the type's bit in
// element.types. It returns false if the cache has seen too many types for that 64-bit mask.
func (cache *faultlabCache) addType(t reflect.Type, element *faultlabElement) bool {
	bit := slices.Index(cache.types, t)
	if bit < 0 {
		bit, cache.types = len(cache.types), append(cache.types, t)
	}
	element.types |= 1 << bit
	return bit < 64
}

// faultlabCacheFor returns the cache of a slice, with room for all of its elements. It searches by
// content, because appending to a slice may move it. The result is nil when a slice is first seen,
// because many slices, such as the entries of an RPC, are encoded only once.
func faultlabCacheFor(slice reflect.Value) *faultlabCache {
	size := slice.Type().Elem().Size()
	key := (faultlabMinLength - 1) * size
	index := slices.IndexFunc(faultlabCaches, func(cache *faultlabCache) bool {
		return !cache.isInUse && len(cache.bytes) < faultlabMaxCacheBytes && cache.values.Type() == slice.Type() &&
			faultlabEqual(unsafe.Add(cache.values.UnsafePointer(), key), unsafe.Add(slice.UnsafePointer(), key), size)
	})
	if index < 0 {
		others := faultlabCaches[:min(len(faultlabCaches), faultlabMaxCaches-1)]
		cache := &faultlabCache{values: faultlabResized(slice, faultlabMinLength)}
		faultlabCaches = slices.Insert(others, 0, cache)
		return nil
	}
	cache := faultlabCaches[index]
	copy(faultlabCaches[1:], faultlabCaches[:index])
	faultlabCaches[0] = cache
	if missing := slice.Len() - len(cache.elements); missing > 0 {
		cache.elements = append(cache.elements, make([]faultlabElement, missing+slice.Len()/2)...)
		cache.values = faultlabResized(cache.values, len(cache.elements))
	}
	return cache
}

func faultlabResized(slice reflect.Value, length int) reflect.Value {
	resized := reflect.MakeSlice(slice.Type(), length, length)
	reflect.Copy(resized, slice)
	return resized
}

func faultlabEqual(a, b unsafe.Pointer, size uintptr) bool {
	return unsafe.String((*byte)(a), size) == unsafe.String((*byte)(b), size)
}
