import assert from "node:assert/strict";
import { test } from "node:test";
import type { AgentKind } from "#apps/agent/settings/agent-settings.ts";
import { loadSettings } from "#apps/agent/settings/load-settings.ts";
import { formatProblem } from "#lib/config-reader/config-problem.ts";

function load(text: string, environment: Record<string, string> = {}, name = "agent.hcl", kind?: AgentKind) {
  const files = {
    facts: () => ({ kind: "file", mode: 0o600, isOwn: true, isMount: false, realPath: name }) as const,
    read: () => new TextEncoder().encode(text),
    list: () => undefined,
  };
  const { settings, errors, warnings, notes } = loadSettings({
    ...(kind && { kind }),
    paths: [name],
    environment,
    files,
  });
  const [rejections, advice, remarks] = [errors, warnings, notes].map((list) => list.map(formatProblem));
  return { settings, errors: rejections ?? [], warnings: advice ?? [], notes: remarks };
}

const SINK = 'sink "file" { config { path = "/tmp/t" } }';
const LOGIN = `auto_auth {
  method "kubernetes" { config { role = "app" } }
  ${SINK}
}`;

test("HCL as people write it", () => {
  const { settings, errors } = load(`
    vault { address = "https://vault:8200" retry { num_retries = -1 } }
    auto_auth {
      method "approle" {
        mount_path = "auth/machines"
        min_backoff = "2s"
        config {
          role_id_file_path = "/role"
          secret_id_file_path = "/secret"
          remove_secret_id_file_after_reading = false
        }
      }
      sink "file" { config { path = "/a" } }
      sink "file" { wrap_ttl = "5m" config { path = "/b" mode = 0600 uid = 1000 gid = -1 } }
    }
    template { source = "a.ctmpl" destination = "/out/a" perms = 0440 wait { min = "1s" } }
    template { contents = "x" destination = "/out/b" command = "pkill -HUP app" }`);
  assert.deepEqual(errors, []);
  assert.equal(settings?.vault.address, "https://vault:8200");
  assert.equal(settings?.vault.retries, 0);
  assert.equal(settings?.autoAuth?.method.mountPath, "auth/machines");
  assert.equal(settings?.autoAuth?.method.minBackoffMs, 2000);
  assert.equal(settings?.autoAuth?.method.config.get("remove_secret_id_file_after_reading"), "false");
  assert.deepEqual(settings?.autoAuth?.sinks, [
    { path: "/a", mode: 0o640, user: "", group: "", wrapMs: undefined, encryption: undefined },
    { path: "/b", mode: 0o600, user: "1000", group: "", wrapMs: 300_000, encryption: undefined },
  ]);
  const [first, second] = settings?.templates ?? [];
  assert.equal(first?.permissions, 0o440);
  assert.deepEqual(first?.wait, { minMs: 1000, maxMs: 4000 });
  assert.deepEqual(second?.command?.words, ["/bin/sh", "-c", "pkill -HUP app"]);
});

test("what templates of consul-template say beside that", () => {
  const { settings, errors, warnings } = load(`${LOGIN}
    template {
      contents = "x" destination = "/a" wait = "5s:20s" error_fatal = false function_denylist = ["sprig_*", "env"]
      exec {
        command = ["reload", "-q"] timeout = "10s" kill_signal = "INT" kill_timeout = "2s"
        env { pristine = true custom = ["MODE=fast"] }
      }
    }
    template { contents = "x" destination = "/b" wait = "2s" exec { enabled = false command = ["never"] } }`);
  assert.deepEqual([errors, warnings], [[], []]);
  const [first, second] = settings?.templates ?? [];
  assert.deepEqual(first?.wait, { minMs: 5000, maxMs: 20_000 });
  assert.deepEqual([first?.isErrorFatal, first?.deniedFunctions], [false, ["sprig_*", "env"]]);
  assert.deepEqual(first?.command, {
    words: ["reload", "-q"],
    timeoutMs: 10_000,
    killSignal: "SIGINT",
    killAfterMs: 2000,
    environment: { isPristine: true, custom: ["MODE=fast"], allowed: [], denied: [] },
  });
  assert.deepEqual([second?.wait, second?.command], [{ minMs: 2000, maxMs: 8000 }, undefined]);
});

