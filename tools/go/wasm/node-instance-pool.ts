/**
 * Creates the WebAssembly instances of a Go program, and reuses those of finished runs. A new
 * instance is expensive: its memory must be mapped page by page, and V8 responds to the growing
 * total with full garbage collections.
 */
import { splitData } from './wasm-data.ts';

/** The functions that a Go program imports, by name. Each receives Go's stack pointer. */
export type Imports = Record<string, (sp: number) => void>;

export interface WasmInstance {
  readonly exports: {
    readonly mem: { readonly buffer: ArrayBuffer };
    resume(): void;
  };
}

/** An instance whose memory is in its initial state. */
export interface Lease {
  readonly instance: WasmInstance;
  /**
   * Returns the instance to the pool. The caller must not use the instance afterwards. Undefined if
   * the pool will not reuse the instance; the caller should then drop it as early as possible.
   */
  readonly release: (() => void) | undefined;
}

/** The part of the WebAssembly API that is used here. Node's type declarations lack it. */
const { WebAssembly: wasm } = globalThis as unknown as {
  readonly WebAssembly: {
    readonly Module: new (code: Uint8Array) => object;
    readonly Instance: new (module: object, imports: object) => WasmInstance;
  };
};

/** The maximum number of instances per run that are kept for reuse. */
const MAX_INSTANCES = 64;

/** The maximum total memory of the idle instances of one program, in bytes. */
const MAX_IDLE_BYTES = 384 << 20;

/** An instance with more memory than this takes longer to clear than to replace. */
const MAX_INSTANCE_BYTES = 40 << 20;

/** An instance, and the functions to which its imports currently forward. */
interface Slot {
  readonly instance: WasmInstance;
  readonly targets: Imports[string][];
}

function sizeOf({ instance }: Slot): number {
  return instance.exports.mem.buffer.byteLength;
}

const ZEROS = Buffer.alloc(1 << 16);

/**
 * Sets all bytes to 0. It writes only to blocks that need it, because a program never touches much
 * of its memory, and a write would make the operating system allocate those pages.
 */
function clear(memory: Buffer): void {
  for (let start = 0; start < memory.length; start += ZEROS.length) {
    const end = Math.min(start + ZEROS.length, memory.length);
    if (memory.compare(ZEROS, 0, end - start, start, end) !== 0) memory.fill(0, start, end);
  }
}

export class InstancePool {
  private readonly module: object;
  private readonly image: Uint8Array;
  /** The instances that are available for reuse, sorted by memory size, smallest first. */
  private readonly idle: Slot[] = [];
  private idleBytes = 0;
  /** The number of instances that each simulation run has taken from the pool. */
  private readonly leases = new WeakMap<object, number>();

  constructor(binary: Uint8Array) {
    const { code, image } = splitData(binary);
    this.module = new wasm.Module(code);
    this.image = image;
  }

  /**
   * Returns an instance that has not run yet, or is indistinguishable from one. Go's entry point
   * initializes all state outside the memory.
   * @param imports must have the same names in the same order in every call
   * @param run identifies the run that uses the instance
   * @param isLarge true to get the largest idle instance instead of the smallest
   */
  take(imports: Imports, run: object, isLarge: boolean): Lease {
    const slot = this.reuse(isLarge) ?? this.create(Object.keys(imports));
    slot.targets.push(...Object.values(imports));
    new Uint8Array(slot.instance.exports.mem.buffer).set(this.image);
    const leases = this.leases.get(run) ?? 0;
    this.leases.set(run, leases + 1);
    const isWanted = leases < MAX_INSTANCES;
    return { instance: slot.instance, release: isWanted ? () => this.release(slot) : undefined };
  }

  private reuse(isLarge: boolean): Slot | undefined {
    const slot = isLarge ? this.idle.pop() : this.idle.shift();
    if (slot === undefined) return undefined;
    const { buffer } = slot.instance.exports.mem;
    this.idleBytes -= buffer.byteLength;
    clear(Buffer.from(buffer, this.image.length));
    return slot;
  }

  private create(names: readonly string[]): Slot {
    const targets: Slot['targets'] = [];
    const gojs = Object.fromEntries(
      names.map((name, i) => [name, (sp: number) => targets[i]!(sp)]),
    );
    return { instance: new wasm.Instance(this.module, { gojs }), targets };
  }

  private release(slot: Slot): void {
    slot.targets.length = 0;
    const bytes = sizeOf(slot);
    if (bytes > MAX_INSTANCE_BYTES || this.idleBytes + bytes > MAX_IDLE_BYTES) return;
    this.idle.splice(this.idle.findLastIndex((other) => sizeOf(other) <= bytes) + 1, 0, slot);
    this.idleBytes += bytes;
  }
}
