// From an empty cluster to a program that uses a token of GitHub without holding it, by the commands of the
// manual.
import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage, request, type ServerResponse } from "node:http";
import { join } from "node:path";
import { after, before, describe, type TestContext, test } from "node:test";
import { type Host, LittleInternet } from "#test/broker/little-internet.ts";
import { runCommand } from "#test/run-command.ts";
import { freePort } from "#test/server/free-port.ts";
import { PrintingProcess } from "#test/server/printing-process.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

const REAL = "ghp_onlyTheClusterKnowsThisToken00000000";

const github: Host = ({ headers }, outgoing) => {
  const isKnown = headers.authorization === `Bearer ${REAL}`;
  outgoing.writeHead(isKnown ? 200 : 401).end(isKnown ? "hello octo" : "Bad credentials");
};

describe("a program uses a secret that it never sees", () => {
  const stack = new AsyncDisposableStack();
  let server: UnsealedServer;
  let environment: Record<string, string>;
  let authorities = "";

  before(async () => {
    server = stack.use(await UnsealedServer.start({ tls: false }));
    const internet = stack.use(await LittleInternet.start({ hosts: { "api.github.com": github } }));
    authorities = join(server.process.folder, "internet.pem");
    writeFileSync(authorities, internet.authority.own.pem);
    environment = {
      PATH: process.env.PATH ?? "",
      VAULT_ADDR: server.process.address,
      VAULT_TOKEN: server.rootToken,
      HTTPS_PROXY: internet.proxy,
      NO_PROXY: "127.0.0.1",
    };
    const { code, stderr, questions } = await runCommand("broker add github", {
      environment,
      responses: [REAL],
    });
    assert.deepEqual([code, questions[0]?.hidden], [0, true]);
    assert.match(stderr, /stops working when your token expires or is revoked/);
    const policy = 'path "broker/use/github" { capabilities = ["update"] }';
    (await server.root.put("/v1/sys/policies/acl/clerk", { policy })).expect(204);
  });
  after(() => stack[Symbol.asyncDispose]());

  const ask = (...options: readonly string[]) => askWith({}, ...options);

  /** @returns the exit code and the API's response */
  async function askWith(
    variables: Record<string, string>,
    ...options: readonly string[]
  ): Promise<readonly [number, string]> {
    const response = join(server.process.folder, "answer");
    const curl = `env > ${response}.env; curl -sS -H "Authorization: Bearer $GITHUB_TOKEN" https://api.github.com/ > ${response}; exit 7`;
    const words = ["broker", "run", `-extra-ca-cert=${authorities}`, ...options, "--", "sh", "-c", curl];
    const { code, stderr } = await runCommand(words, { environment: { ...environment, ...variables } });
    assert.equal(stderr, "");
    const held = readFileSync(`${response}.env`, "utf8");
    assert.ok(!held.includes(REAL) && !held.includes(server.rootToken), held);
    return [code, readFileSync(response, "utf8")];
  }

  async function assertNarrowed(...options: readonly string[]): Promise<void> {
    const policy = 'path "broker/use/*" { capabilities = ["update"] }';
    (await server.root.put("/v1/sys/policies/acl/agents", { policy })).expect(204);
    await runCommand("broker add other hosts=api.github.com variables=OTHER_KEY", {
      environment,
      input: "k",
    });
    const wide = [...options, "-policy=agents", "-policy=Default"];
    assert.deepEqual(await ask(...wide, "-service=github"), [7, "hello octo"]);
    const { placeholder } = (await server.root.get("/v1/broker/services/github")).expect(200).json.data;
    const file = join(server.process.folder, "excluded");
    const curl = `curl -sS -H "Authorization: Bearer ${placeholder}" https://api.github.com/ > ${file}`;
    const flags = [`-extra-ca-cert=${authorities}`, ...wide, "-service=other"];
    await runCommand(["broker", "run", ...flags, "--", "sh", "-c", curl], { environment });
    await runCommand("delete broker/services/other", { environment });
    assert.match(readFileSync(file, "utf8"), /other credentials are not allowed for this host: for other/);
  }

  async function userToken(...more: readonly string[]): Promise<string> {
    const body = { policies: ["broker-run", ...more], no_default_policy: !more.includes("default") };
    return (await server.root.put("/v1/auth/token/create", body)).expect(200).json.auth.client_token;
  }

  /** Forwards the requests for which `handle` returns false. @returns its address */
  async function intercept(
    t: TestContext,
    handle: (incoming: IncomingMessage, outgoing: ServerResponse) => boolean,
  ): Promise<string> {
    const front = createServer((incoming, outgoing) => {
      if (handle(incoming, outgoing)) return;
      const { method, url = "", headers } = incoming;
      const forwarded = request(server.process.address + url, { method, headers }, (response) =>
        response.pipe(outgoing.writeHead(response.statusCode ?? 0, response.headers)),
      );
      incoming.pipe(forwarded);
    });
    const port = await freePort();
    await once(front.listen(port, "127.0.0.1"), "listening");
    t.after(() => front.close().closeAllConnections());
    return `http://127.0.0.1:${port}`;
  }

  const tokens = async (): Promise<number> =>
    (await server.root.list("/v1/auth/token/accessors")).expect(200).json.data.keys.length;

  test("with a proxy of its own, whose tokens end with it", async () => {
    const before = await tokens();
    assert.deepEqual(await ask(), [7, "hello octo"]);
    assert.equal(await tokens(), before);
  });

  test("a revocation that fails during an election is retried", async (t) => {
    let hasFailed = false;
    const VAULT_ADDR = await intercept(t, ({ url }, outgoing) => {
      if (hasFailed || !url?.endsWith("/revoke-self")) return false;
      hasFailed = true;
      outgoing.writeHead(409).end();
      return true;
    });
    const before = await tokens();
    await runCommand("broker run -- true", { environment: { ...environment, VAULT_ADDR } });
    assert.deepEqual([hasFailed, await tokens()], [true, before]);
  });

  test("the command exits soon if the cluster does not respond", { timeout: 30_000 }, async (t) => {
    const pid = server.process.pid;
    t.after(() => process.kill(pid, "SIGCONT"));
    const { code } = await runCommand(["broker", "run", "--", "sh", "-c", `kill -STOP ${pid}`], {
      environment,
    });
    assert.equal(code, 0);
  });

  test("with -policy, a variable has the placeholder of the service that the policy allows", async (t) => {
    await runCommand("broker add work template=github", { environment, input: "another-credential" });
    t.after(() => runCommand("delete broker/services/work", { environment }));
    assert.deepEqual(await ask("-policy=broker-use-github"), [7, "hello octo"]);
  });

  test("a policy that does not exist is reported", async () => {
    const { stderr } = await runCommand("broker run -policy=broker-use-shop -- true", { environment });
    assert.match(stderr, /the policy broker-use-shop does not exist/);
  });

  test("an administrator's token revokes a token whose policy does not allow that", async () => {
    const before = await tokens();
    assert.deepEqual(await ask("-policy=clerk"), [7, "hello octo"]);
    assert.equal(await tokens(), before);
  });

  test("a parent token does so for other users", async () => {
    const VAULT_TOKEN = await userToken("clerk", "default", "broker-proxy");
    const before = await tokens();
    assert.deepEqual(await askWith({ VAULT_TOKEN }, "-policy=clerk"), [7, "hello octo"]);
    // Only the unused token of the first attempt remains.
    assert.equal(await tokens(), before + 1);
  });

  test("the token is revoked if its policy allows only renewal", async () => {
    const policy = `path "broker/use/github" { capabilities = ["update"] }
      path "auth/token/renew-self" { capabilities = ["update"] }`;
    (await server.root.put("/v1/sys/policies/acl/renewing", { policy })).expect(204);
    const VAULT_TOKEN = await userToken("renewing", "default", "broker-proxy");
    assert.deepEqual(await askWith({ VAULT_TOKEN }, "-policy=renewing"), [7, "hello octo"]);
    // The check's token would expire while other tests count tokens.
    (await server.root.put("/v1/auth/token/revoke", { token: VAULT_TOKEN })).expect(204);
  });

  test("the application starts with a warning if nothing can renew its token", async (t) => {
    const unused = await intercept(t, () => false);
    const { code, stderr } = await runCommand(`broker run -policy=clerk -proxy=${unused} -- true`, {
      environment: { ...environment, VAULT_TOKEN: await userToken("clerk") },
    });
    assert.equal(code, 0);
    assert.match(stderr, /expires in an hour: allow update on auth\/token\/renew-self/);
  });

  test("the application starts with a warning if the parent may not create its token", async () => {
    const policy = `path "auth/token/create" {
      capabilities = ["update"]
      denied_parameters = { "ttl" = ["87600h"] }
    }`;
    (await server.root.put("/v1/sys/policies/acl/short", { policy })).expect(204);
    const VAULT_TOKEN = await userToken("short", "clerk", "default", "broker-proxy");
    const before = await tokens();
    const { code, stderr } = await runCommand("broker run -policy=clerk -- true", {
      environment: { ...environment, VAULT_TOKEN },
    });
    assert.deepEqual([code, await tokens()], [0, before + 1]);
    assert.match(stderr, /expires in an hour: allow update on auth\/token\/renew-self/);
  });

  test("a parent token is used if a control group holds requests by accessor", async (t) => {
    const rule = (action: string) => `path "auth/token/${action}-accessor" {
      capabilities = ["update"]
      control_group = { factor "a" { identity { group_names = ["security"] approvals = 1 } } }
    }\n`;
    const policy = rule("renew") + rule("revoke");
    (await server.root.put("/v1/sys/policies/acl/controlled", { policy })).expect(204);
    const VAULT_TOKEN = await userToken("controlled", "clerk", "default", "broker-proxy");
    const creators = new Set<unknown>();
    const VAULT_ADDR = await intercept(t, ({ url, headers }) => {
      if (url?.endsWith("/token/create")) creators.add(headers["x-vault-token"]);
      return false;
    });
    const { stderr } = await runCommand("broker run -policy=clerk -- true", {
      environment: { ...environment, VAULT_ADDR, VAULT_TOKEN },
    });
    assert.doesNotMatch(stderr, /Warning: the token/);
    assert.ok(creators.size > 1);
  });

  test("a renewal check without a response neither blocks the start nor prevents revocation", async (t) => {
    const VAULT_ADDR = await intercept(t, ({ url }) => url?.endsWith("/renew-self") === true);
    const VAULT_TOKEN = await userToken("broker-use-github", "broker-proxy");
    const [before, startMs] = [await tokens(), performance.now()];
    assert.deepEqual(await askWith({ VAULT_ADDR, VAULT_TOKEN }), [7, "hello octo"]);
    assert.ok(performance.now() - startMs < 30_000);
    assert.equal(await tokens(), before);
  });

  test("an API proxy that forces its own token keeps it", async (t) => {
    let forced = server.rootToken;
    const VAULT_ADDR = await intercept(t, ({ headers }) => {
      headers["x-vault-token"] = forced;
      return false;
    });
    const before = await tokens();
    assert.deepEqual(await askWith({ VAULT_ADDR }), [7, "hello octo"]);
    assert.equal(await tokens(), before);
    forced = await userToken("broker-use-github", "broker-proxy");
    const options = { environment: { ...environment, VAULT_ADDR } };
    assert.match((await runCommand("broker run -- true", options)).stderr, /an API proxy replaces it/);
    assert.equal((await runCommand("token lookup", options)).code, 0);
  });

  for (const [when, path, code] of [
    ["startup", "/broker/ca", 129],
    ["revocation", "/revoke-self", 0],
  ] as const)
    test(`a signal during ${when} leaves no token`, async (t) => {
      const VAULT_ADDR = await intercept(t, ({ url }) => {
        if (url?.endsWith(path)) cli.signal("SIGHUP");
        return false;
      });
      const before = await tokens();
      const launcher = join(import.meta.dirname, "../../../bin/coffer");
      const env = { ...environment, VAULT_ADDR };
      const cli = new PrintingProcess(launcher, ["broker", "run", "--", "true"], { env });
      assert.deepEqual([await cli.end("SIGCONT"), await tokens()], [code, before]);
    });

  test("applications do not share tokens behind a caching API proxy", async (t) => {
    const { folder, address } = server.process;
    const body = { policies: ["broker-run", "broker-proxy", "broker-use-github"] };
    const made = (await server.root.put("/v1/auth/token/create", body)).expect(200).json;
    const [port, file] = [await freePort(), join(folder, "cache")];
    writeFileSync(`${file}.token`, made.auth.client_token);
    const config = `vault { address = "${address}" }
      auto_auth { method "token_file" { config = { token_file_path = "${file}.token" } } }
      cache {}
      listener "tcp" { address = "127.0.0.1:${port}" tls_disable = true }`;
    writeFileSync(`${file}.hcl`, config);
    const launcher = join(import.meta.dirname, "../../../bin/coffer");
    const proxy = new PrintingProcess(launcher, ["proxy", `-config=${file}.hcl`], { env: {} });
    t.after(() => proxy.end("SIGTERM"));
    await until("the proxy has logged in", () => /logged in/.test(proxy.output) || undefined);
    const cached = { VAULT_ADDR: `http://127.0.0.1:${port}`, VAULT_TOKEN: made.auth.client_token };
    const run = (script: string) =>
      runCommand(["broker", "run", "--", "sh", "-c", script], { environment: { ...environment, ...cached } });
    const before = await tokens();
    const first = run(`: > ${file}.ready; until [ -e ${file}.done ]; do sleep 0.01; done`);
    await until("the first application runs", () => existsSync(`${file}.ready`) || undefined);
    await run("true");
    const during = await tokens();
    writeFileSync(`${file}.done`, "");
    await first;
    assert.deepEqual([during, await tokens()], [before + 2, before]);
  });

  test("-service narrows -policy", () => assertNarrowed());

  test("the default policy allows renewal and revocation if it is named", async () => {
    const policy = 'path "broker/use/github" { capabilities = ["update"] }';
    (await server.root.put("/v1/sys/policies/acl/use-only", { policy })).expect(204);
    const before = await tokens();
    assert.deepEqual(await ask("-policy=use-only", "-policy=Default"), [7, "hello octo"]);
    assert.equal(await tokens(), before);
  });

  test("with a shared proxy, which reloads its CA file", async () => {
    const { folder, address } = server.process;
    const body = { policies: ["broker-proxy"], no_default_policy: true };
    const made = (await server.root.put("/v1/auth/token/create", body)).expect(200).json;
    const [port, tokenFile] = [await freePort(), join(folder, "proxy-token")];
    writeFileSync(tokenFile, made.auth.client_token);
    const caFile = join(folder, "proxy-ca.pem");
    writeFileSync(caFile, "");
    const config = `vault { address = "${address}" }
      auto_auth { method "token_file" { config = { token_file_path = "${tokenFile}" } } }
      broker { address = "127.0.0.1:${port}" ca_file = "${caFile}" other_hosts = "none" }`;
    writeFileSync(join(folder, "proxy.hcl"), config);
    const launcher = join(import.meta.dirname, "../../../bin/coffer");
    const env = { HTTPS_PROXY: environment.HTTPS_PROXY ?? "", NO_PROXY: "127.0.0.1" };
    const proxy = new PrintingProcess(launcher, ["proxy", `-config=${folder}/proxy.hcl`], { env });
    stack.defer(async () => void (await proxy.end("SIGTERM")));
    await until("the proxy has logged in", () => /logged in/.test(proxy.output) || undefined);
    assert.match((await ask(`-proxy=127.0.0.1:${port}`))[1], /unknown authority/);
    writeFileSync(caFile, readFileSync(authorities));
    await until("the proxy has reloaded its CAs", () => /reloaded/.test(proxy.output) || undefined);
    assert.deepEqual(await ask(`-proxy=127.0.0.1:${port}`), [7, "hello octo"]);
    await assertNarrowed(`-proxy=127.0.0.1:${port}`);
    assert.ok(existsSync(tokenFile));
  });
});
