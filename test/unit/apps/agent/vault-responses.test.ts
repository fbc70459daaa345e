// The answers that templates share: what is asked for again, in which order, and how often while the server is away.
import assert from "node:assert/strict";
import { test } from "node:test";
import { VaultResponses } from "#apps/agent/secrets/vault-responses.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import { type FakeResponse, FakeVault } from "#test/fakes/fake-vault.ts";
import { FakeSecrets } from "#test/fakes/fake-vault-of-secrets.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { until } from "#test/until.ts";

const RULES = {
  exitsOnRetryFailure: false,
  checksFormat: true,
  staticSecretIntervalMs: 3_600_000,
  maxRequests: 1,
  leaseThreshold: 0.9,
};
/** Attempts come less and less often. */
const TIMEOUT_MS = 60_000;
/** The server never responds to a read of this secret. */
const HANGING = "hanging";
const dependency = (path: string) => ({ kind: "read", path, query: "" }) as const;

class Reader implements AsyncDisposable {
  readonly secrets: FakeSecrets;
  readonly vault: FakeVault;
  readonly responses: VaultResponses;
  readonly #client: VaultClient;
  received = 0;
  givenUp = 0;
  /** Responses that replace those of `secrets`, by URL. */
  failures = new Map<string, FakeResponse>();

  private constructor(vault: FakeVault, secrets: FakeSecrets, staticSecretIntervalMs: number) {
    this.vault = vault;
    this.secrets = secrets;
    secrets.token = "first";
    this.#client = new VaultClient({ address: vault.address, retries: 0 });
    this.responses = new VaultResponses({
      client: this.#client,
      rules: { ...RULES, staticSecretIntervalMs },
      retries: 1,
      logger: recordingLogger(),
      onLeased: () => undefined,
      onDenied: () => undefined,
      onGivenUp: () => {
        this.givenUp++;
      },
    });
    this.responses.onResponse = () => {
      this.received++;
    };
  }

  /** Has read `count` secrets of kv. */
  static async open(count: number, staticSecretIntervalMs = RULES.staticSecretIntervalMs): Promise<Reader> {
    const secrets = new FakeSecrets();
    const failures = new Map<string, FakeResponse>();
    const vault = await FakeVault.start((request, response) => {
      if (request.url === `/v1/kv/data/${HANGING}`) return undefined;
      return failures.get(request.url) ?? secrets.handle(request, response);
    });
    const reader = new Reader(vault, secrets, staticSecretIntervalMs);
    reader.failures = failures;
    for (let at = 0; at < count; at++) secrets.secrets.set(`s${at}`, { url: "one" });
    reader.responses.useToken("first");
    reader.responses.want([...secrets.secrets.keys()].map((name) => dependency(`kv/${name}`)));
    await until("all answers", () => reader.received >= count || undefined);
    return reader;
  }

  readings(path = "/v1/kv/data/"): string[] {
    return this.vault.requests.map(({ url }) => url).filter((url) => url.startsWith(path));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.responses[Symbol.dispose]();
    this.#client.close();
    await this.vault[Symbol.asyncDispose]();
  }
}

test("after a new login leases are asked for anew, and other secrets stay as they are", async () => {
  await using reader = await Reader.open(5);
  reader.responses.want([dependency("db/creds/app")]);
  await until("the account", () => reader.received === 6 || undefined);
  reader.secrets.token = "second";
  reader.responses.useToken("second");
  await until("another account", () => reader.received === 7 || undefined);
  assert.deepEqual([reader.secrets.accounts, reader.readings().length], [2, 5]);
});

test("a lookup of the token is repeated after a new login", async () => {
  await using reader = await Reader.open(1);
  reader.responses.want([dependency("auth/token/lookup-self")]);
  await until("the first lookup", () => reader.received === 2 || undefined);
  reader.secrets.token = "second";
  reader.responses.useToken("second");
  await until("the second lookup", () => reader.received === 3 || undefined);
  assert.equal(reader.readings("/v1/auth/token/lookup-self").length, 2);
});

test("a changed secret is read before all those that are only looked at again", async () => {
  await using reader = await Reader.open(100, 1000);
  const { length: before } = reader.readings();
  await until("the second round", () => reader.readings().length > before || undefined);
  reader.responses.refresh(
    ({ kind, ...rest }) => kind === "read" && "path" in rest && rest.path === "kv/s99",
  );
  const { length: changedAt } = reader.readings();
  await until("it is read", () => reader.readings().lastIndexOf("/v1/kv/data/s99") >= changedAt || undefined);
  assert.ok(reader.readings().lastIndexOf("/v1/kv/data/s99") < changedAt + 5);
});

test("while the server is away few requests look for it, and then all secrets are read", async () => {
  await using reader = await Reader.open(100);
  reader.secrets.isAway = true;
  const { length: before } = reader.vault.requests;
  reader.responses.refresh(() => true);
  await until("three attempts", () => reader.vault.requests.length >= before + 3 || undefined);
  assert.ok(reader.vault.requests.length < before + 10);
  assert.equal(reader.givenUp, 0, "the answers from before are good enough");
  reader.responses.want([dependency("kv/new")]);
  await until("no answer at all", () => reader.givenUp > 0 || undefined, TIMEOUT_MS);
  reader.secrets.secrets.set("new", { url: "one" });
  reader.secrets.isAway = false;
  await until("all answers again", () => reader.received === 201 || undefined, TIMEOUT_MS);
});

const SECRET_FAILURES: Record<string, FakeResponse> = {
  "an unreachable database": { status: 502, json: { errors: ["connection_url: cannot connect"] } },
  "a locked namespace": {
    status: 503,
    json: { errors: ['not executed: an administrator has locked the API of the namespace "team/"'] },
  },
};

