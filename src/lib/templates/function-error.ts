/**
 * Thrown by a template function for invalid arguments. The message is a byte text. It may contain values, so
 * it is omitted once the template has read a secret.
 */
export class FunctionError extends Error {
  /** Shown in place of an omitted message. Only constants, type names and text of the template's source. */
  readonly safeReason: string | undefined;

  constructor(message: string, safeReason?: string) {
    super(message);
    this.name = "FunctionError";
    this.safeReason = safeReason;
  }
}

/** An error whose message is always shown. It must meet the rule of `safeReason`. */
export class SafeError extends FunctionError {
  constructor(message: string) {
    super(message, message);
  }
}
