import type { HttpClient } from "#test/http-client/http-client.ts";
import { until } from "#test/until.ts";

/** Writes until it is taken: while nobody leads, nothing is. */
export async function writeUntilTaken(client: HttpClient, path: string, body: unknown): Promise<void> {
  let isPerhapsDone = false;
  await until(`${path} is written`, async () => {
    const wasPerhapsDone = isPerhapsDone;
    isPerhapsDone = true;
    const response = await client.put(path, body);
    // A leader that was lost in the middle may have mounted it.
    if (response.isDone || (wasPerhapsDone && response.text.includes("path is already in use"))) return true;
    isPerhapsDone = wasPerhapsDone || response.status === 409;
    throw new Error(`${response.status} ${response.text}`);
  });
}
