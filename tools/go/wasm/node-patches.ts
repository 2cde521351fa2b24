/**
 * Patches Go's runtime and standard library so that programs run deterministically inside the
 * simulator. The build applies the patched files as an overlay; the installation is not modified.
 */
import { LOG_FD } from './no-file-system.ts';
import { applyPatches, type Patch } from '../build/node-library-patch.ts';
import type { Toolchain } from '../build/node-toolchain.ts';

/** Patches that connect a program to the simulator. */
const HOST_PATCHES: readonly Patch[] = [
  {
    // Add a hook through which the simulator calls into the program without creating JavaScript
    // values. That is ten times faster than a normal event.
    file: 'syscall/js/func.go',
    edits: [
      [
        'func handleEvent() bool {\n',
        `$&	if Event != nil {
		if isFrame, isTimer := Event(); isFrame || isTimer {
			return isFrame
		}
	}
`,
      ],
    ],
    appended: `
// Event is called first whenever the host enters. An entry that is neither a frame nor a timer is
// a callback from JavaScript.
var Event func() (isFrame, isTimer bool)

// UseClock makes the runtime read its monotonic clock from a variable, in ns.
func UseClock(clock *float64)

// Seed resets all random number generators of the runtime.
func Seed(a, b uint32)

// Heap returns an upper bound of the bytes in use, and the bytes in use after the last collection.
func Heap() (used, marked uint64)
`,
  },
  {
    // The scheduler reads the clock several times per entry, which would each time call JavaScript.
    file: 'runtime/time_nofake.go',
    edits: [
      [
        '\treturn nanotime1()\n',
        '\tif faultlabClock != nil {\n\t\treturn int64(*faultlabClock)\n\t}\n$&',
      ],
    ],
    appended: `
var faultlabClock *float64

//go:linkname faultlabUseClock syscall/js.UseClock
func faultlabUseClock(clock *float64) { faultlabClock = clock }
`,
  },
  {
    // Make prints synchronous. A normal write waits for a callback, so other goroutines would run
    // during each print.
    file: 'syscall/fs_js.go',
    edits: [
      [
        'func Write(fd int, b []byte) (int, error) {\n',
        `func Write(fd int, b []byte) (int, error) {
	if fd == 1 || fd == 2 || fd == ${LOG_FD} {
		buf := uint8Array.New(len(b))
		js.CopyBytesToJS(buf, b)
		jsFS.Call("writeSync", fd, buf)
		return len(b), nil
	}
`,
      ],
      // Accept O_SYNC, which Go rejects in WebAssembly. Every simulated write is durable anyway.
      ['openmode&O_SYNC != 0', 'false'],
    ],
  },
  {
    // Use Linux's texts for system errors, because some solutions compare them with a string.
    file: 'syscall/syscall_js.go',
    edits: [
      [
        'func (e Errno) Error() string {\n',
        `$&	if e == EBADF {
		return "bad file descriptor"
	}
	if int(e) < len(errorstr) && errorstr[e] != "" {
		return string(rune(errorstr[e][0]|0x20)) + errorstr[e][1:]
	}
`,
      ],
      // Define SIGUSR1, which Go lacks for WebAssembly. Some modules, such as go-metrics, do not
      // compile without it.
      ['\tSIGTERM\n', '$&\tSIGUSR1\n'],
    ],
  },
  {
    // os.Exit prints the stack of its caller, as a panic does. panic.ts parses it.
    file: 'os/proc.go',
    edits: [
      [
        '\tsyscall.Exit(code)\n',
        `	stack := make([]byte, 1<<13)
	println("exit code", code)
	syscall.Write(2, append(stack[:runtime.Stack(stack, false)], 10))
	syscall.Exit(code)
`,
      ],
    ],
  },
  {
    // Expose gob's registry of types, because Faultlab's replacement for gob (shims/codec) must
    // also know the types that gob itself and third-party packages register.
    file: 'encoding/gob/type.go',
    edits: [],
    appended: `
// FaultlabEachType calls visit for each registered type.
func FaultlabEachType(visit func(name string, t reflect.Type)) {
	nameToConcreteType.Range(func(name, t any) bool {
		visit(name.(string), t.(reflect.Type))
		return true
	})
}
`,
  },
  {
    // There is no name server. With this patch a debugging listener such as pprof can open a port
    // on localhost, although it never receives a connection.
    file: 'net/lookup.go',
    edits: [
      [
        'lookupIPAddr(ctx context.Context, network, host string) ([]IPAddr, error) {\n',
        `lookupIPAddr(ctx context.Context, network, host string) ([]IPAddr, error) {
	if host == "localhost" {
		return []IPAddr{{IP: IPv4(127, 0, 0, 1)}}, nil
	}
`,
      ],
    ],
  },
  {
    // In lab 1 the simulator must know which process listens on which address.
    file: 'net/dial.go',
    edits: [
      [
        'func Listen(network, address string) (Listener, error) {\n',
        `// FaultlabBind is called before a listener is opened. It returns the address to listen on.
var FaultlabBind = func(network, address string) string { return address }

func Listen(network, address string) (Listener, error) {
	address = FaultlabBind(network, address)
`,
      ],
    ],
  },
  {
    // Start goroutines with a larger stack. Most goroutines of a lab encode a message, and would
    // otherwise have to grow their stack to do so.
    file: 'runtime/stack.go',
    edits: [['StackSize uint32 = fixedStack', 'StackSize uint32 = 4 * fixedStack']],
  },
];

