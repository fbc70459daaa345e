/** Thrown by a template function for invalid arguments. The message is a byte text. */
export class FunctionError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "FunctionError";
  }
}
