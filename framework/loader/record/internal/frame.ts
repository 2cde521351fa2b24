/**
 * The methods that instrumented JavaScript calls; see instrument.ts. Each call of a user's function
 * has one frame.
 *
 * A frame has a stack of operands. Reading a variable or a field pushes one. A step pops the
 * operands above its `mark`, which is the stack's height before its expression was evaluated, and
 * records them as its reads. A method that wraps an expression returns that expression's value.
 */
import { Condition, Mutex } from '../../../../sim/node/mutex.ts';
import { isPlainPromise, UNREADABLE } from '../../../common/introspection.ts';
import { captureValue } from '../../../common/value-text.ts';
import type { CodeSite, Write } from '../../../definitions/recording/recording.ts';
import { prepareChange } from './collection-change.ts';
import { accessOf, entryOf, findsEntry, visitedElement, type Access } from './collections.ts';
import { restoreMessage } from './error-messages.ts';
import { Call, COMPARE, targetOf } from './operands.ts';
import type { Binding, Named, Operand, PrivateReader, Slot, Target } from './operands.ts';
import { Scope, type Variable } from './scope.ts';
import type { StepRecorder } from './step-recorder.ts';
import { isObject, type LastWrite } from './writers.ts';

export class Frame {
  /** The object, key and target of the property access that is about to be evaluated. */
  object: unknown = undefined;
  key: unknown = undefined;
  target: Target | undefined = undefined;
  readonly scope: Scope;
  private readonly recorder: StepRecorder<Frame>;
  /** The ID of this call's `function` step. */
  private readonly id: number | undefined;
  private readonly operands: Operand[] = [];
  private readonly calls: Call<Frame>[] = [];
  /** The last step of some sites. Most calls need none. */
  private last: Map<number, LastWrite> | undefined = undefined;
  private returned: LastWrite | undefined = undefined;
  /** In a getter, the frame that reads the property. */
  private getterOf: Frame | undefined = undefined;
  /** The `return` step of the getter that this frame has just called. */
  private gotten: number | undefined = undefined;
  /** The last call that blocks on a lock or a condition variable, with its result. */
  private blocking: (Pick<CodeSite, 'awaits' | 'lock'> & { promise: unknown }) | undefined =
    undefined;

  constructor(recorder: StepRecorder<Frame>, id?: number, site?: number) {
    this.scope = new Scope(site);
    this.recorder = recorder;
    this.id = id;
  }

  /** Returns a frame for the top level of a bundle or a module. */
  top(): Frame {
    return new Frame(this.recorder);
  }

  /**
   * Returns the frame for a call of a function that this frame's code has defined.
   * @param origin the site of the call that has the function as an argument, or `get` for a getter
   * @param keys for each parameter, the field of the first argument from which a pattern takes it
   */
  enter(
    site: number,
    origin: number | 'get',
    ids: string[],
    names: string[],
    values: unknown[],
    keys?: unknown[],
  ): Frame {
    const { recorder } = this;
    const { event, isPaused } = recorder.log;
    const isCalled = origin !== 'get' && !isPaused && recorder.call?.event === event;
    const call = isCalled ? recorder.call : undefined;
    const parent =
      origin === 'get'
        ? recorder.accessor?.id
        : (call?.frame.stepOfCall(call) ?? this.last?.get(origin)?.step);
    const step = recorder.nextId(site);
    const frame = new Frame(recorder, step, site);
    if (call !== undefined) call.callee = frame;
    if (origin === 'get') frame.getterOf = recorder.accessor;
    const element = keys && call && visitedElement(call.receiver, call.method, call.entries++);
    for (let i = 0; i < ids.length; i++) {
      const value = values[i];
      this.caught(value);
      const from = isObject(element) && recorder.writers.writerOf(element, keys![i], value);
      frame.store(frame.scope, ids[i]!, {
        name: names[i]!,
        step: from || step,
        writer: step,
        value,
      });
    }
    if (recorder.log.isOpen) {
      const writes = values.map((value, i) => recorder.write({ name: names[i]! }, value));
      const texts = writes.map(({ value }) => value);
      recorder.add(site, step, parent, texts, [], writes);
    }
    return frame;
  }

  /** Returns the mark of an outermost expression, and discards what earlier ones have left. */
  start(): number {
    if (this.operands.length > 0) this.operands.length = 0;
    // These calls have thrown an exception.
    while (this.calls.length > 0) this.popCall();
    return 0;
  }

  mark(): number {
    return this.operands.length;
  }

  /** Names the variables of this call that inner functions use. */
  capture(ids: readonly string[]): void {
    this.scope.captured = ids;
    this.recorder.state?.useScope(this.scope, this.scope);
  }

  /** Wraps `this`, and a literal whose methods use `this`. */
  self(object: unknown): unknown {
    this.recorder.state?.useInstance(object);
    return object;
  }

