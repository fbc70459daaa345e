import assert from "node:assert/strict";
import { test } from "node:test";
import { withDirectoryDeadline } from "#backup/schedule/directory-deadline.ts";

test("requests for a directory that hangs time out, and only the first one reaches it", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const schedule = { storage_type: "local", path_prefix: "/mnt/backups" } as const;
  const [entered, resumed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let calls = 0;
  const hang = (): Promise<void> => {
    calls++;
    entered.resolve();
    return resumed.promise;
  };
  const requests = [1, 2, 3].map(() => withDirectoryDeadline(schedule, hang));
  await entered.promise;
  t.mock.timers.tick(10_000);
  await Promise.all(
    requests.map((request) => assert.rejects(request, /timed out waiting for \/mnt\/backups/)),
  );
  resumed.resolve();
  assert.equal(await withDirectoryDeadline(schedule, async () => calls), 1);
});
