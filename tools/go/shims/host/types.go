package host

import (
	"encoding/gob"
	"reflect"
	"syscall/js"
	"unsafe"

	"6.5840/faultlab/codec"
)

// The processes of a run share their gob registrations through the simulator. They all run the same
// binary, so the address of a type's metadata identifies the type in each of them.

func init() {
	codec.EachGobType = gob.FaultlabEachType
	codec.OnRegister = shareType
	codec.EachSharedType = eachSharedType
}

// typeWords is the memory layout of a reflect.Type. The second word points to the metadata.
type typeWords struct{ methods, metadata unsafe.Pointer }

func shareType(name string, t reflect.Type) {
	metadata := address((*typeWords)(unsafe.Pointer(&t)).metadata)
	js.Global().Call("shareType", name, metadata, codec.Descriptor(t))
}

func eachSharedType(visit func(name string, t reflect.Type)) {
	pairs := js.Global().Call("sharedTypes")
	for i := 0; i < pairs.Length(); i++ {
		name, metadata := pairs.Index(i).Index(0).String(), pairs.Index(i).Index(1).Int()
		t := reflect.TypeOf(0)
		(*typeWords)(unsafe.Pointer(&t)).metadata = unsafe.Pointer(uintptr(metadata))
		visit(name, t)
	}
}
