// Lends one buffer to all encoders. Solutions make a new encoder whenever they persist their log,
// and each would otherwise allocate and clear a buffer as large as the log.

package gob

// The buffer that no encoder is using. It is nil while it is lent.
var faultlabSpareBuffer []byte

// faultlabBorrowBuffer is called before a value is encoded. An encoder may block in a custom
// GobEncode or in its writer. Another encoder then finds no spare buffer, and allocates one.
func (enc *Encoder) faultlabBorrowBuffer() {
	if faultlabIsCaching {
		enc.byteBuf.data, faultlabSpareBuffer = faultlabSpareBuffer, nil
	}
}

// faultlabReturnBuffer is called once the value has been written. The larger buffer is reused, but
// only in a process that encodes a log, because the memory tests of lab 2 measure the heap.
func (enc *Encoder) faultlabReturnBuffer() {
	if !faultlabIsCaching {
		return
	}
	if len(faultlabCaches) > 0 && cap(enc.byteBuf.data) > cap(faultlabSpareBuffer) {
		faultlabSpareBuffer = enc.byteBuf.data[:0]
	}
	enc.byteBuf.data = nil
}
