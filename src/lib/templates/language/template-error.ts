/** An error in a template. The message contains the position, like consul-template's. */
export class TemplateError extends Error {
  /** From 1. */
  readonly line: number;
  /** In bytes from 0; only for errors during execution. */
  readonly column: number | undefined;

  constructor(message: string, place: { line: number; column?: number }) {
    super(message);
    this.name = "TemplateError";
    this.line = place.line;
    this.column = place.column;
  }
}
