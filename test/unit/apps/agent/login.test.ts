// How the agent shows who it is, and what it leaves for others to use.
import assert from "node:assert/strict";
import { copyFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Agent } from "#apps/agent/agent.ts";
import { encodeBase64 } from "#lib/base/bytes.ts";
import { open } from "#lib/crypto/aes-gcm.ts";
import { keyOfSecret, X25519Key } from "#lib/crypto/x25519.ts";
import { agentSettings } from "#test/agent-settings.ts";
import { type FakeHandler, FakeVault, testFile } from "#test/fakes/fake-vault.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { until } from "#test/until.ts";

/** Runs an agent in init mode. @param held what an agent before it left there. @returns what its sink holds */
async function sinkOf(vault: FakeVault, method: string, sink = "", held?: string): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "coffer-login-"));
  const token = join(folder, "token");
  if (held !== undefined) writeFileSync(token, held);
  const settings = agentSettings(
    folder,
    `vault { address = "${vault.address}" ca_cert = "${testFile("test-ca.pem")}" }
     exit_after_auth = true
     auto_auth {
       ${method}
       sink "file" { ${sink} config { path = "${token}" } }
     }`,
  );
  try {
    assert.equal(await new Agent(settings, recordingLogger()).run(), 0);
    return readFileSync(token, "utf8");
  } finally {
    rmSync(folder, { recursive: true });
  }
}

const LOGIN = { auth: { client_token: "hidden", lease_duration: 3600, renewable: true } };

test("method cert logs in with its certificate", async () => {
  const handler: FakeHandler = ({ url, body }) =>
    url === "/v1/auth/cert/login" && body === '{"name":"web"}' ? { json: LOGIN } : { status: 400 };
  await using vault = await FakeVault.start(handler, { tls: { askForClientCertificate: true } });
  const files = `client_cert = "${testFile("test-client.pem")}" client_key = "${testFile("test-client.key")}"`;
  assert.ok(existsSync(testFile("test-client.pem")));
  assert.equal(await sinkOf(vault, `method "cert" { config { name = "web" ${files} } }`), "hidden");
});

test("VAULT_HEADERS go with every request of the agent, also with those that wrap", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-login-"));
  t.after(() => rmSync(folder, { recursive: true }));
  await using vault = await FakeVault.start(({ url }) =>
    url.endsWith("/wrap") ? { json: { wrap_info: { token: "once", ttl: 300 } } } : { json: LOGIN },
  );
  writeFileSync(join(folder, "role"), "r");
  const settings = agentSettings(
    folder,
    `vault { address = "${vault.address}" }
     exit_after_auth = true
     auto_auth {
       method "approle" { config { role_id_file_path = "${folder}/role" } }
       sink "file" { wrap_ttl = "5m" config { path = "${folder}/token" } }
     }`,
    { VAULT_HEADERS: '{"X-Proxy": "p"}' },
  );
  assert.equal(await new Agent(settings, recordingLogger()).run(), 0);
  const sent = vault.requests.map(({ url, headers }) => [
    url,
    headers["x-proxy"],
    headers["x-vault-wrap-ttl"],
  ]);
  assert.deepEqual(sent, [
    ["/v1/auth/approle/login", "p", undefined],
    ["/v1/sys/wrapping/wrap", "p", "300s"],
  ]);
});