/** Patches that make the order of goroutines independent of prints and garbage collections. */
const SCHEDULER_PATCHES: readonly Patch[] = [
  {
    // Go polls the global run queue on every 61st switch. Prints, traces and garbage collections
    // add switches, which would then change the order of the student's goroutines.
    file: 'runtime/proc.go',
    edits: [['pp.schedtick%61 == 0', 'false']],
  },
  {
    // Ask for the next timer just before the program goes idle. Go's own value may be that of a
    // stopped timer which it has since removed, and a collection would then correct it. Traced runs
    // collect at other times, so they would wake up at other times.
    file: 'runtime/proc.go',
    edits: [['beforeIdle(now, pollUntil)', 'beforeIdle(nanotime(), timeSleepUntil()%maxWhen)']],
  },
  {
    // Disable the scavenger, which returns memory to the system. Its timers would become simulator
    // events.
    file: 'runtime/mgcscavenge.go',
    edits: [
      ['func (s *scavengerState) wake() {\n', 'func (s *scavengerState) wake() {\n\treturn\n'],
    ],
  },
  {
    // Add a counter to each channel for the select statements that have used it. A select derives
    // the order of its cases from this counter instead of a shared random generator, so that a
    // select on other channels does not change that order.
    file: 'runtime/chan.go',
    edits: [['\telemsize uint16\n', '\telemsize uint16\n\tselects  uint16\n']],
  },
  {
    file: 'runtime/select.go',
    edits: [['cheaprandn(uint32(norder + 1))', 'faultlabSelectPosition(cas.c, norder+1)']],
  },
];

/** Patches that let goroutines switch in third-party modules. See shims/locks/dependencies.go. */
const LOCK_PATCHES: readonly Patch[] = [
  {
    file: 'sync/mutex.go',
    edits: [reportRelease('m *Mutex', 'Unlock')],
    appended: `
// FaultlabReleased is called after each release of a lock, unless it is nil.
var FaultlabReleased func()
`,
  },
  {
    file: 'sync/rwmutex.go',
    edits: [reportRelease('rw *RWMutex', 'Unlock'), reportRelease('rw *RWMutex', 'RUnlock')],
  },
];

/** Returns an edit that renames a method, and wraps it in one that also reports the release. */
function reportRelease(receiver: string, method: string): Patch['edits'][number] {
  return [
    `func (${receiver}) ${method}() {\n`,
    `$&	${receiver.split(' ')[0]}.faultlab${method}()
	if FaultlabReleased != nil {
		FaultlabReleased()
	}
}

func (${receiver}) faultlab${method}() {
`,
  ];
}

/**
 * Patches that split Go's random source in two. The runtime's own random values, such as the seed
 * of a map, are a hash of the process seed and the time. Only the values that the program asks for
 * come from a generator. Debugging code that creates a map therefore does not shift them.
 */
