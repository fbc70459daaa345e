import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { nodeSettings } from "#apps/server/main/node-settings.ts";
import type { ListenerOptions } from "#config/listener.ts";
import { sanitizedConfig } from "#config/sanitized.ts";
import { formatHostPort } from "#lib/base/host-port.ts";
import { accept, decide, lines } from "./decide.ts";

function listener(body: string, more = ""): ListenerOptions {
  const [first] = accept(text(body, more)).listeners;
  assert.ok(first);
  return first;
}

function text(body: string, more = ""): string {
  return `storage "inmem" {}\nlistener "tcp" {\n${body}\n}\n${more}`;
}

const PLAIN = "tls_disable = true";
const TLS = 'tls_cert_file = "/c" tls_key_file = "/k"';

describe("TLS", () => {
  test("suites keep Go's names in the file and OpenSSL's in the options, TLS 1.3 always on", () => {
    const { tls } = listener(
      `${TLS} tls_cipher_suites = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305"`,
    );
    assert.equal(
      tls?.ciphers,
      "ECDHE-RSA-AES128-GCM-SHA256:ECDHE-ECDSA-CHACHA20-POLY1305:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256:TLS_AES_128_GCM_SHA256",
    );
  });

  test("legacy suites next to a secure one are ignored with a warning that names them", () => {
    const secure = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";
    const legacy = "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA, TLS_RSA_WITH_AES_256_GCM_SHA384";
    const { config, warnings } = decide(text(`${TLS} tls_cipher_suites = "${legacy},${secure}"`));
    assert.deepEqual(config?.listeners[0]?.tls, listener(`${TLS} tls_cipher_suites = "${secure}"`).tls);
    assert.deepEqual(lines(warnings), [
      `a.hcl:3: listener.tcp.tls_cipher_suites: these insecure suites are ignored: ${legacy}`,
    ]);
  });

  test("an unsupported setting is accepted if it is empty", () => {
    assert.deepEqual(listener(`${TLS} chroot_namespace = ""`), listener(TLS));
  });

  test("empty versions and suites select the defaults", () => {
    const empty = 'tls_min_version = "" tls_max_version = "" tls_cipher_suites = ""';
    assert.deepEqual(listener(`${TLS} ${empty}`).tls, listener(TLS).tls);
  });

  test("clients are asked for a certificate, never asked, or must have one", () => {
    assert.equal(listener(TLS).tls?.clientCertificates, "optional");
    assert.equal(listener(`${TLS} tls_disable_client_certs = true`).tls?.clientCertificates, "disabled");
    const required = listener(
      `${TLS} tls_require_and_verify_client_cert = "true" tls_client_ca_file = "/ca"`,
    ).tls;
    assert.deepEqual([required?.clientCertificates, required?.clientCaFile], ["required", "/ca"]);
  });

  test("files are watched unless told otherwise", () => {
    assert.equal(listener(TLS).tls?.reloadIntervalMs, 10_000);
    assert.equal(listener(`${TLS} tls_auto_reload_interval = "30s"`).tls?.reloadIntervalMs, 30_000);
    assert.equal(listener(`${TLS} tls_auto_reload = false`).tls?.reloadIntervalMs, undefined);
  });

  test("groups of key exchange, Go's names to OpenSSL's", () => {
    const { tls } = listener(`${TLS} tls_key_exchange_preferences = ["X25519MLKEM768", "CurveP256"]`);
    assert.equal(tls?.keyExchangeGroups, "X25519MLKEM768:P-256");
  });

  test("plain HTTP on an address others can reach warns, on loopback it does not", () => {
    const warnings = (address: string): readonly string[] =>
      lines(decide(text(`address = "${address}" ${PLAIN}`, 'api_addr = "http://x:1"')).warnings);
    assert.deepEqual(warnings("127.0.0.1:8200"), []);
    assert.deepEqual(warnings("[::1]:8200"), []);
    for (const address of ["0.0.0.0:8200", ":8200", "10.0.0.1:8200", "node1:8200"]) {
      assert.deepEqual(warnings(address), [
        "a.hcl:3: listener.tcp.tls_disable: tokens and secrets are sent over the network in plain text, because this is not a loopback address",
      ]);
    }
  });
});

