// Queues profiles: a thread can take only one CPU and one heap profile at a time, and Vault's `debug` command
// requests all of them concurrently.
import { VaultError } from "#lib/base/vault-error.ts";
import type { ProfileRequest } from "./take-profile.ts";

const MAX_WAITING = 8;

export class ProfileQueue {
  #cpu: Promise<unknown> = Promise.resolve();
  #memory: Promise<unknown> = Promise.resolve();
  #waiting = 0;

  async run<T>({ kind }: ProfileRequest, take: () => Promise<T>): Promise<T> {
    if (this.#waiting >= MAX_WAITING)
      throw new VaultError("too_many_requests", "too many profiles are being recorded: try again later");
    this.#waiting++;
    const taken = (kind === "cpu" ? this.#cpu : this.#memory).then(take);
    const ended = taken.catch(() => undefined);
    if (kind === "cpu") this.#cpu = ended;
    else this.#memory = ended;
    try {
      return await taken;
    } finally {
      this.#waiting--;
    }
  }
}