test("JSON as the injector writes it", () => {
  const text = JSON.stringify({
    auto_auth: {
      method: {
        type: "kubernetes",
        mount_path: "auth/kubernetes",
        config: { role: "cart", token_path: "/var/run/secrets/kubernetes.io/serviceaccount/token" },
      },
      sink: [{ type: "file", config: { path: "/home/vault/.vault-token" } }],
    },
    exit_after_auth: true,
    pid_file: "/home/vault/.pid",
    vault: { address: "https://vault.vault.svc:8200", tls_skip_verify: true },
    template: [{ destination: "/vault/secrets/redis", contents: "x", perms: "0440", left_delimiter: "{{" }],
    template_config: { exit_on_retry_failure: true, lease_renewal_threshold: 0.75 },
  });
  const { settings, errors, warnings } = load(text, {}, "config.json");
  assert.deepEqual([errors, warnings], [[], []]);
  assert.equal(settings?.autoAuth?.method.type, "kubernetes");
  assert.equal(settings?.autoAuth?.sinks[0]?.path, "/home/vault/.vault-token");
  assert.equal(settings?.templates[0]?.permissions, 0o440);
  assert.equal(settings?.templateConfig.leaseThreshold, 0.75);
});

test("Vault's variables take precedence over the file, and apply without a block", () => {
  const environment = { VAULT_ADDR: "http://127.0.0.1:1" };
  assert.equal(
    load(`${LOGIN}\nvault { address = "http://a" }`, environment).settings?.vault.address,
    "http://127.0.0.1:1",
  );
  assert.equal(load(LOGIN, environment).settings?.vault.address, "http://127.0.0.1:1");
});

test("the injector's variables set how long and how often the agent asks", () => {
  const environment = { VAULT_CLIENT_TIMEOUT: "5s", VAULT_MAX_RETRIES: "0" };
  const { vault } = load(LOGIN, environment).settings ?? {};
  assert.deepEqual([vault?.timeoutMs, vault?.retries], [5000, 0]);
  assert.equal(load(`${LOGIN} vault { retry { num_retries = 0 } }`).settings?.vault.retries, 12);
});

test("who names no server is told which one is asked", () => {
  const { settings, notes } = load(LOGIN);
  assert.equal(settings?.vault.address, "https://127.0.0.1:8200");
  assert.match(notes?.join() ?? "", /vault\.address: is not set, and neither is VAULT_ADDR: using https/);
  assert.deepEqual(load(LOGIN, { VAULT_ADDR: "http://vault" }).notes, []);
});

test("a sink's additional data may come from a variable", () => {
  const sink = `sink "file" {
    dh_type = "curve25519"
    dh_path = "/key"
    aad_env_var = "POD"
    config { path = "/t" }
  }`;
  const { settings, errors } = load(LOGIN.replace(SINK, sink), { POD: "pod 1" });
  assert.deepEqual(errors, []);
  assert.equal(settings?.autoAuth?.sinks[0]?.encryption?.associatedData, "pod 1");
});

test("an unknown key is a warning with its place", () => {
  const { settings, warnings } = load(
    `${LOGIN}\ntemplate {\n  contents = "x"\n  destinaton = "/a"\n  destination = "/a"\n}`,
  );
  assert.ok(settings);
  assert.deepEqual(warnings, ["agent.hcl:7: template.destinaton: unknown key; did you mean destination?"]);
});

test("a listener can demand certificates of its clients, and the log file is put aside", () => {
  const { settings, errors } = load(`${LOGIN}
    log_file = "/var/log/agent/" log_rotate_bytes = 1048576 log_rotate_max_files = 3
    listener "tcp" {
      tls_cert_file = "/a" tls_key_file = "/b" tls_client_ca_file = "/c" tls_require_and_verify_client_cert = true
    }`);
  assert.deepEqual(errors, []);
  assert.equal(settings?.listeners[0]?.tls?.clientCertificates, "required");
  assert.deepEqual([settings?.log.rotateBytes, settings?.log.rotateMaxFiles], [1_048_576, 3]);
});

