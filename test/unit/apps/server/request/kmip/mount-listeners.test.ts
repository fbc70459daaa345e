import assert from "node:assert/strict";
import { test } from "node:test";
import { assignPorts, type MountListener } from "#apps/server/request/kmip/mount-listeners.ts";

const listener = (namespacePath: string, address: string): MountListener =>
  ({ entry: { uuid: namespacePath, namespacePath }, wanted: { address } }) as MountListener;

test("the outer namespace keeps a contested port, whatever the storage order", () => {
  const team = listener("team/", "localhost:5696");
  const root = [listener("", "node1:5696"), listener("", "node2:5696")];
  assert.deepEqual(assignPorts([team, ...root]), { granted: root, denied: [team] });
});

test("assigning ports does not compare every pair of listeners", () => {
  let reads = 0;
  const all = Array.from({ length: 200 }, (_, at): MountListener => {
    const { entry, wanted } = listener(`team${at}/`, `127.0.0.${at + 1}:5696`);
    return {
      entry,
      get wanted() {
        reads++;
        return wanted;
      },
    };
  });
  assignPorts(all);
  assert.ok(reads < 5 * all.length, `${reads} reads`);
});