describe("custom response headers", () => {
  const rules = (body: string): unknown =>
    listener(`${PLAIN}\ncustom_response_headers {\n${body}\n}`).responseHeaders;

  test("values of one header are joined, as in Vault", () => {
    assert.deepEqual(
      rules(
        '"default" = { "Strict-Transport-Security" = ["max-age=1", " domains "] }\n"2xx" = { "X-A" = ["b", ""] }',
      ),
      [
        { status: "default", headers: [{ name: "Strict-Transport-Security", value: "max-age=1; domains" }] },
        { status: "2xx", headers: [{ name: "X-A", value: "b" }] },
      ],
    );
  });

  test("Strict-Transport-Security is sent unless given", () => {
    const standard = { name: "Strict-Transport-Security", value: "max-age=31536000; includeSubDomains" };
    assert.deepEqual(listener(PLAIN).responseHeaders, [{ status: "default", headers: [standard] }]);
  });

  test("names beginning X-Vault- are reserved: not sent, and said so", () => {
    const body = `${PLAIN}\ncustom_response_headers { "200" = { "x-vAult-Mine" = ["1"] "X-Ok" = ["1"] } }`;
    const { config, warnings } = decide(text(body));
    assert.deepEqual(config?.listeners[0]?.responseHeaders[0]?.headers, [{ name: "X-Ok", value: "1" }]);
    assert.deepEqual(lines(warnings), [
      "a.hcl:4: listener.tcp.custom_response_headers: cannot set x-vAult-Mine: names that start with X-Vault- are reserved",
    ]);
  });
});

describe("proxies that may report a request's origin", () => {
  test("nobody, unless named", () => assert.equal(listener(PLAIN).forwardedFor, undefined));

  test("addresses become networks; clients and nodes that use no proxy get in unless that is forbidden", () => {
    const body = `${PLAIN} x_forwarded_for_authorized_addrs = "10.0.0.1, 192.168.0.0/16,::1" x_forwarded_for_hop_skips = "1"`;
    assert.deepEqual(listener(body).forwardedFor, {
      authorizedCidrs: ["10.0.0.1/32", "192.168.0.0/16", "::1/128"],
      hopSkips: 1,
      rejectsNotPresent: false,
      rejectsNotAuthorized: false,
    });
    const strict = "x_forwarded_for_reject_not_present = true x_forwarded_for_reject_not_authorized = true";
    const { rejectsNotPresent, rejectsNotAuthorized } = listener(`${body} ${strict}`).forwardedFor ?? {};
    assert.deepEqual(
      { rejectsNotPresent, rejectsNotAuthorized },
      { rejectsNotPresent: true, rejectsNotAuthorized: true },
    );
  });

  test("a header for the client's certificate, under Vault's or OpenBao's decoder names", () => {
    const proxies =
      'x_forwarded_for_authorized_addrs = ["10.0.0.0/8"] x_forwarded_for_client_cert_header = "Client-Cert"';
    const vaults = listener(`${PLAIN} ${proxies} x_forwarded_for_client_cert_header_decoders = "URL,DER"`);
    const openBaos = listener(`${PLAIN} ${proxies} x_forwarded_for_client_cert_decoders = ["URL", "PEM"]`);
    assert.deepEqual(vaults.clientCertificateHeader, openBaos.clientCertificateHeader);
    assert.deepEqual(vaults.clientCertificateHeader?.decoders, ["URL", "PEM"]);
    assert.equal(vaults.clientCertificateHeader?.name, "client-cert");
  });
});