test("a proxy needs no login, and says that it writes no templates", () => {
  const listener = 'listener "tcp" { address = "127.0.0.1:8100" tls_disable = true }';
  const template = 'template { destination = "/a" contents = "x" }';
  const { settings, warnings } = load(`${listener} ${template}`, {}, "proxy.hcl", "proxy");
  assert.deepEqual([settings?.autoAuth, settings?.templates], [undefined, []]);
  assert.match(warnings.join(), /proxy\.hcl:1: template: has no effect/);
});

const LISTENER = 'listener "unix" { address = "/a" }';
const REJECTED: [what: string, text: string, expected: RegExp][] = [
  ["no login", "", /auto_auth: is missing/],
  [
    "a token of its own without a login",
    `${LISTENER} cache { use_auto_auth_token = true }`,
    /auto_auth: is miss/,
  ],
  ["a broker without a login", "broker {}", /auto_auth: is missing/],
  ["half a certificate", `${LOGIN} broker { tls_cert_file = "/a" }`, /broker\.tls_key_file: is missing/],
  ["an unknown method", `auto_auth { method "magic" {} ${SINK} }`, /method\.type: must be one of token_file/],
  ["a method without its role", `auto_auth { method "kubernetes" {} ${SINK} }`, /config\.role: is missing/],
  [
    "a wrapped login with a template",
    `auto_auth { method "kubernetes" { wrap_ttl = "5m" config { role = "app" } } ${SINK} }
     template { contents = "x" destination = "/a" }`,
    /auto_auth: has wrap_ttl in method, which leaves no token for templates/,
  ],
  [
    "a wrapped token file",
    `auto_auth { method "token_file" { wrap_ttl = "5m" config { token_file_path = "/t" } } ${SINK} }`,
    /method\.wrap_ttl: is rejected: token_file has no login response to wrap/,
  ],
  [
    "encryption for nobody",
    `auto_auth { method "kubernetes" { config { role = "app" } } sink "file" { dh_type = "curve25519" config { path = "/t" } } }`,
    /sink\.dh_path: is missing: encryption requires dh_type and dh_path/,
  ],
  [
    "a wait that is none",
    `${LOGIN} template { contents = "x" destination = "/a" wait = "soon" }`,
    /template\.wait: must be a block with min and max, or a string such as "5s:20s"/,
  ],
  [
    "nothing to do",
    'auto_auth { method "token_file" { config { token_file_path = "/t" } } }',
    /nothing to do/,
  ],
  ["a template without a text", `${LOGIN} template { destination = "/a" }`, /template\.contents: is missing/],
  [
    "permissions that are none",
    `${LOGIN} template { contents = "" destination = "/a" perms = 640 }`,
    /such as 0640/,
  ],
  ["an address that is none", `${LOGIN} vault { address = "vault" }`, /vault\.address: cannot be used/],
  ["variables without a program", `${LOGIN} env_template "A" { contents = "" }`, /requires an exec block/],
  [
    "files beside a program",
    `${LOGIN} exec { command = ["x"] } env_template "A" { contents = "" } template { contents = "" destination = "/a" }`,
    /cannot be combined with exec/,
  ],
];
for (const [what, text, expected] of REJECTED) {
  test(`refused: ${what}`, () => {
    const { settings, errors } = load(text);
    assert.equal(settings, undefined);
    assert.match(errors.join("\n"), expected);
  });
}

test("headers that cannot be sent are refused without their values", () => {
  const server = 'vault { address = "https://vault:8200" }';
  const errorsFor = (VAULT_HEADERS: string) => load(server + LOGIN, { VAULT_HEADERS }).errors.join();
  assert.equal(errorsFor('{"X-Proxy": "a"}'), "");
  assert.match(errorsFor('{"X-Proxy": "hidden"'), /VAULT_HEADERS.*must be a JSON object of strings/);
  assert.doesNotMatch(errorsFor('{"X-Proxy": "hidden"'), /hidden/);
  assert.match(errorsFor('{"X-Vault-Token": "hidden"}'), /contains X-Vault-Token: Vault headers have/);
});

