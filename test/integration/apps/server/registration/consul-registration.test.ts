import assert from "node:assert/strict";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import {
  ConsulRegistration,
  type ConsulRegistrationOptions,
} from "#apps/server/registration/consul-registration.ts";
import { pause } from "#apps/server/system-clock.ts";
import { consulMissing, KeyValueServer } from "#test/databases/key-value-stores.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { until } from "#test/until.ts";

function aRegistration(
  address: string,
  more: Partial<ConsulRegistrationOptions> & Pick<ConsulRegistrationOptions, "state">,
): ConsulRegistration {
  return new ConsulRegistration({
    addresses: [address],
    tls: {},
    maxConnections: 2,
    registration: { service: "vault", tags: ["blue"], address: undefined, checkMs: 1000 },
    token: undefined,
    apiAddress: "http://10.0.0.7:8200",
    pause,
    logger: recordingLogger(),
    ...more,
  });
}

test("an unresponsive Consul does not delay shutdown", async () => {
  const asked = Promise.withResolvers<void>();
  const silent = createServer(() => asked.resolve());
  await new Promise<void>((resolve) => silent.listen(0, "127.0.0.1", resolve));
  const { port } = silent.address() as AddressInfo;
  const state = { isActive: false, isSealed: true, isInitialized: false };
  // The time that the node gives Consul is over at once.
  const registration = aRegistration(`http://127.0.0.1:${port}`, {
    state: () => state,
    pause: async () => {},
  });
  registration.start();
  await asked.promise;
  const startedMs = performance.now();
  await registration.close();
  assert.ok(performance.now() - startedMs < 10_000);
  await new Promise((resolve) => silent.close(resolve));
});

test("a state that changes while the node is registered does not pass for the one before", async () => {
  let state = { isActive: false, isSealed: true, isInitialized: false };
  const sent = Promise.withResolvers<string>();
  const consul = createServer(async (request, response) => {
    if (request.url?.includes("/check/update/")) sent.resolve(await text(request));
    else state = { isActive: false, isSealed: false, isInitialized: true };
    response.end();
  });
  await new Promise<void>((resolve) => consul.listen(0, "127.0.0.1", resolve));
  const { port } = consul.address() as AddressInfo;
  const registration = aRegistration(`http://127.0.0.1:${port}`, { state: () => state });
  registration.start();
  assert.equal(JSON.parse(await sent.promise).Status, "critical");
  await registration.close();
  await new Promise((resolve) => consul.close(resolve));
});

test("a node is found in Consul by its service, and its tags follow its state", {
  skip: consulMissing(),
}, async () => {
  await using consul = await KeyValueServer.consul();
  let state = { isActive: false, isSealed: true, isInitialized: false };
  const registration = aRegistration(consul.address, { state: () => state });
  /** Those that Consul lets others find, with the tag. */
  const found = async (tag: string): Promise<string[]> => {
    const response = await fetch(`${consul.address}/v1/health/service/vault?passing&tag=${tag}`);
    const entries = (await response.json()) as {
      Service: { Address: string; Port: number; Tags: string[] };
    }[];
    return entries.map(({ Service }) => `${Service.Address}:${Service.Port} ${Service.Tags.join()}`);
  };
  const one = (tag: string) => until(tag, async () => (await found(tag))[0]);
  registration.start();
  await until("it is registered", async () => {
    const services = await (await fetch(`${consul.address}/v1/agent/services`)).json();
    return "vault:10.0.0.7:8200" in (services as object) || undefined;
  });
  assert.deepEqual(await found("standby"), [], "a sealed node is not healthy");
  state = { isActive: false, isSealed: false, isInitialized: true };
  assert.equal(await one("standby"), "10.0.0.7:8200 blue,standby,initialized");
  state = { ...state, isActive: true };
  assert.equal(await one("active"), "10.0.0.7:8200 blue,active,initialized");
  await registration.close();
  assert.deepEqual(await found("active"), []);
});
