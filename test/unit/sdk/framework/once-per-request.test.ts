import assert from "node:assert/strict";
import { test } from "node:test";
import { OncePerRequest } from "#sdk/framework/once-per-request.ts";
import type { Request } from "#sdk/logical/request.ts";

const requestWith = (parameters: Request["parameters"], id = "one") => ({ id, parameters }) as Request;

test("the second run of a request gets the response of the first, other requests ask for themselves", async () => {
  const asked = new OncePerRequest();
  let questions = 0;
  const ask = async () => ++questions;
  const parameters = new Map();
  assert.equal(await asked.run(requestWith(parameters), ask), 1);
  assert.equal(await asked.run(requestWith(parameters), ask), 1);
  assert.equal(await asked.run(requestWith(new Map()), ask), 2);
});

test("settings that have changed between the runs make the response stale", async () => {
  const asked = new OncePerRequest();
  const request = requestWith(new Map());
  assert.equal(await asked.run(request, async () => "of a", "a"), "of a");
  assert.equal(await asked.run(request, async () => "of b", "b"), "of b");
});

test("requests that share an empty parameter map do not share a result", async () => {
  const asked = new OncePerRequest();
  const shared = new Map();
  await asked.run(requestWith(shared, "one"), async () => "ann");
  assert.equal(await asked.run(requestWith(shared, "two"), async () => "bob"), "bob");
});
