/**
 * Thrown by the env calls of a crashed incarnation, to unwind the code that was running when it
 * crashed. It is a singleton, because a crash is not an error and needs no stack trace. Node code
 * must not catch it. If it does, the next env call throws it again. In a loop that keeps catching
 * it, `sleep`, `call` and `compute` eventually return a promise that never settles.
 */
export class CrashSignal {
  static readonly instance: CrashSignal = new CrashSignal();
  readonly message = 'this incarnation has crashed';
}
