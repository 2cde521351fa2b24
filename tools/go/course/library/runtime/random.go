// Seeded randomness. Each use has its own stream, so that draws for one use do not shift another.

package runtime

import _ "unsafe" // for go:linkname

// faultlabStream is a SplitMix64 generator.
type faultlabStream struct{ state uint64 }

var (
	faultlabSchedule  faultlabStream // the run queue, select statements and the clock
	faultlabMath      faultlabStream // math/rand and math/rand/v2
	faultlabCrypto    faultlabStream // crypto/rand
	faultlabFileNames faultlabStream // os.CreateTemp
	faultlabMapKey    uint64
)

func faultlabSeedStreams(seed string) {
	var root faultlabStream
	for _, character := range seed {
		root.state = root.next() ^ uint64(character)
	}
	faultlabSchedule.state = root.next()
	faultlabMath.state = root.next()
	faultlabCrypto.state = root.next()
	faultlabFileNames.state = root.next()
	faultlabMapKey = root.next()
}

//go:nosplit
func (s *faultlabStream) next() uint64 {
	s.state += 0x9e3779b97f4a7c15
	x := s.state
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// below draws an integer from 0 to n-1.
func (s *faultlabStream) below(n uint64) uint64 {
	return s.next() % n
}

// faultlabMapRand replaces the runtime's own generator, which seeds maps and chooses where their
// iteration starts. The result depends only on the seed and the time, and not on earlier calls,
// because a print statement may create maps or iterate over them.
//
//go:nosplit
func faultlabMapRand() uint64 {
	s := faultlabStream{faultlabMapKey ^ uint64(faketime)}
	return s.next()
}

//go:linkname faultlabMathRand
func faultlabMathRand() uint64 {
	return faultlabMath.next()
}

//go:linkname faultlabFileNameRand
func faultlabFileNameRand() uint64 {
	return faultlabFileNames.next()
}

// FaultlabRead fills the buffer for crypto/rand, and advances the clock as the real system call
// would. This matters because many solutions use the current time as an ID. The tester reads random
// bytes whenever it creates a server or a clerk, so no two of them are created at the same time.
func FaultlabRead(buffer []byte) {
	faketime += 2_000
	for i := range buffer {
		buffer[i] = byte(faultlabCrypto.next())
	}
}
