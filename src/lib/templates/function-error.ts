/** Thrown by a template function for invalid arguments. The message is a byte text. */
export class FunctionError extends Error {
  /** Replaces the message once the template has read a secret. */
  readonly withoutValues: string;

  constructor(message: string, withoutValues = message) {
    super(message);
    this.name = "FunctionError";
    this.withoutValues = withoutValues;
  }
}

export const REDACTED = "[redacted]";

/**
 * For a message that prints numbers, lists or maps, in which a search cannot find every secret.
 * @param describe passes each printed value through `show`
 */
export function errorWithValues(describe: (show: (printed: string) => string) => string): FunctionError {
  return new FunctionError(
    describe((printed) => printed),
    describe(() => REDACTED),
  );
}
