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
	defer func() { isCaching = false }()
	return Append(b, value)
}

var (
	// isCaching is true while appendCached runs, except inside the elements of a cached slice.
	isCaching bool
	// sawMutable is set when the encoder meets an interface whose content can change in place, such
	// as a pointer. The encoding of that slice element must not be cached.
	sawMutable bool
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
}

func (c *sliceCache) write(b []byte, v unsafe.Pointer) []byte {
	isCaching = false // Nested slices are not cached.
	n, first := (*reflect.SliceHeader)(v).Len, *(*unsafe.Pointer)(v)
	same := c.unchangedPrefix(first, n)
	c.ends = c.ends[:same]
	c.bytes = c.bytes[:c.end()]
	start := len(b)
	b = append(b, c.bytes...)
	sawMutable = false
	ends := c.ends
	for i := same; i < n; i++ {
		b = c.elem.write(b, offset(first, uintptr(i)*c.size))
		if !sawMutable {
			ends = append(ends, len(b)-start)
		}
	}
	c.ends = ends
	c.bytes = append(c.bytes, b[start+len(c.bytes):start+c.end()]...)
	c.copyElements(reflect.NewAt(c.t, v).Elem(), same)
	isCaching = true
	return b
}

func (c *sliceCache) end() int {
	if len(c.ends) == 0 {
		return 0
	}
	return c.ends[len(c.ends)-1]
}

// unchangedPrefix compares the n slice elements that start at the address first with the cached
// elements, and returns how many leading elements are equal.
func (c *sliceCache) unchangedPrefix(first unsafe.Pointer, n int) int {
	if n > len(c.ends) {
		n = len(c.ends)
	}
	if n == 0 {
		return 0
	}
	before := unsafe.Pointer(c.elements.Pointer())
	size := uintptr(n) * c.size
	if size == 0 {
		return n
	}
	return compare.CommonPrefix(memory(first, size), memory(before, size)) / int(c.size)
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
