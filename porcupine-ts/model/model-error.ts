/**
 * Thrown when a model breaks its contract: it mutates a state, is not deterministic, rejects a
 * result without `ILLEGAL`, or needs a `stateKey` and has none. The check then gives no verdict.
 */
export class ModelError extends Error {
  override readonly name = 'ModelError';
  /** Name of the model. */
  readonly model: string;

  constructor(model: string, message: string) {
    super(`model ${model}: ${message}`);
    this.model = model;
  }
}