  /** Sees an error before the code does. A parameter may be one too, as in a promise's `catch`. */
  caught(value: unknown): void {
    const { log, original } = this.recorder;
    if (isObject(value)) restoreMessage(value, log.event, original);
  }

  /** Declares a variable that has no initializer. */
  reset(owner: Scope, id: string, name: string): void {
    this.store(owner, id, { name, step: undefined, writer: undefined, value: undefined });
  }

  variable(owner: Scope, id: string, name: string, value: unknown): unknown {
    const last = owner.holderOf(id).variables.get(id);
    this.recorder.state?.useScope(owner, this.scope);
    return this.push(name, value, Object.is(last?.value, value) ? last?.step : undefined);
  }

  /**
   * Prepares a property access.
   * @param site records the operands if the access is about to throw, or -1 if it cannot throw
   */
  hold(site: number, object: unknown, key: unknown): Slot {
    if (object === undefined || object === null) this.fail(site);
    this.object = object;
    this.key = key;
    this.recorder.accessor = this;
    this.gotten = undefined;
    return { object, key };
  }

  member(name: string, isElement: boolean, mark: number, slot: Slot, value: unknown): unknown {
    // `Promise.allSettled` passes an error on in this field.
    if (slot.key === 'reason') this.caught(value);
    const container = this.takeOperand(mark, slot.object)?.from;
    const from =
      this.gotten ?? this.recorder.writers.sourceOf(slot.object, slot.key, value, container);
    this.gotten = undefined;
    return this.push(name, value, from, isElement ? slot : undefined);
  }

  /** Records the value of a `switch`, a loop or a pattern, which {@link Frame.bind} can unpack. */
  value(site: number, mark: number, value: unknown): unknown {
    this.remember(site, { step: this.step(site, mark, value), value });
    return value;
  }

  /** Sets the variables of a pattern or a loop. The result is for an empty pattern to unpack. */
  bind(site: number, ...bindings: Binding[]): 0 {
    const { step, value: whole } = this.last?.get(site) ?? {};
    for (const [owner, id, name, value, key] of bindings) {
      const source = this.recorder.writers.sourceOf(whole, key, value, step);
      this.store(owner, id, { name, step: source, writer: step, value });
    }
    return 0;
  }

  /** Records that a pattern has set a field. */
  unpack(site: number, object: unknown, key: string, readPrivate?: PrivateReader): void {
    const target = targetOf({ object, key }, readPrivate);
    this.recorder.noteWrite(target, target.old, this.last!.get(site)!.step!);
  }

  /** Records a write to a variable. `result` differs from the variable's value for `x++`. */
  assign(site: number, mark: number, result: unknown, [owner, id, name, value]: Binding): unknown {
    const { recorder } = this;
    const step = recorder.nextId(site);
    const operands = this.operands.splice(mark);
    if (recorder.log.isOpen) {
      const old = owner.call === this.scope ? undefined : owner.variables.get(id);
      const write = old
        ? recorder.change({ name }, old.value, value)
        : recorder.write({ name }, value);
      recorder.add(site, step, this.id, [write.value], operands, [write]);
    }
    this.store(owner, id, { name, step, writer: step, value });
    this.push(name, value, step);
    return result;
  }

  declare(site: number, owner: Scope, id: string, name: string, mark: number, v: unknown): unknown {
    return this.assign(site, mark, v, [owner, id, name, v]);
  }

  /** Records a property of an object literal. */
  property(site: number, name: string, mark: number, value: unknown): unknown {
    this.operands.push({ name, value, from: this.step(site, mark, value, name), isProperty: true });
    return value;
  }

  literal(mark: number, object: object): object {
    const properties = this.operands.slice(mark).filter(({ isProperty }) => isProperty);
    for (const operand of properties) operand.isProperty = false;
    this.recorder.writers.initialize(object, properties);
    for (const { name } of properties) this.recorder.state?.noteKey(object, name);
    return object;
  }

  /** Prepares an assignment to a property. */
  aim(slot: Slot, readPrivate?: PrivateReader): Target {
    const { state } = this.recorder;
    state?.noteKey(slot.object, slot.key);
    if (readPrivate === undefined) state?.compare(slot.object, undefined, [slot.key]);
    return (this.target = targetOf(slot, readPrivate));
  }

  /** Reads the old value again, because other code can change it while an assignment awaits. */
  reread(target: Target, value: unknown): unknown {
    target.old = target.read();
    return value;
  }