test("method cert trusts the authority that the file names now, also between logins", async () => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-login-"));
  const ca = join(folder, "ca.pem");
  copyFileSync(testFile("test-ca.pem"), ca);
  const response = { json: { auth: { ...LOGIN.auth, lease_duration: 1 } }, headers: { Connection: "close" } };
  await using vault = await FakeVault.start(() => response, { tls: { askForClientCertificate: true } });
  const files = `client_cert = "${testFile("test-client.pem")}" client_key = "${testFile("test-client.key")}"`;
  const server = `vault { address = "${vault.address}" ca_cert = "${ca}" }`;
  const logger = recordingLogger();
  const sink = `sink "file" { config { path = "${folder}/token" } }`;
  const login = `auto_auth { method "cert" { config { ${files} } } ${sink} }`;
  const settings = agentSettings(folder, server + login);
  const agent = new Agent(settings, logger);
  const ended = agent.run();
  try {
    await until("the agent logs in", () => vault.requests.length > 0 || undefined);
    copyFileSync(testFile("test-client.pem"), ca);
    await until("it no longer trusts the server", () =>
      logger.lines.find(({ message }) => /^could not renew the token: .* unknown authority/.test(message)),
    );
  } finally {
    await agent.stop("SIGTERM");
    await ended;
    rmSync(folder, { recursive: true });
  }
});

test("method aws signs who it is with its keys, for the server that it is meant for", async () => {
  await using vault = await FakeVault.start(({ url, body }) => {
    const {
      role,
      iam_request_headers: headers = "",
      iam_request_url: address = "",
    } = JSON.parse(body || "{}");
    const { authorization = "" } = JSON.parse(Buffer.from(headers, "base64").toString() || "{}");
    const isRight =
      url === "/v1/auth/aws/login" &&
      role === "web" &&
      Buffer.from(address, "base64").toString() === "https://sts.eu-central-1.amazonaws.com/" &&
      /Credential=AKIDEXAMPLE\/\d+\/eu-central-1\/sts\/.*x-vault-aws-iam-server-id/.test(authorization);
    return isRight ? { json: LOGIN } : { status: 400 };
  });
  const keys = 'access_key = "AKIDEXAMPLE" secret_key = "secret" metadata_endpoint = "off"';
  const config = `type = "iam" role = "web" region = "eu-central-1" header_value = "vault.example" ${keys}`;
  assert.equal(await sinkOf(vault, `method "aws" { config { ${config} } }`), "hidden");
});

test("method aws shows the identity document of its instance, with a nonce", async () => {
  const files: Readonly<Record<string, string>> = {
    "/latest/api/token": "session",
    "/latest/dynamic/instance-identity/document": '{"instanceId":"i-1"}',
    "/latest/dynamic/instance-identity/signature": "c2ln\nbmVk",
  };
  await using vault = await FakeVault.start(({ url, body, headers }) => {
    const isOpen = url === "/latest/api/token" || headers["x-aws-ec2-metadata-token"] === "session";
    if (url in files) return isOpen ? { text: files[url] ?? "" } : { status: 401 };
    const identity = Buffer.from('{"instanceId":"i-1"}').toString("base64");
    const expected = { role: "web", nonce: "kept", identity, signature: "c2lnbmVk" };
    return body === JSON.stringify(expected) ? { json: LOGIN } : { status: 400 };
  });
  const config = `type = "ec2" role = "web" nonce = "kept" metadata_endpoint = "${vault.address}"`;
  assert.equal(await sinkOf(vault, `method "aws" { config { ${config} } }`), "hidden");
});

test("method alicloud sends a question that its keys have signed", async () => {
  await using vault = await FakeVault.start(({ url, body }) => {
    const { role, identity_request_url: address = "" } = JSON.parse(body || "{}");
    const question = new URL(Buffer.from(address, "base64").toString() || "x:");
    const { Action, AccessKeyId, Signature } = Object.fromEntries(question.searchParams);
    const isRight =
      url === "/v1/auth/alicloud/login" &&
      role === "web" &&
      question.host === "sts.eu-central-1.aliyuncs.com";
    return isRight && Action === "GetCallerIdentity" && AccessKeyId === "LTAIEXAMPLE" && Signature
      ? { json: LOGIN }
      : { status: 400 };
  });
  const keys = 'access_key = "LTAIEXAMPLE" secret_key = "secret" metadata_endpoint = "off"';
  const config = `role = "web" region = "eu-central-1" ${keys}`;
  assert.equal(await sinkOf(vault, `method "alicloud" { config { ${config} } }`), "hidden");
});