const RANDOM_PATCHES: readonly Patch[] = [
  {
    file: 'runtime/rand.go',
    edits: [
      [
        'func rand() uint64 {\n',
        `func rand() uint64 {
	return faultlabMix(faultlabMapSalt)
}

// faultlabDraw returns the next random value for the program.
//
//go:nosplit
//go:linkname faultlabDraw
func faultlabDraw() uint64 {
`,
      ],
      ['uint64(uint32(rand()))', 'uint64(uint32(faultlabDraw()))'],
      [
        'fastrand() uint32 {\n\treturn uint32(rand())',
        'fastrand() uint32 {\n\treturn uint32(faultlabDraw())',
      ],
      ['fastrand64() uint64 {\n\treturn rand()', 'fastrand64() uint64 {\n\treturn faultlabDraw()'],
    ],
    appended: `
var faultlabProcessSeed uint64 = 1

//go:nosplit
func faultlabMix(x uint64) uint64 {
	x = (x ^ faultlabProcessSeed ^ uint64(nanotime())) * 0x9e3779b97f4a7c15
	x = (x ^ x>>32) * 0xd6e8feb86659fd93
	return x ^ x>>32
}

// faultlabSelectPosition returns the position, below n, at which a select tries the case of c.
func faultlabSelectPosition(c *hchan, n int) int {
	c.selects++
	if n == 1 {
		return 0
	}
	return int(faultlabMix(uint64(c.selects)<<48) >> 33 % uint64(n))
}

var (
	// faultlabMapSalt is nonzero only while a loop over a map chooses its starting point.
	faultlabMapSalt uint64
	// faultlabMapLoops counts how often each loop over a map has started at the current time.
	faultlabMapLoops struct {
		time  int64
		used  int
		loops [64]struct{ pc, count uintptr }
	}
)

// faultlabNextMapSalt returns a different value each time the loop at pc starts, so that its order
// varies as in native Go. Each loop has its own count, so adding a loop does not affect the others.
func faultlabNextMapSalt(pc uintptr) uint64 {
	table := &faultlabMapLoops
	if now := nanotime(); now != table.time {
		table.time, table.used = now, 0
	}
	for i := 0; i < table.used; i++ {
		if loop := &table.loops[i]; loop.pc == pc {
			loop.count++
			return uint64(loop.count) << 40
		}
	}
	if table.used < len(table.loops) {
		table.loops[table.used].pc, table.loops[table.used].count = pc, 0
		table.used++
	}
	return 0
}

//go:linkname faultlabHeap syscall/js.Heap
func faultlabHeap() (used, marked uint64) {
	return gcController.heapLive.Load(), gcController.heapMarked
}

//go:linkname faultlabSeed syscall/js.Seed
func faultlabSeed(a, b uint32) {
	faultlabProcessSeed = uint64(a)<<32 | uint64(b)
	getg().m.chacha8.Init64([4]uint64{uint64(a), uint64(b), 1, 2})
}
`,
  },
  {
    file: 'runtime/map.go',
    edits: [
      [
        'it.Init(t, m)',
        'faultlabMapSalt = faultlabNextMapSalt(sys.GetCallerPC()); $&; faultlabMapSalt = 0',
      ],
    ],
  },
  drawFromGenerator('hash/maphash/maphash.go'),
  drawFromGenerator('math/rand/rand.go'),
  drawFromGenerator('math/rand/v2/rand.go'),
  drawFromGenerator('os/tempfile.go'),
  {
    // rand.Seed does nothing. In the course's tests all servers share one generator. Here each has
    // its own, and servers that used the same seed would draw the same election timeouts forever.
    file: 'math/rand/rand.go',
    edits: [['func Seed(seed int64) {\n', 'func Seed(seed int64) {\n\treturn\n']],
  },
];

function drawFromGenerator(file: string): Patch {
  return {
    file,
    edits: [['runtime_rand runtime.rand\n', 'runtime_rand runtime.faultlabDraw\n']],
  };
}

/**
 * Makes Go grow its WebAssembly memory by half, up to 8 MB at a time, instead of by just the amount
 * needed. Growing rarely is faster, because V8 counts the whole memory as newly allocated each
 * time, and soon starts a full garbage collection.
 */
const GROWTH_PATCH: Patch = {
  file: 'runtime/mem_wasm.go',
  edits: [
    [
      'size := growMemory(int32(grow))',
      'grow = max(grow, min(blocMax/2, 8<<20)/physPageSize)\n\t\t$&',
    ],
    ['blocMax = bl + n', 'blocMax += grow * physPageSize'],
  ],
};

/**
 * Returns the contents of the patched files, by their absolute path in the toolchain.
 * @throws UnsupportedGoError if a patch does not fit this Go release
 */
export function patchedLibrary(toolchain: Toolchain): Map<string, string> {
  return applyPatches(toolchain, [
    ...HOST_PATCHES,
    ...SCHEDULER_PATCHES,
    ...LOCK_PATCHES,
    GROWTH_PATCH,
    ...RANDOM_PATCHES,
  ]);
}