for (const [cause, failure] of Object.entries(SECRET_FAILURES)) {
  test(`${cause} does not delay the renewal of other leases`, async () => {
    await using reader = await Reader.open(0);
    reader.secrets.leaseSeconds = 1;
    reader.responses.want([dependency("db/creds/app")]);
    await until("the lease", () => reader.received === 1 || undefined);
    reader.failures.set("/v1/kv/data/failing", failure);
    reader.responses.want([dependency("kv/failing")]);
    await until("three renewals", () => reader.secrets.renewals >= 3 || undefined);
  });

  test(`${cause} is not fatal for a secret that was read before`, async () => {
    await using reader = await Reader.open(1);
    reader.failures.set("/v1/kv/data/s0", failure);
    reader.responses.refresh(() => true);
    await until("three failed reads", () => reader.readings().length >= 4 || undefined);
    assert.equal(reader.givenUp, 0);
  });
}

test("a request that hangs does not stop the renewal of other leases", async () => {
  await using reader = await Reader.open(0);
  reader.secrets.leaseSeconds = 1;
  reader.responses.want([dependency("db/creds/app")]);
  await until("the lease", () => reader.received === 1 || undefined);
  reader.responses.want([dependency(`kv/${HANGING}`)]);
  await until("the request that hangs", () => reader.readings().length === 1 || undefined);
  const before = reader.secrets.renewals;
  await until("a renewal", () => reader.secrets.renewals > before || undefined);
});

test("a renewal is sent before the retries of secrets that were never read", async (t) => {
  await using reader = await Reader.open(0);
  reader.responses.want([dependency("db/creds/app")]);
  await until("the lease", () => reader.received === 1 || undefined);
  const now = performance.now.bind(performance);
  const stoppedMs = now();
  const clock = t.mock.method(performance, "now", () => stoppedMs);
  reader.failures.set("/v1/kv/data/failing", { status: 502, json: { errors: ["cannot connect"] } });
  reader.secrets.secrets.set("last", { url: "one" });
  reader.responses.want([dependency("kv/failing"), dependency("kv/last")]);
  await until("both reads", () => reader.received === 2 || undefined);
  const before = reader.vault.requests.length;
  // The retry and the renewal become due together.
  clock.mock.mockImplementation(() => now() + reader.secrets.leaseSeconds * 750);
  const renewedAt = await until("the renewal and the retry", () => {
    const urls = reader.vault.requests.slice(before).map(({ url }) => url);
    const [renewal, retry] = [urls.indexOf("/v1/sys/leases/renew"), urls.indexOf("/v1/kv/data/failing")];
    return renewal >= 0 && retry >= 0 ? { renewal, retry } : undefined;
  });
  assert.ok(renewedAt.renewal < renewedAt.retry);
});

test("a gateway timeout of another secret does not delay the renewal of a lease", async () => {
  await using reader = await Reader.open(0);
  reader.secrets.leaseSeconds = 1;
  reader.responses.want([dependency("db/creds/app")]);
  await until("the lease", () => reader.received === 1 || undefined);
  reader.failures.set("/v1/kv/data/failing", { status: 504, json: {} });
  reader.responses.want([dependency("kv/failing")]);
  await until("three renewals", () => reader.secrets.renewals >= 3 || undefined);
});

test("failed renewals are not fatal", async () => {
  await using reader = await Reader.open(0);
  reader.secrets.leaseSeconds = 1;
  reader.failures.set("/v1/sys/leases/renew", { status: 429, json: { errors: ["rate limit exceeded"] } });
  reader.responses.want([dependency("db/creds/app")]);
  await until("three failed renewals", () => reader.readings("/v1/sys/leases/").length >= 3 || undefined);
  assert.equal(reader.givenUp, 0);
});

test("an outage does not use up the retries of a secret that was read before", async () => {
  await using reader = await Reader.open(1);
  const failWith = (status: number) =>
    reader.failures.set("/v1/kv/data/s0", { status, json: { errors: ["failed"] } });
  failWith(503);
  reader.responses.refresh(() => true);
  await until("two failed reads", () => reader.readings().length >= 3 || undefined);
  const before = reader.readings().length;
  failWith(403);
  await until("it gives up", () => reader.givenUp > 0 || undefined);
  assert.ok(reader.readings().length - before >= 2);
});

test("a lease is still renewed after a late 500 if no new secret can be read", async (t) => {
  const outcomes: string[] = [];
  let reads = 0;
  await using vault = await FakeVault.start(({ url }) => {
    if (url.includes("/sys/internal/")) return { status: 403, json: { errors: ["permission denied"] } };
    const isRenewal = url.endsWith("/renew");
    // The outage starts after the first read, and stops after the second.
    const isDown = reads === 1;
    if (!isRenewal) reads++;
    if (isDown) return { status: 500, json: { errors: ["failed"] } };
    outcomes.push(isRenewal ? "renewed" : "created");
    return {
      status: 200,
      json: { lease_id: "db/creds/app/1", lease_duration: 1, renewable: true, data: {} },
    };
  });
  const client = new VaultClient({ address: vault.address, retries: 0 });
  t.after(() => client.close());
  const ignore = () => undefined;
  using responses = new VaultResponses({
    client,
    rules: RULES,
    retries: 1,
    logger: recordingLogger(),
    onLeased: ignore,
    onDenied: ignore,
    onGivenUp: ignore,
  });
  responses.useToken("first");
  responses.want([dependency("db/creds/app")]);
  assert.equal(await until("a request after the outage", () => outcomes[1]), "renewed");
});