describe("endpoints that need no token", () => {
  test("neither rekey nor generate-root, unless the listener or the top level says so", () => {
    const access = (body: string, more = ""): unknown => {
      const { rekeyWithoutToken, generateRootWithoutToken } = listener(`${PLAIN} ${body}`, more).access;
      return [rekeyWithoutToken, generateRootWithoutToken];
    };
    assert.deepEqual(access(""), [false, false]);
    assert.deepEqual(access("disable_unauthed_rekey_endpoints = false"), [true, false]);
    assert.deepEqual(access('disable_unauthed_generate_root_endpoints = "false"'), [false, true]);
    assert.deepEqual(access("", 'enable_unauthenticated_access = ["generate-root"]'), [false, true]);
    assert.deepEqual(access("", 'enable_unauthenticated_access = ["rekey", "generate-root"]'), [true, true]);
  });

  test("metrics and requests in flight each by its own block", () => {
    const { access } = listener(
      `${PLAIN}\ntelemetry { unauthenticated_metrics_access = true }\ninflight_requests_logging { unauthenticated_in_flight_requests_access = true }`,
    );
    assert.deepEqual([access.metricsWithoutToken, access.inFlightRequestsWithoutToken], [true, true]);
    assert.equal(listener(`${PLAIN}\ntelemetry { disallow_metrics = true }`).access.metrics, "none");
  });
});

test("limits follow the listener, then the top level, then Vault", () => {
  const limits = listener(
    `${PLAIN} max_request_size = "1MiB" max_json_depth = 10`,
    'default_max_request_duration = "5s"',
  ).limits;
  assert.deepEqual(
    [limits.maxRequestBytes, limits.maxRequestDurationMs, limits.json.maxDepth],
    [1_048_576, 5000, 10],
  );
  const own = listener(
    `${PLAIN} max_request_duration = "7s" max_request_size = 0`,
    'default_max_request_duration = "5s"',
  ).limits;
  assert.deepEqual([own.maxRequestBytes, own.maxRequestDurationMs], [33_554_432, 7000]);
});

test("two listeners cannot share an address, openly or through every interface", () => {
  const two = (first: string, second: string): readonly string[] =>
    lines(
      decide(
        `storage "inmem" {}\nlistener "tcp" { address = "${first}" ${PLAIN} }\nlistener "tcp" { address = "${second}" ${PLAIN} }\napi_addr = "http://x:1"`,
      ).errors,
    );
  assert.deepEqual(two("127.0.0.1:8200", "127.0.0.1:8200"), [
    "a.hcl:3: listener.tcp.address: is already used by the listener at 127.0.0.1:8200",
  ]);
  assert.deepEqual(two("0.0.0.0:8200", "127.0.0.1:8200"), [
    "a.hcl:3: listener.tcp.address: is already used by the listener at 0.0.0.0:8200",
  ]);
  assert.deepEqual(two("127.0.0.1:8200", "127.0.0.2:8200"), []);
});

