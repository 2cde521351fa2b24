import { readFileSync } from 'node:fs';
import path from 'node:path';
import { UserCodeError } from '../harness/user-code/user-code-error.ts';
import type { Toolchain } from './node-toolchain.ts';

/** An edit of a file of Go's own library; the overlay of the build puts it in place. */
interface Patch {
  readonly file: string;
  /** What occurs once, and what stands there instead. */
  readonly edits: readonly (readonly [find: string, replace: string])[];
  readonly appended?: string;
}

const PATCHES: readonly Patch[] = [
  {
    file: 'syscall/js/func.go',
    edits: [
      // An entry without values of JavaScript takes a tenth of the time.
      [
        'func handleEvent() bool {\n',
        'func handleEvent() bool {\n\tif Event != nil && Event() {\n\t\treturn true\n\t}\n',
      ],
    ],
    appended: `
// Event is asked first whenever the host enters.
var Event func() bool

// Seed makes everything random of the runtime begin anew.
func Seed(a, b uint32)

// Heap is how many bytes are in use, at most, and how many were after the last collection.
func Heap() (used, marked uint64)
`,
  },
  {
    file: 'syscall/fs_js.go',
    edits: [
      // Through a callback other goroutines would run in the middle of each print.
      [
        'func Write(fd int, b []byte) (int, error) {\n',
        `func Write(fd int, b []byte) (int, error) {
	if fd == 1 || fd == 2 || fd == 1000 {
		buf := uint8Array.New(len(b))
		js.CopyBytesToJS(buf, b)
		jsFS.Call("writeSync", fd, buf)
		return len(b), nil
	}
`,
      ],
    ],
  },
  {
    // Who ends the program says where, as a panic does.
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
    // Goroutines take turns in one order, however many there have been: a print, a trace and a
    // collection of garbage have turns of their own.
    file: 'runtime/proc.go',
    edits: [['pp.schedtick%61 == 0', 'false']],
  },
  {
    // Most goroutines of a lab encode something, and would move to a larger stack for it.
    file: 'runtime/stack.go',
    edits: [['StackSize uint32 = fixedStack', 'StackSize uint32 = 4 * fixedStack']],
  },
  {
    // It gives memory back from time to time, and its timers would be events of the world.
    file: 'runtime/mgcscavenge.go',
    edits: [
      ['func (s *scavengerState) wake() {\n', 'func (s *scavengerState) wake() {\n\treturn\n'],
    ],
  },
  {
    // In the course all servers draw from one source. Here each has its own, and two that seed it
    // alike would stand for election at the same moments for ever.
    file: 'math/rand/rand.go',
    edits: [['func Seed(seed int64) {\n', 'func Seed(seed int64) {\n\treturn\n']],
  },
  {
    // In the course it is all the same whether a type is registered with gob or with labgob.
    file: 'encoding/gob/type.go',
    edits: [
      [
        'func RegisterName(name string, value any) {\n',
        'func RegisterName(name string, value any) {\n\tOnRegister(name, value)\n',
      ],
    ],
    appended: `
// OnRegister is told of each type that is registered.
var OnRegister = func(name string, value any) {}
`,
  },
  {
    // Each channel counts in how many of them it was: the order of a select follows from that.
    file: 'runtime/chan.go',
    edits: [['\telemsize uint16\n', '\telemsize uint16\n\tselects  uint16\n']],
  },
  {
    file: 'runtime/select.go',
    edits: [['cheaprandn(uint32(norder + 1))', 'faultlabPlace(cas.c, norder+1)']],
  },
  {
    // What the runtime draws for itself, as the seed of a map, follows from the life and the time:
    // code that is added to a solution must not shift what the solution draws.
    file: 'runtime/rand.go',
    edits: [
      [
        'func rand() uint64 {\n',
        `func rand() uint64 {
	return faultlabMix(0)
}

// What a program draws.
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
var faultlabLife uint64 = 1

//go:nosplit
func faultlabMix(x uint64) uint64 {
	x = (x ^ faultlabLife ^ uint64(nanotime())) * 0x9e3779b97f4a7c15
	x = (x ^ x>>32) * 0xd6e8feb86659fd93
	return x ^ x>>32
}

// Where among so many a case of a select is tried.
func faultlabPlace(c *hchan, n int) int {
	c.selects++
	if n == 1 {
		return 0
	}
	return int(faultlabMix(uint64(c.selects)<<48) >> 33 % uint64(n))
}

//go:linkname faultlabHeap syscall/js.Heap
func faultlabHeap() (used, marked uint64) {
	return gcController.heapLive.Load(), gcController.heapMarked
}

//go:linkname faultlabSeed syscall/js.Seed
func faultlabSeed(a, b uint32) {
	faultlabLife = uint64(a)<<32 | uint64(b)
	getg().m.chacha8.Init64([4]uint64{uint64(a), uint64(b), 1, 2})
}
`,
  },
  ...[
    'math/rand/rand.go',
    'math/rand/v2/rand.go',
    'hash/maphash/maphash_runtime.go',
    'os/tempfile.go',
  ].map((file): Patch => ({
    file,
    edits: [['runtime_rand runtime.rand\n', 'runtime_rand runtime.faultlabDraw\n']],
  })),
];

/**
 * The patched files, by their path in the toolchain.
 * @throws UserCodeError if this Go is none that the patches are for
 */
export function patchedLibrary({ root, version }: Toolchain): Map<string, string> {
  const patched = PATCHES.map(({ file, edits, appended = '' }): [string, string] => {
    const place = path.join(root, 'src', file);
    let text = readFileSync(place, 'utf8').replaceAll('\r\n', '\n');
    for (const [find, replace] of edits) {
      const parts = text.split(find);
      if (parts.length !== 2) {
        throw new UserCodeError(`${version} is not supported: its ${file} has another form`);
      }
      text = parts.join(replace);
    }
    return [place, text + appended];
  });
  return new Map(patched);
}
