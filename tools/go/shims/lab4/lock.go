// The build includes this file only if it can call the student's lock of lab 2.

package main

import (
	"6.5840/faultlab/clerks"
	"6.5840/kvsrv1/lock"
)

func init() { clerks.Lock(lock.MakeLock) }