for (const [given, mountPath] of [
  ["oauth/machines", "auth/oauth/machines"],
  ["/auth/machines/", "auth/machines"],
  ["team/auth/machines", "team/auth/machines"],
])
  test(`mount_path ${given} logs in at ${mountPath}`, () => {
    const { settings } = load(LOGIN.replace("{ config { role", `{ mount_path = "${given}" config { role`));
    assert.equal(settings?.autoAuth?.method.mountPath, mountPath);
  });

test("a file sink takes Vault's owner and group", () => {
  const withSink = (keys: string) => load(LOGIN.replace('"/tmp/t"', `"/tmp/t" ${keys}`));
  const [sink] = withSink("owner = 1000 group = 2000").settings?.autoAuth?.sinks ?? [];
  assert.deepEqual([sink?.user, sink?.group], ["1000", "2000"]);
  assert.match(withSink("owner = 1000 uid = 0").errors.join(), /uid: conflicts with owner/);
});

test("an empty address or choice means the default", () => {
  const { settings, errors } = load(`${LOGIN}\nlog_format = ""\nvault { address = "" }`);
  assert.deepEqual(errors, []);
  assert.equal(settings?.vault.address, "https://127.0.0.1:8200");
});

test("a template's label is ignored, as in Vault Agent", () => {
  const { settings } = load(`${LOGIN} template "db" { contents = "a" destination = "/out/a" }`);
  assert.equal(settings?.templates[0]?.destination, "/out/a");
});

test("max_connections_per_host = 0 uses the default", () => {
  const { settings } = load(`${LOGIN} template_config { max_connections_per_host = 0 }`);
  assert.deepEqual(settings, load(LOGIN).settings);
});

test("blocks may be named, typed in any case, and have empty contents beside a source", () => {
  const { settings, errors, warnings } = load(
    JSON.stringify({
      auto_auth: {
        method: { main: { type: "kubernetes", config: { role: "app" } } },
        sink: { File: { config: { path: "/a" } }, other: { type: "file", config: { path: "/b" } } },
      },
      listener: { default: { type: "tcp", tls_disable: true } },
      template: {
        db: { source: "db.ctmpl", contents: "", destination: "/out/db" },
        cache: { contents: "a", destination: "/out/cache" },
      },
    }),
    {},
    "agent.json",
  );
  assert.deepEqual([...errors, ...warnings], []);
  assert.deepEqual([settings?.autoAuth?.sinks.length, settings?.listeners.length], [2, 1]);
  assert.deepEqual(
    settings?.templates.map(({ source, contents }) => [source, contents]),
    [
      ["db.ctmpl", undefined],
      [undefined, "a"],
    ],
  );
});

test("sinks is a list of sinks or of sink blocks, and anything else is an error", () => {
  const withSinks = (value: string) => load(LOGIN.replace(SINK, `sinks = ${value}`));
  const file = (path: string): string => `{ type = "file", config = { path = "${path}" } }`;
  const { settings, errors, warnings } = withSinks(`[${file("/a")}, { sink = ${file("/b")} }]`);
  assert.deepEqual([...errors, ...warnings], []);
  assert.deepEqual(
    settings?.autoAuth?.sinks.map(({ path }) => path),
    ["/a", "/b"],
  );
  for (const value of ['{ sink = "file" }', '{ sink = ["file"] }', '["file"]'])
    assert.match(withSinks(value).errors.join(), /auto_auth\.sink/, value);
});