  /** @param isUpdate true if the operator reads the old value, as `+=` does */
  set(
    site: number,
    name: string,
    isElement: boolean,
    isUpdate: boolean,
    mark: number,
    target: Target,
    result: unknown,
  ): unknown {
    const { recorder } = this;
    const { object, key, old } = target;
    const entry = isElement ? target : undefined;
    const container = this.takeOperand(mark, object)?.from;
    if (isUpdate)
      this.push(name, old, recorder.writers.sourceOf(object, key, old, container), entry);
    // A typed array may store another number than the expression's value.
    const stored = target.read();
    const value = stored === UNREADABLE ? result : stored;
    const step = recorder.nextId(site);
    const operands = this.operands.splice(mark);
    if (recorder.log.isOpen) {
      const write = recorder.change({ name, entry }, old, value);
      const text = write.isReplaced === true ? `another ${write.value}` : write.value;
      recorder.add(site, step, this.id, [write.old!, text], operands, [writeTo(object, write)]);
    }
    recorder.noteWrite(target, value, step);
    this.push(name, value, step, entry);
    return result;
  }

  /** Records the initial value of a class's field. */
  field(site: number, object: unknown, key: string, mark: number, value: unknown): unknown {
    const step = this.step(site, mark, value, `this.${key}`, object);
    this.recorder.writers.write(this.self(object), key, value, step);
    this.recorder.state?.setField(object, key, value, step);
    return value;
  }

  test(site: number, text: string, mark: number, value: unknown): unknown {
    this.condition(site, text, mark, Boolean(value), typeof value === 'boolean' ? [] : [value]);
    return value;
  }

  compare(
    site: number,
    text: string,
    operator: string,
    mark: number,
    a: number,
    b: number,
  ): boolean {
    const result = COMPARE[operator]!(a, b);
    this.condition(site, text, mark, result, [a, b]);
    return result;
  }

  return(site: number, mark: number, value: unknown): unknown {
    this.returned = { step: this.step(site, mark, value), value };
    if (isObject(value)) this.recorder.noteResult(this.returned.step!, value);
    if (this.getterOf !== undefined) this.getterOf.gotten = this.returned.step;
    return value;
  }

  /** Records a step without a value. */
  pass(site: number, mark: number): number {
    const step = this.recorder.nextId(site);
    const operands = this.operands.splice(mark);
    if (this.recorder.log.isOpen) this.recorder.add(site, step, this.id, [], operands);
    this.recorder.state?.pass(this.scope, site);
    return step;
  }

  /** Records the start of a wait. If the promise is rejected, no code reports the wait's end. */
  wait(site: number, resume: number, mark: number, promise: unknown): unknown {
    if (this.blocking !== undefined && this.blocking.promise === promise) {
      const { awaits, lock } = this.blocking;
      for (const one of [site, resume]) this.recorder.waits.set(one, { awaits, lock });
    }
    this.remember(resume, { step: this.pass(site, mark), value: promise });
    if (isPlainPromise(promise)) {
      void Promise.prototype.then.call(promise, undefined, () => this.pass(resume, this.mark()));
    }
    return promise;
  }

  resume(site: number, text: string, value: unknown): unknown {
    const { step, value: promise } = this.last!.get(site)!;
    const callee = isObject(promise) ? this.recorder.promises.get(promise) : undefined;
    const mark = this.mark();
    this.push(text, value, Object.is(promise, value) ? step : callee?.returned?.step);
    return this.push(text, value, this.pass(site, mark));
  }

  /** `a.f(x)` becomes `end(text, begin(site, mark), receiver(site, a, "f").f(...args(x)))`. */
  begin(site: number, mark: number): Call<Frame> {
    const call = new Call<Frame>(this, site, mark);
    this.calls.push(call);
    return call;
  }

  receiver(site: number, object: unknown, method: string | undefined): unknown {
    if (object === undefined || object === null) this.fail(site);
    const call = this.calls.at(-1)!;
    call.receiver = object;
    call.method = method;
    call.access = accessOf(object, method);
    if (method === 'lock' && object instanceof Mutex) call.awaits = 'lock';
    if (method === 'wait' && object instanceof Condition) call.awaits = 'condition';
    return object;
  }

  /** @param isStep true if the call is a statement, or passes a function that may run later */
  args(isStep: boolean, ...args: unknown[]): unknown[] {
    const { recorder } = this;
    const call = this.calls.at(-1)!;
    call.args = args;
    call.event = recorder.log.event;
    call.outer = recorder.call;
    recorder.call = call;
    if (findsEntry(call.receiver, call.method, args[0])) call.access = 'lookup';
    if (call.access !== undefined && call.access !== 'lookup')
      this.prepareChange(call, call.access);
    if (isStep) this.remember(call.site, { step: this.stepOfCall(call), value: undefined });
    return args;
  }

