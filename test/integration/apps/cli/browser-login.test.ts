// `vault login -method=oidc` with the real command, a real server and a real OpenID provider.
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { logInByBrowser } from "#test/oidc/test-browser.ts";
import { CLIENT, TestProvider } from "#test/oidc/test-provider.ts";
import { runCommand } from "#test/run-command.ts";
import { freePort } from "#test/server/free-port.ts";
import { PrintingProcess } from "#test/server/printing-process.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

const VAULT = join(import.meta.dirname, "../../../../bin/vault");

describe("login -method=oidc", () => {
  let server: UnsealedServer;
  let port: number;
  before(async () => {
    server = await UnsealedServer.start({ tls: false });
    port = await freePort();
    (await server.root.put("/v1/sys/auth/staff", { type: "oidc" })).expect(204);
  });
  after(() => server[Symbol.asyncDispose]());

  const redirect = () => `http://localhost:${port}/oidc/callback`;

  async function configure(provider: TestProvider, config: object = {}, role: object = {}): Promise<void> {
    const body = { ...CLIENT, oidc_discovery_url: provider.url, default_role: "staff", ...config };
    (await server.root.put("/v1/auth/staff/config", body)).expect(204);
    const standard = {
      user_claim: "sub",
      allowed_redirect_uris: redirect(),
      token_policies: "web",
      callback_mode: "client",
    };
    (await server.root.put("/v1/auth/staff/role/staff", { ...standard, ...role })).expect(204);
  }

  /** Begins a login, and returns it with the address that it prints. */
  async function begin(...more: string[]): Promise<{ command: PrintingProcess; address: string }> {
    const words = [
      "login",
      "-method=oidc",
      "-path=staff",
      "-token-only",
      "skip_browser=true",
      `port=${port}`,
      ...more,
    ];
    const command = new PrintingProcess(VAULT, words, {
      env: { VAULT_ADDR: server.process.address, VAULT_TOKEN: "" },
    });
    const address = await until("the command prints an address", () => {
      if (command.hasEnded) throw new Error(command.output);
      return /Waiting for/.test(command.output) ? /^ {4}(http\S+)$/m.exec(command.output)?.[1] : undefined;
    });
    return { command, address };
  }

  async function tokenOf(command: PrintingProcess): Promise<string> {
    await until("the command ends", () => command.hasEnded || undefined);
    const token = command.output.trim().split("\n").at(-1) ?? "";
    const { data } = await server.as(token).get("/v1/auth/token/lookup-self");
    assert.deepEqual(data?.policies, ["default", "web"], command.output);
    return token;
  }

  test("the browser comes back to the command, which gets the token", async () => {
    await using provider = await TestProvider.start({ redirectUris: [redirect()] });
    await configure(provider);
    const { command, address } = await begin();
    const { url } = await logInByBrowser(address, "ann");
    assert.equal((await fetch(`http://127.0.0.1:${port}/favicon.ico`)).status, 404);
    assert.match(await (await fetch(url)).text(), /You are logged in/);
    await tokenOf(command);
  });

  test("a provider may post its response, with a token instead of a code", async () => {
    const client = { application_type: "native", grant_types: ["implicit"], response_types: ["id_token"] };
    await using provider = await TestProvider.start({ redirectUris: [redirect()], client });
    await configure(provider, { oidc_response_mode: "form_post", oidc_response_types: "id_token" });
    const { command, address } = await begin();
    const { url, posted } = await logInByBrowser(address, "ann");
    const page = await fetch(url, { method: "POST", body: new URLSearchParams(posted) });
    assert.match(await page.text(), /You are logged in/);
    await tokenOf(command);
  });

  test("with another device the command asks until the user has logged in there", async () => {
    await using provider = await TestProvider.start({ redirectUris: [redirect()] });
    await configure(provider, {}, { callback_mode: "device", poll_interval: 1 });
    const { command, address } = await begin("callbackmode=device");
    await logInByBrowser(address, "ann");
    await tokenOf(command);
  });

  test("the page of a direct callback can neither run scripts nor be framed", async () => {
    const page = await fetch(`${server.process.address}/v1/auth/staff/oidc/callback?state=x&code=x`);
    assert.equal(page.status, 400);
    const direct = `${server.process.address}/v1/auth/staff/oidc/callback`;
    await using provider = await TestProvider.start({ redirectUris: [direct] });
    await configure(
      provider,
      {},
      { callback_mode: "direct", allowed_redirect_uris: direct, poll_interval: 1 },
    );
    const { command, address } = await begin("callbackmode=direct");
    const { url } = await logInByBrowser(address, "ann");
    const question = await fetch(url);
    assert.match(
      question.headers.get("content-security-policy") ?? "",
      /default-src 'none'.*frame-ancestors 'none'/,
    );
    url.searchParams.set("confirmation", "yes");
    assert.match(await (await fetch(url)).text(), /You are logged in/);
    await tokenOf(command);
  });

  test("a request that cannot succeed fails immediately", async () => {
    await using provider = await TestProvider.start({ redirectUris: [redirect()] });
    await configure(provider);
    const run = (...words: string[]) =>
      runCommand(["login", "-method=oidc", "-path=staff", "skip_browser=true", `port=${port}`, ...words], {
        environment: { VAULT_ADDR: server.process.address },
      });
    const rejected: [string, RegExp][] = [
      ["callbackhost=evil.test", /Unable to authorize role "" with redirect_uri "http:\/\/evil\.test/],
      ["role=nobody", /role could not be found/],
      ["callbackmode=other", /callbackmode must be client, direct or device/],
      ["password=x", /does not accept "password"/],
    ];
    for (const [word, reason] of rejected) assert.match((await run(word)).stderr, reason);
    const { command } = await begin();
    assert.match((await run()).stderr, /the port is in use/);
    await command.end("SIGTERM");
  });
});
