import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { ServerProcess } from "#test/server/server-process.ts";
import { clientOf } from "#test/server/unsealed-server.ts";

const CONFIG = `initialize "setup" {
  request "transit" {
    operation = "update"
    path      = "sys/mounts/transit"
    data      = { type = "transit" }
  }
}`;

test("a development server runs initialize blocks before it prints its root token, which stays valid", async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), "coffer-dev-"));
  const path = join(directory.path, "setup.hcl");
  await writeFile(path, CONFIG);
  await using server = await ServerProcess.start({ dev: ["-dev-root-token-id=root", `-config=${path}`] });
  (await clientOf(server).with({ token: "root" }).get("/v1/sys/mounts/transit")).expect(200);
});
