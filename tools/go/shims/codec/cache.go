package codec

import (
	"reflect"
	"unsafe"

	"6.5840/faultlab/compare"
)

// appendCached is like Append, but reuses the previous encoding of a slice's unchanged prefix.
// Solutions persist their whole log on every change, and most changes only append an entry.
func appendCached(b []byte, value interface{}) ([]byte, error) {
	isCaching = true
	defer func() { isCaching, filling = false, nil }()
	return Append(b, value)
}

var (
	// isCaching is true while appendCached runs, except inside the elements of a cached slice.
	isCaching bool
	// filling is the cache whose new element is being encoded, or nil. A coder resets it if the
	// cache cannot detect the changes of its value, as for a map. That element is then volatile.
	filling *sliceCache
)

// sliceCache holds the most recently encoded slice of one type, and its encoding.
type sliceCache struct {
	t    reflect.Type
	elem *coder
	size uintptr
	// elements is a copy of the slice. It also keeps the memory that they point to from being reused.
	elements reflect.Value
	bytes    []byte
	// ends holds the offset in bytes at which each cached element ends.
	ends []int
	// volatile lists the elements that are encoded again each time. They take no room in bytes.
	volatile []int
	// regions lists the mutable memory that the other elements point to, in their order.
	regions []region
	// isBusy is true during write. An element's own encoding may encode a slice of the same type.
	isBusy bool
}

// region is memory outside of a slice, on which the encoding of one element depends.
type region struct {
	element int
	// current is the memory itself. before is a copy with the same type, so that the garbage
	// collector follows its pointers.
	current, before []byte
}

// noteRead records that the element being cached depends on a value behind a pointer.
func noteRead(t reflect.Type, p unsafe.Pointer) {
	if filling == nil {
		return
	}
	before := reflect.New(t)
	before.Elem().Set(reflect.NewAt(t, p).Elem())
	filling.addRegion(p, unsafe.Pointer(before.Pointer()), t.Size())
}

// noteSliceRead is like noteRead for the elements of the slice at the address v.
func noteSliceRead(t reflect.Type, v unsafe.Pointer) {
	if filling == nil {
		return
	}
	slice := reflect.NewAt(t, v).Elem()
	before := reflect.MakeSlice(t, slice.Len(), slice.Len())
	reflect.Copy(before, slice)
	size := uintptr(slice.Len()) * t.Elem().Size()
	filling.addRegion(*(*unsafe.Pointer)(v), unsafe.Pointer(before.Pointer()), size)
}

func (c *sliceCache) addRegion(current, before unsafe.Pointer, size uintptr) {
	if size > 0 {
		c.regions = append(c.regions, region{len(c.ends), memory(current, size), memory(before, size)})
	}
}

func (c *sliceCache) write(b []byte, v unsafe.Pointer) []byte {
	isCaching, c.isBusy = false, true // Nested slices are not cached.
	defer func() { c.isBusy = false }()
	n, first := (*reflect.SliceHeader)(v).Len, *(*unsafe.Pointer)(v)
	same := c.unchangedPrefix(first, n)
	c.truncate(same)
	// Copy the elements first, so that the cache stays consistent if one of them cannot be encoded.
	c.copyElements(reflect.NewAt(c.t, v).Elem(), same)
	from := 0
	for _, i := range c.volatile {
		b = append(b, c.bytes[from:c.ends[i]]...)
		b = c.elem.write(b, offset(first, uintptr(i)*c.size))
		from = c.ends[i]
	}
	b = append(b, c.bytes[from:]...)
	for i := same; i < n; i++ {
		b = c.add(b, offset(first, uintptr(i)*c.size))
	}
	isCaching = true
	return b
}

// add encodes the next element, and appends it to b and to the cache.
func (c *sliceCache) add(b []byte, element unsafe.Pointer) []byte {
	start, regions := len(b), len(c.regions)
	filling = c
	b = c.elem.write(b, element)
	isVolatile := filling != c
	filling = nil
	if isVolatile {
		c.volatile, c.regions = append(c.volatile, len(c.ends)), c.regions[:regions]
	} else {
		c.bytes = append(c.bytes, b[start:]...)
	}
	c.ends = append(c.ends, len(c.bytes))
	return b
}

// truncate keeps only the first n elements in the cache.
func (c *sliceCache) truncate(n int) {
	end := 0
	if n > 0 {
		end = c.ends[n-1]
	}
	c.ends, c.bytes = c.ends[:n], c.bytes[:end]
	for len(c.volatile) > 0 && c.volatile[len(c.volatile)-1] >= n {
		c.volatile = c.volatile[:len(c.volatile)-1]
	}
	for len(c.regions) > 0 && c.regions[len(c.regions)-1].element >= n {
		c.regions = c.regions[:len(c.regions)-1]
	}
}

// unchangedPrefix compares the n slice elements that start at the address first with the cached
// elements, and returns how many leading elements are equal, including their regions.
func (c *sliceCache) unchangedPrefix(first unsafe.Pointer, n int) int {
	if n > len(c.ends) {
		n = len(c.ends)
	}
	if size := uintptr(n) * c.size; size > 0 {
		before := unsafe.Pointer(c.elements.Pointer())
		n = compare.CommonPrefix(memory(first, size), memory(before, size)) / int(c.size)
	}
	for i := 0; i < len(c.regions) && c.regions[i].element < n; i++ {
		if r := &c.regions[i]; !compare.Equal(r.current, r.before) {
			return r.element
		}
	}
	return n
}

func memory(p unsafe.Pointer, size uintptr) []byte { return (*[1 << 30]byte)(p)[:size:size] }

func (c *sliceCache) copyElements(slice reflect.Value, from int) {
	n := slice.Len()
	if !c.elements.IsValid() || c.elements.Len() < n {
		c.elements = reflect.MakeSlice(c.t, 2*n, 2*n)
		from = 0
	}
	if from < n {
		reflect.Copy(c.elements.Slice(from, n), slice.Slice(from, n))
	}
}

// isSelfContained reports whether a value of type t refers to no memory that can change.
func isSelfContained(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Array:
		return isSelfContained(t.Elem())
	case reflect.Struct:
		for i := 0; i < t.NumField(); i++ {
			if t != timeType && !isSelfContained(t.Field(i).Type) {
				return false
			}
		}
		return true
	}
	return isScalar(t.Kind())
}