test("credentials may be in files that PowerShell wrote", async () => {
  await using vault = await FakeVault.start(({ body }) =>
    body === '{"role_id":"shop","secret_id":"one"}' ? { json: LOGIN } : { status: 400 },
  );
  const folder = mkdtempSync(join(tmpdir(), "coffer-powershell-"));
  try {
    const file = (name: string, text: string) => {
      writeFileSync(join(folder, name), `\ufeff${text}\r\n`, "utf16le");
      return join(folder, name);
    };
    const config = `role_id_file_path = "${file("role", "shop")}" secret_id_file_path = "${file("secret", "one")}"`;
    assert.equal(await sinkOf(vault, `method "approle" { config { ${config} } }`), "hidden");
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test("a sink with wrap_ttl gets a wrapping token, and what it can be checked by", async () => {
  const wrapping = { token: "once", accessor: "a", ttl: 300, creation_path: "sys/wrapping/wrap" };
  let attempts = 0;
  await using vault = await FakeVault.start(({ url, body, headers }) => {
    if (url === "/v1/auth/jwt/login") return { json: LOGIN };
    assert.deepEqual([url, body], ["/v1/sys/wrapping/wrap", '{"token":"hidden"}']);
    assert.deepEqual([headers["x-vault-token"], headers["x-vault-wrap-ttl"]], ["hidden", "300s"]);
    // It is asked again until it is there.
    return ++attempts === 1 ? { status: 503 } : { json: { wrap_info: wrapping } };
  });
  const method = `method "jwt" { config { role = "a" path = "${testFile("test-ca.pem")}" remove_jwt_after_reading = false } }`;
  const text = await sinkOf(vault, method, 'wrap_ttl = "5m"');
  assert.match(text, /}\n$/);
  const { token, ttl, creation_path: path } = JSON.parse(text);
  assert.deepEqual([token, ttl, path], ["once", 300, "sys/wrapping/wrap"]);
});

for (const [method, expected] of [
  ['namespace = "team"', "team"],
  ['namespace = "root"', "root"],
  ['namespace = "root" mount_path = "team/auth/approle"', "team"],
  ['mount_path = "app/auth/approle"', "team/dev/app"],
  ["", "team/dev"],
]) {
  test(`a sink's token is wrapped in the namespace of the login: ${method || "default"}`, async (t) => {
    const folder = mkdtempSync(join(tmpdir(), "coffer-login-"));
    t.after(() => rmSync(folder, { recursive: true }));
    await using vault = await FakeVault.start(({ url }) =>
      url.endsWith("/wrap") ? { json: { wrap_info: { token: "once", ttl: 300 } } } : { json: LOGIN },
    );
    writeFileSync(join(folder, "role"), "r");
    const settings = agentSettings(
      folder,
      `vault { address = "${vault.address}" namespace = "team/dev" }
       exit_after_auth = true
       auto_auth {
         method "approle" { ${method} config { role_id_file_path = "${folder}/role" } }
         sink "file" { wrap_ttl = "5m" config { path = "${folder}/token" } }
       }`,
    );
    await new Agent(settings, recordingLogger()).run();
    const wrap = vault.requests.find(({ url }) => url === "/v1/sys/wrapping/wrap");
    assert.equal(wrap?.headers["x-vault-namespace"], `${expected}/`);
  });
}

const JWT = (more = "") =>
  `method "jwt" { ${more} config { role = "a" path = "${testFile("test-ca.pem")}" remove_jwt_after_reading = false } }`;

test("an agent whose credentials are used up goes on with the token in its sink", async () => {
  await using vault = await FakeVault.start(({ url, headers }) => {
    if (url === "/v1/auth/jwt/login") return { status: 400, json: { errors: ["invalid secret id"] } };
    assert.deepEqual([url, headers["x-vault-token"]], ["/v1/auth/token/lookup-self", "held"]);
    return { json: { data: { ttl: 3600, renewable: true } } };
  });
  assert.equal(await sinkOf(vault, JWT(), "", "held"), "held");
});

test("an agent that can log in does so, whatever its sink holds", async () => {
  await using vault = await FakeVault.start(({ url }) =>
    url === "/v1/auth/jwt/login" ? { json: LOGIN } : { status: 500 },
  );
  assert.equal(await sinkOf(vault, JWT(), "", "held"), "hidden");
});

test("a login with wrap_ttl gives the sink what the login's path can be checked by", async () => {
  await using vault = await FakeVault.start(({ url, headers }) => {
    assert.deepEqual([url, headers["x-vault-wrap-ttl"]], ["/v1/auth/jwt/login", "60s"]);
    return { json: { wrap_info: { token: "once", ttl: 60, creation_path: "auth/jwt/login" } } };
  });
  const { token, creation_path: path } = JSON.parse(await sinkOf(vault, JWT('wrap_ttl = "1m"')));
  assert.deepEqual([token, path], ["once", "auth/jwt/login"]);
});

test("a sink can be encrypted for the one reader whose public key lies in a file", async () => {
  await using vault = await FakeVault.start(() => ({ json: LOGIN }));
  const reader = new X25519Key();
  const folder = mkdtempSync(join(tmpdir(), "coffer-reader-"));
  const file = join(folder, "key.json");
  writeFileSync(file, JSON.stringify({ curve25519_public_key: encodeBase64(reader.publicKey) }));
  const encryption = `dh_type = "curve25519" dh_path = "${file}" aad = "pod 1"`;
  for (const derives of [false, true]) {
    const text = await sinkOf(vault, JWT(), `${encryption} derive_key = ${derives}`);
    const { curve25519_public_key: theirs, nonce, encrypted_payload: payload } = JSON.parse(text);
    const [agent = "", ...sealed] = [theirs, nonce, payload].map((part) => Buffer.from(part, "base64"));
    const secret = reader.secretWith(Buffer.from(agent));
    const key = derives ? keyOfSecret(secret, reader.publicKey, Buffer.from(agent)) : secret;
    const opened = open(key, Buffer.concat(sealed), Buffer.from("pod 1"));
    assert.equal(Buffer.from(opened ?? []).toString(), "hidden");
    assert.equal(open(key, Buffer.concat(sealed), Buffer.from("pod 2")), undefined);
  }
  rmSync(folder, { recursive: true });
});

test("the file of a wrapped secret ID is deleted only after it was unwrapped", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-login-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const [role, secret] = [join(folder, "role"), join(folder, "secret")];
  for (const path of [role, secret]) writeFileSync(path, "value");
  const data = { creation_path: "auth/approle/role/a/secret-id", secret_id: "unwrapped" };
  const wasThere: boolean[] = [];
  await using vault = await FakeVault.start(() => {
    wasThere.push(existsSync(secret));
    return wasThere.length === 1 ? { status: 503 } : { json: { ...LOGIN, data } };
  });
  const config = `role_id_file_path = "${role}" secret_id_file_path = "${secret}"
    secret_id_response_wrapping_path = "${data.creation_path}"`;
  assert.equal(
    await sinkOf(vault, `method "approle" { min_backoff = "10ms" config { ${config} } }`),
    "hidden",
  );
  assert.deepEqual(wasThere, [true, true, true, false]);
});

test("method alicloud accepts Vault's names for the secret key and the session token", async () => {
  await using vault = await FakeVault.start(({ body }) => {
    const address = Buffer.from(JSON.parse(body).identity_request_url, "base64").toString();
    return new URL(address).searchParams.get("SecurityToken") === "session"
      ? { json: LOGIN }
      : { status: 400 };
  });
  const keys = 'access_key = "STS.EXAMPLE" access_secret = "secret" access_token = "session"';
  const config = `role = "web" metadata_endpoint = "off" ${keys}`;
  assert.equal(
    await sinkOf(vault, `method "alicloud" { exit_on_err = true config { ${config} } }`),
    "hidden",
  );
});
