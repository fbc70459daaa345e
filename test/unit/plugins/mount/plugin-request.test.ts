import assert from "node:assert/strict";
import { test } from "node:test";
import { pluginRequest } from "#plugins/mount/plugin-request.ts";

test("a plugin finds headers by the names that Go gives them, and its mount as the root namespace sees it", () => {
  const headers = new Map([
    ["authorization", "Negotiate YII="],
    ["x-request-id", "7"],
  ]);
  const request = {
    id: "r",
    path: "auth/kerberos/login",
    parameters: new Map(),
    connection: { remoteAddress: "127.0.0.1", remotePort: 1 },
    headers: { names: () => [...headers.keys()], get: (name: string) => headers.get(name) },
  };
  const mount = {
    namespacePath: "team/",
    path: "auth/kerberos/",
    type: "kerberos",
    accessor: "a",
    uuid: "u",
  };
  const asked = pluginRequest({ request, caller: undefined } as never, mount);
  assert.deepEqual(asked.headers, {
    Authorization: { header: ["Negotiate YII="] },
    "X-Request-Id": { header: ["7"] },
  });
  assert.equal(asked.mountPoint, "team/auth/kerberos/");
});
