// Makes a read wait for memory for its response, and run again.
import { responseSize } from "#sdk/framework/await-room.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import { MustWait } from "./must-wait.ts";

/**
 * For reads without effects. One confirmation of leadership releases thousands together, so they wait without
 * their data and run again.
 * @param response absent: the handler has not run yet @throws MustWait
 */
export function requireRoom({ responseRoom }: Request, response?: Response): void {
  const wait = responseRoom?.turnFor(response ? responseSize(response) : 0);
  if (wait) throw new NoRoomYet(wait);
}

class NoRoomYet extends MustWait {
  readonly finished: () => Promise<unknown>;

  constructor(wait: () => Promise<unknown>) {
    super("not_executed", "not executed: the response is waiting for memory");
    this.finished = wait;
  }
}
