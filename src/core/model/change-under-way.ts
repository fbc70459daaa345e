// Thrown when another request, or the leader, is changing the same password. The pipeline waits and retries.
import { type Patience, waitUntil } from "../state/wait-until.ts";
import { MustWait } from "./must-wait.ts";

export class ChangeUnderWay extends MustWait {
  readonly #isOver: () => boolean;
  readonly #patience: Patience;

  constructor(name: string, isOver: () => boolean, patience: Patience) {
    super(
      "not_executed",
      `not executed: the password of ${JSON.stringify(name)} is being changed, try again`,
    );
    this.#isOver = isOver;
    this.#patience = patience;
  }

  /** @throws this error if the client stops waiting */
  async finished(): Promise<void> {
    if (!(await waitUntil(this.#isOver, this.#patience))) throw this;
  }
}
