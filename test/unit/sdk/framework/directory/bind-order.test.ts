import assert from "node:assert/strict";
import { test } from "node:test";
import { BindOrder } from "#sdk/framework/directory/bind-order.ts";

/** @returns the passwords that the directory rejects during ten simultaneous binds */
async function rejectedIn(order: BindOrder, passwords: string[], valid: string[]): Promise<string[]> {
  const sent: string[] = [];
  const bind = async (password: string) => sent.push(password) > 0 && valid.includes(password);
  const found = await Promise.all(Array.from({ length: 10 }, () => order.find(passwords, bind)));
  assert.deepEqual([...new Set(found)], [valid[0]]);
  return sent.filter((one) => !valid.includes(one));
}

test("simultaneous binds send a wrong password once, whichever side changes first", async () => {
  const order = new BindOrder();
  const passwords = ["written", "rotated"];
  assert.deepEqual(await rejectedIn(order, passwords, ["rotated"]), ["written"]);
  assert.deepEqual(await rejectedIn(order, passwords, ["rotated"]), []);
  assert.deepEqual(await rejectedIn(order, passwords, ["written"]), ["rotated"]);
});

test("a new password is preferred to an old one that still works", async () => {
  const order = new BindOrder();
  await rejectedIn(order, ["old"], ["old"]);
  assert.deepEqual(await rejectedIn(order, ["new", "old"], ["new", "old"]), []);
});

test("a bind without an answer does not hold up the others", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const order = new BindOrder();
  const passwords = ["new", "old"];
  void order.find(passwords, () => new Promise(() => {}));
  const waiting = order.find(passwords, async () => true);
  t.mock.timers.tick(2000);
  assert.equal(await waiting, "new");
});