test("VAULT_NAMESPACE that differs from the method's namespace causes a warning", () => {
  const login = LOGIN.replace("config {", 'namespace = "a" config {');
  const { settings, warnings } = load(login, { VAULT_NAMESPACE: "a/b" });
  assert.deepEqual([settings?.vault.namespace, settings?.autoAuth?.method.namespace], ["a/b", "a"]);
  assert.match(warnings.join(), /VAULT_NAMESPACE.*logging in to "a" and using "a\/b" for other requests/);
  assert.deepEqual(load(login, { VAULT_NAMESPACE: "a/" }).warnings, []);
  assert.deepEqual(load(LOGIN, { VAULT_NAMESPACE: "a" }).warnings, []);
  assert.deepEqual(load(`vault { namespace = "a/b" }\n${login}`).warnings, []);
});

test("a listener address may be a go-sockaddr template", () => {
  const address = JSON.stringify(
    '{{ GetAllInterfaces | include "network" "127.0.0.1/32" | attr "address" }}:8100',
  );
  const { settings, errors } = load(`listener "tcp" { address = ${address} tls_disable = true }`);
  assert.deepEqual(errors, []);
  assert.deepEqual(settings?.listeners[0]?.place, { host: "127.0.0.1", port: 8100 });
});

test("the zero values of generated configurations mean the defaults", () => {
  const { settings, errors } = load(`${LOGIN}
    template_config { static_secret_render_interval = 0 }
    api_proxy { use_auto_auth_token = 0 }
    template { contents = "x" destination = "/a" exec { command = [] } }
    template { contents = "x" destination = "/b" command = [""] }`);
  assert.deepEqual(errors, []);
  assert.equal(settings?.templateConfig.staticSecretIntervalMs, 300_000);
  assert.equal(settings?.ownToken, "never");
  assert.deepEqual(
    settings?.templates.map(({ command }) => command),
    [undefined, undefined],
  );
});

test("proxy settings that Vault accepts", () => {
  const withMode = (mode: string) =>
    load(`listener "unix" { address = "/s" socket_mode = ${mode} }
      api_proxy { use_auto_auth_token = "" }
      cache { static_secret_token_capability_refresh_behavior = "optimistic" }`);
  const modes = {
    "660": 0o660,
    "0660": 0o660,
    '"660"': 0o660,
    "432": 0o660,
    "440": 0o440,
    "400": 0o400,
    "384": 0o600,
    '""': undefined,
  };
  for (const [text, mode] of Object.entries(modes)) {
    const { settings, errors, warnings } = withMode(text);
    assert.deepEqual([errors, warnings, settings?.ownToken], [[], [], "never"]);
    assert.deepEqual(settings?.listeners[0]?.place, { socketPath: "/s", mode, user: "", group: "" });
  }
  assert.match(withMode("680").errors.join(), /socket_mode.*must be a file mode/);
});

test("a Unix listener rejects a client certificate requirement that it cannot enforce", () => {
  const errorsOf = (body: string): string =>
    load(`${LOGIN}\nlistener "unix" { address = "/x" ${body} }`).errors.join();
  const key = "tls_require_and_verify_client_cert";
  assert.match(errorsOf(`${key} = true`), /tls_require_and_verify_client_cert: is rejected/);
  assert.equal(errorsOf(`${key} = false`), "");
  assert.equal(errorsOf(`${key} = true tls_disable = true`), "");
});

test("the cert method warns that tls_skip_verify disables its ca_cert", () => {
  const login = `auto_auth { method "cert" { config { ca_cert = "/ca.pem" } } ${SINK} }`;
  assert.deepEqual(load(login).warnings, []);
  assert.match(
    load(`vault { tls_skip_verify = true }\n${login}`).warnings.join(),
    /ca_cert .* has no effect: tls_skip_verify/,
  );
});

for (const [environment, mode] of [
  [{}, undefined],
  [{ KUBERNETES_SERVICE_HOST: "10.0.0.1" }, 0o644],
  [{ VAULT_CONFIG: "e30=" }, 0o644],
] as const)
  test(`new files are ${mode ? "" : "not "}readable by all with ${JSON.stringify(environment)}`, () => {
    const { settings } = load(`${LOGIN}\ntemplate { destination = "/a" contents = "a" }`, environment);
    assert.deepEqual(
      settings?.templates.map((one) => one.newPermissions),
      [mode],
    );
  });