test("a second listener cannot take a cluster port of the first", () => {
  const errors = (storage: string, port: number): string =>
    lines(
      decide(
        `${storage}\nlistener "tcp" { address = "127.0.0.1:8200" ${PLAIN} }\nlistener "tcp" { address = "127.0.0.1:${port}" ${PLAIN} }`,
      ).errors,
    ).join();
  const raft = 'storage "raft" { path = "/data" }';
  assert.match(errors(raft, 8201), /127.0.0.1:8201, which is another listener's cluster_address/);
  assert.match(errors(raft, 8202), /127.0.0.1:8202, which is another listener's forwarding_address/);
  assert.equal(errors(raft, 8203), "");
  assert.equal(errors('storage "inmem" {}', 8202), "");
});

test("a socket takes the settings of Vault, and the node's addresses follow from the first port", () => {
  const socket = `listener "unix" { address = "/run/api.sock" socket_mode = "0660" socket_group = "apps" tls_disable = true }`;
  const port = `listener "tcp" { address = "127.0.0.1:9200" ${PLAIN} }`;
  const { listeners, addresses } = accept(`storage "inmem" {}\n${socket}\n${port}`);
  const place = { socketPath: "/run/api.sock", mode: 0o660, user: "", group: "apps" };
  assert.deepEqual(listeners[0]?.socket, place);
  assert.equal(addresses.apiAddr, "http://127.0.0.1:9200");
  assert.equal(accept(`storage "inmem" {}\n${socket}`).addresses.apiAddr, "http://127.0.0.1:8200");
});

test("a type key replaces or overrides the label of a listener or lockout", () => {
  const tcp = { type: "tcp", address: "127.0.0.1:9200", tls_disable: true };
  const json = (listener: unknown): string => JSON.stringify({ storage: { inmem: {} }, listener });
  const hcl = (label: string): string =>
    `storage "inmem" {}\nlistener ${label} { type = "tcp" address = "127.0.0.1:9200" ${PLAIN} }`;
  for (const text of [json({ default: tcp }), json([tcp]), json(tcp), hcl(""), hcl('"main"')]) {
    const decision = decide(text);
    assert.deepEqual(lines([...decision.errors, ...decision.warnings]), [], text);
    assert.ok(decision.config);
    assert.equal(decision.config.listeners[0]?.address.port, 9200);
    assert.match(JSON.stringify(sanitizedConfig(decision.config, decision).listeners), /^\[\{"type":"tcp"/);
  }
  const both = accept(json({ default: tcp, local: { type: "unix", address: "/run/a.sock" } }));
  assert.equal(both.listeners[1]?.socket?.socketPath, "/run/a.sock");
  const lockouts = accept(text(PLAIN, 'user_lockout { type = "ldap" lockout_threshold = 2 }')).userLockouts;
  assert.deepEqual([lockouts.ldap?.threshold, lockouts.userpass?.threshold], [2, 5]);
  for (const untyped of [{ address: "127.0.0.1:9200" }, { tcp: ["a"] }, { default: {} }])
    assert.match(lines(decide(json(untyped)).errors).join(), /with a name in quotes|only "tcp" and "unix"/);
});

test("a node binds the cluster ports of the listener that peers reach at cluster_addr", () => {
  const file = (clusterAddr: string, addresses: readonly string[]): string =>
    `storage "raft" { path = "/data" }\ncluster_addr = "https://${clusterAddr}"\n${addresses
      .map((address) => `listener "tcp" { address = "${address}" ${TLS} }`)
      .join("\n")}`;
  for (const [clusterAddr, addresses, expected] of [
    ["10.0.0.5:8201", ["127.0.0.1:8200", "10.0.0.5:8200"], "10.0.0.5:8201 10.0.0.5:8202"],
    ["10.0.0.5:8201", ["192.0.2.1:8200", "10.0.0.5:8200"], "10.0.0.5:8201 10.0.0.5:8202"],
    ["10.0.0.5:8201", ["127.0.0.1:8199", "0.0.0.0:8200"], "0.0.0.0:8201 0.0.0.0:8202"],
    ["node1.example.com:8201", ["[::1]:8200", "10.0.0.5:8200"], "10.0.0.5:8201 10.0.0.5:8202"],
    ["localhost:8201", ["127.0.0.1:8200", "10.0.0.5:8200"], "127.0.0.1:8201 127.0.0.1:8202"],
    // Behind a sidecar, and behind a port mapping.
    ["10.0.0.5:8201", ["127.0.0.1:8200", "0.0.0.0:9102"], "127.0.0.1:8201 127.0.0.1:8202"],
    ["10.0.0.5:18201", ["0.0.0.0:8200", "127.0.0.1:8100"], "0.0.0.0:8201 0.0.0.0:8202"],
  ] as const) {
    const machine = { processors: 2, memoryBytes: 2 ** 30 };
    const bound = nodeSettings(accept(file(clusterAddr, addresses)), machine, "/data").addresses;
    assert.equal([bound.listen, bound.listenForwarding].map(formatHostPort).join(" "), expected);
  }
  const clash = decide(file("10.0.0.5:8201", ["10.0.0.5:8202", "10.0.0.5:8200"]));
  assert.match(lines(clash.errors).join(), /10.0.0.5:8202, which is another listener's forwarding_address/);
});

test("cluster addresses may clash with the API address only with file storage", () => {
  for (const [own, top] of [
    ["", 'api_addr = "http://0.0.0.0:8200"\ncluster_addr = "http://0.0.0.0:8200"'],
    // A container whose port 8200 is published as 8201 or 8202.
    ["", 'api_addr = "http://localhost:8201"'],
    ["", 'api_addr = "http://localhost:8202"\ncluster_addr = "http://localhost:8201"'],
    ['cluster_address = "127.0.0.1:8200"', ""],
  ]) {
    const errors = (storage: string): number =>
      decide(`storage "${storage}" { path = "/data" }\nlistener "tcp" { ${PLAIN} ${own} }\n${top}`).errors
        .length;
    assert.deepEqual([errors("file"), errors("raft")], [0, 1], `${own}${top}`);
  }
});

test("a listener at every IPv4 address can share its port with one at an IPv6 address", () => {
  const errors = (first: string, second: string): string => {
    const other = `listener "tcp" { address = "${second}:8200" ${TLS} }`;
    return lines(decide(text(`address = "${first}:8200" ${TLS}`, other)).errors).join();
  };
  assert.equal(errors("0.0.0.0", "[::1]"), "");
  assert.equal(errors("[2001:db8::5]", "0.0.0.0"), "");
  for (const host of ["[::]", "[::0]", "[::ffff:10.0.0.5]", "10.0.0.5", "localhost"])
    assert.match(errors("0.0.0.0", host), /is already used/, host);
  assert.match(errors("[::]", "[::1]"), /is already used/);
});

test("the default cluster_addr skips a loopback listener that does not serve api_addr", () => {
  for (const [apiAddr, addresses, expected] of [
    ["10.0.0.5:8200", ["127.0.0.1:8100", "10.0.0.5:8200"], "10.0.0.5:8201 10.0.0.5:8201"],
    ["node1.example.com:8200", ["127.0.0.1:8100", "0.0.0.0:8200"], "node1.example.com:8201 0.0.0.0:8201"],
    ["10.0.0.5:8200", ["0.0.0.0:8100", "10.0.0.5:8200"], "10.0.0.5:8101 0.0.0.0:8101"],
    ["127.0.0.1:8200", ["127.0.0.1:8100", "0.0.0.0:8200"], "127.0.0.1:8101 127.0.0.1:8101"],
    // Behind a sidecar.
    ["10.0.0.5:8200", ["127.0.0.1:8200", "0.0.0.0:9102"], "10.0.0.5:8201 127.0.0.1:8201"],
  ] as const) {
    const listeners = addresses.map((address) => `listener "tcp" { address = "${address}" ${TLS} }`);
    const file = `storage "raft" { path = "/data" }\napi_addr = "https://${apiAddr}"\n${listeners.join("\n")}`;
    const machine = { processors: 2, memoryBytes: 2 ** 30 };
    const { clusterAddr, listen } = nodeSettings(accept(file), machine, "/data").addresses;
    assert.equal(`${clusterAddr} ${formatHostPort(listen)}`, expected);
  }
});

test("a rejected restriction is accepted if it is turned off", () => {
  const socket = (line: string): string => `storage "inmem" {}\nlistener "unix" { address = "/x" ${line} }`;
  const cases: [key: string, file: (line: string) => string][] = [
    ["tls_require_and_verify_client_cert", socket],
    ["x_forwarded_for_reject_not_present", socket],
    ["x_forwarded_for_reject_not_authorized", socket],
    ["tls_acme_disable_http_challenge", (line) => text(`${TLS} ${line}`)],
    ["tls_acme_disable_alpn_challenge", (line) => text(`${TLS} ${line}`)],
    ["disable_per_mount_metrics", (line) => text(PLAIN, `telemetry { ${line} }`)],
  ];
  for (const [key, file] of cases) {
    const errorsOf = (value: string): string => lines(decide(file(`${key} = ${value}`)).errors).join();
    for (const value of ["false", '"false"', "0"]) assert.equal(errorsOf(value), "");
    for (const value of ["true", '"maybe"']) assert.match(errorsOf(value), /is rejected/);
  }
});

test("the port of a trusted proxy is ignored with a warning", () => {
  const addresses = '["10.0.0.1:80", "[2001:db8::1]:443", "::1:80"]';
  const { config, warnings } = decide(
    text(`${PLAIN} x_forwarded_for_authorized_addrs = ${addresses}
      proxy_protocol_behavior = "deny_unauthorized" proxy_protocol_authorized_addrs = ${addresses}`),
  );
  const expected = ["10.0.0.1/32", "2001:db8::1/128", "::1:80/128"];
  assert.deepEqual(config?.listeners[0]?.forwardedFor?.authorizedCidrs, expected);
  assert.deepEqual(config?.listeners[0]?.proxyProtocol?.authorizedCidrs, expected);
  assert.equal(lines(warnings).filter((line) => line.includes("port is ignored")).length, 4);
});
