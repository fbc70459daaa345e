import assert from "node:assert/strict";
import { test } from "node:test";
import { listedUser, missingCapabilities, PluginUsers } from "#plugins/program/plugin-users.ts";

test("each process gets a user of its own, and the last one to end is the last to be taken again", () => {
  const users = new PluginUsers({ first: 500, last: 502 });
  const taken = [users.take(), users.take(), users.take()];
  assert.deepEqual(taken.map(({ uid }) => uid).sort(), [500, 501, 502]);
  assert.throws(() => users.take(), /all 3 users of plugin_user are in use: configure a larger range/);
  for (const user of taken) users.release(user);
  assert.notEqual(users.take().uid, taken.at(-1)?.uid);
});

test("a named user runs them all", () => {
  const ada = { uid: 7, gid: 8, home: "/home/ada", isListed: true };
  const users = new PluginUsers(ada);
  assert.deepEqual([users.take(), users.take()], [ada, ada]);
});

test("a file must be executable for those users, not only for its owner", () => {
  const file = { uid: 0, gid: 20, mode: 0o750 };
  const ada = { uid: 7, gid: 20, home: undefined, isListed: true };
  assert.equal(new PluginUsers({ first: 500, last: 502 }).mayExecute(file), false);
  assert.equal(new PluginUsers(ada).mayExecute(file), true);
});

test("the server's permissions are read from the kernel's masks", () => {
  assert.deepEqual(missingCapabilities("Name:\tnode\nCapEff:\t000001ffffffffff\n"), []);
  assert.deepEqual(missingCapabilities("CapEff:\t00000000000000c3\n"), ["CAP_KILL"]);
  assert.equal(missingCapabilities("CapEff:\t0000000000000000\n").length, 5);
});

test("a user is found by name and by number", () => {
  const list = "root:x:0:0:root:/root:/bin/sh\nada:x:1001:20::/home/ada:/bin/sh\n";
  const ada = { uid: 1001, gid: 20, home: "/home/ada", isListed: true };
  assert.deepEqual([listedUser(list, "ada"), listedUser(list, 1001)], [ada, ada]);
  assert.equal(listedUser(list, "ad"), undefined);
});
