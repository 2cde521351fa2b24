interface Sender {
  /** Time at which the sender crashed, in µs, or Infinity while the sender is alive. */
  readonly diedUs: number;
}

/** Records when a message leaves the sender's machine. If the sender crashes first, it is lost. */
export class Departure {
  private readonly sender: Sender;
  /** Time at which the last byte leaves, in µs. */
  readonly atUs: number;
  /** How long the message occupies the sender's network card, in µs. */
  readonly sendingUs: number;

  constructor(sender: Sender, atUs: number, sendingUs: number) {
    this.sender = sender;
    this.atUs = atUs;
    this.sendingUs = sendingUs;
  }

  /** True if the sender crashed before the message had left. */
  get isLost(): boolean {
    return this.sender.diedUs < this.atUs;
  }
}
