/** Where a metric comes from: the simulator, or a node program by `env.count` and `env.measure`. */
export type MeterSource = 'world' | 'program';

/** A hardware component with a work queue. Each incarnation of a node has its own devices. */
export interface Device {
  /** The node's name. For a disk, the disk's name, which differs only if the disk is shared. */
  readonly node: string;
  readonly part: 'cpu' | 'disk' | 'nic in' | 'nic out';
  /** Number of jobs that the device can process in parallel. */
  readonly servers: number;
}

/**
 * Receives measurements that trace records do not contain. The kernel has no meter while metrics
 * are off, so the behaviour of a run must not depend on it.
 */
export interface Meter {
  /**
   * Increments a counter by `by`.
   * @param node the node that it applies to, or an empty string
   * @param type a message type, method, file or device, or an empty string
   */
  count(source: MeterSource, name: string, node: string, type: string, by: number): void;
  /** Records a size or a duration in µs. The value must be a non-negative integer. */
  measure(source: MeterSource, name: string, node: string, type: string, value: number): void;
  /**
   * Records that a job was queued on a device. All times are in µs.
   * @param askedUs when the job was requested
   * @param fromUs when the job will start
   * @param untilUs when the job will finish, unless the device is {@link dropped} first
   */
  served(device: Device, askedUs: number, fromUs: number, untilUs: number): void;
  /** Records that a device and its queued work were lost because its node crashed. */
  dropped(device: Device): void;
  /** Records that virtual time has reached `nowUs`, even if no event happened then. */
  reached(nowUs: number): void;
  /**
   * Records that the message arriving in the current event must wait. A later event delivers it.
   */
  postponed(): void;
  /** Records the size of the most recently sent message. */
  weighed(bytes: number): void;
}
