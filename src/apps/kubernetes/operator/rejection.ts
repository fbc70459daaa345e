// The reason why a resource cannot be synced. The message is for its author, and contains no secret.

/** The reason if another operator handles the resource. That one writes the status. */
export const OTHER_CONTROLLER = "OtherController";

/** @param reason one CamelCase word, as in Kubernetes conditions and events */
export class Rejection extends Error {
  readonly reason: string;

  constructor(reason: string, message: string) {
    super(message);
    this.reason = reason;
  }
}