  end(text: string, call: Call<Frame>, value: unknown): unknown {
    const { recorder } = this;
    while (this.calls.length > 0 && this.popCall() !== call);
    call.finish?.();
    const { mark, receiver, callee, args, awaits } = call;
    if (awaits !== undefined) {
      const lock = this.operands.findLast((one) => one.value === receiver && awaits === 'lock');
      this.blocking = { awaits, lock: lock && recorder.locationOf(lock).name, promise: value };
    }
    if (call.access === 'lookup' && args !== undefined) {
      const collection = this.takeOperand(mark, receiver);
      const name = collection === undefined ? '(…)' : recorder.locationOf(collection);
      const [key] = args;
      const found = entryOf(receiver, key);
      const source = recorder.writers.sourceOf(receiver, key, found, collection?.from);
      this.push(name, found, source, { object: receiver, key });
      return value;
    }
    if (callee === undefined) return this.push(text, value, undefined);
    // The arguments of the user's own function matter only if the function reads them.
    if (callee.returned && Object.is(callee.returned.value, value)) this.operands.splice(mark);
    else if (isPlainPromise(value) && !text.startsWith('new '))
      recorder.promises.set(value, callee);
    return this.push(text, value, callee.returned?.step ?? call.step);
  }

  private popCall(): Call<Frame> {
    const call = this.calls.pop()!;
    if (call.args !== undefined) this.recorder.call = call.outer;
    return call;
  }

  /** Returns the ID of a call's step, and records that step if the call has none yet. */
  stepOfCall(call: Call<Frame>, writes?: readonly Write[]): number {
    if (call.step !== undefined) return call.step;
    const { recorder } = this;
    const { site, mark, args = [] } = call;
    call.step = recorder.nextId(site);
    if (recorder.log.isOpen) {
      const operands = this.operands.slice(mark);
      recorder.add(site, call.step, this.id, recorder.texts(args), operands, writes);
    }
    return call.step;
  }

  /** Records a built-in call that changes a collection. Its writes are added when it returns. */
  private prepareChange(call: Call<Frame>, access: Access): void {
    const { recorder } = this;
    const args = call.args!;
    const object = access === 'assign' ? args[0] : call.receiver;
    const operand = this.operands.slice(call.mark).find(({ value }) => value === object);
    if (!isObject(object)) return;
    // A temporary collection, as in `[...list].sort()`, is not part of the node's state.
    const isResult = typeof operand?.name === 'string' && operand.name.endsWith(')');
    if ((operand === undefined || isResult) && !recorder.writers.isStored(object)) return;
    if (access === 'entry') this.takeOperand(call.mark, object);
    const writes: Write[] = [];
    const step = this.stepOfCall(call, writes);
    const name = recorder.locationOf(operand ?? { name: '(…)' });
    call.finish = prepareChange(recorder, { access, object, args, name, step, writes });
  }

  private store(owner: Scope, id: string, variable: Variable): void {
    const scope = owner.holderOf(id);
    scope.variables.set(id, variable);
    this.recorder.state?.useScope(scope, this.scope);
    this.recorder.state?.noteVariable(scope, variable);
  }

  private remember(site: number, last: LastWrite): void {
    (this.last ??= new Map()).set(site, last);
  }

  private condition(
    site: number,
    text: string,
    mark: number,
    isTrue: boolean,
    values: unknown[],
  ): void {
    const { recorder } = this;
    const step = recorder.nextId(site, isTrue);
    const operands = this.operands.splice(mark);
    if (recorder.log.isOpen) {
      recorder.add(site, step, this.id, [String(isTrue), ...recorder.texts(values)], operands);
    }
    this.push(text, isTrue, step);
  }

  /** @param name the name under which the step writes its value to `owner` or a literal, if any */
  private step(site: number, mark: number, value: unknown, name?: string, owner?: unknown): number {
    const { recorder } = this;
    const step = recorder.nextId(site);
    const operands = this.operands.splice(mark);
    if (recorder.log.isOpen) {
      const writes =
        name === undefined ? undefined : [writeTo(owner, recorder.write({ name }, value))];
      recorder.add(
        site,
        step,
        this.id,
        [writes?.[0]!.value ?? captureValue(value).text],
        operands,
        writes,
      );
    }
    return step;
  }

  private fail(site: number): void {
    if (site !== -1) this.pass(site, Math.max(0, this.operands.length - 2));
  }

  private push(
    name: Named['name'],
    value: unknown,
    from: number | undefined,
    entry?: Slot,
  ): unknown {
    this.operands.push({ name, value, from, entry });
    return value;
  }

  /** Removes and returns the operand that holds an object, because only a part of it is used. */
  private takeOperand(mark: number, object: unknown): Operand | undefined {
    const { operands } = this;
    for (let i = mark; i < operands.length; i++) {
      if (operands[i]!.value !== object) continue;
      return i === operands.length - 1 ? operands.pop() : operands.splice(i, 1)[0];
    }
    return undefined;
  }
}

function writeTo(object: unknown, write: Write): Write {
  return Error.isError(object) ? { ...write, isOnError: true } : write;
}
