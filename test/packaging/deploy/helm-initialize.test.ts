// The chart's values for a transit seal and self-initialization, as the server reads them.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { decide, lines } from "../../unit/config/decide.ts";
import { manifestsWith, skip } from "./rendered-chart.ts";

const transit = { address: "https://peer.vault.svc:8200", secretName: "peer-unseal" };
const PEER = { seal: { static: true }, initialize: { enabled: true, unsealPeer: true } };
/** As the StatefulSet sets it. */
const environment = {
  VAULT_K8S_POD_NAME: "vault-0",
  VAULT_K8S_NAMESPACE: "vault",
  VAULT_ADDR: "https://127.0.0.1:8200",
  VAULT_API_ADDR: "https://vault-0.vault-internal:8200",
  VAULT_CLUSTER_ADDR: "https://vault-0.vault-internal:8201",
  VAULT_CACERT: "/vault/tls/ca.crt",
  VAULT_TLS_SERVER_NAME: "vault-internal",
};

function configWith(server: object) {
  const { data } = manifestsWith({ server }).find(({ metadata }) => metadata.name === "vault-config");
  const sources = Object.entries<string>(data).map(([name, text]) => ({ name, text }));
  const { config, errors, warnings } = decide("", { sources, environment });
  assert.deepEqual(lines([...errors, ...warnings]), []);
  return config ?? assert.fail();
}

describe("the Helm chart's seals and self-initialization", { skip }, () => {
  test("every rendering is the same, and contains no Secret", () => {
    const first = manifestsWith({ server: PEER });
    assert.deepEqual(manifestsWith({ server: PEER }), first);
    assert.ok(!first.some(({ kind }) => kind === "Secret"));
  });

  for (const auth of ["userpass", "token", "approle"]) {
    test(`a transit seal with ${auth} uses neither the pod's CA nor its server name`, () => {
      const { seal } = configWith({ seal: { transit: { ...transit, auth, caKey: "" } } });
      assert.ok(seal.type === "transit");
      assert.equal(seal.address, transit.address);
      assert.doesNotMatch(JSON.stringify(seal), /vault-internal|ca\.crt/);
    });
  }

  test("the audit device comes first, and the values' requests last, with their data unchanged", () => {
    const text = 'a "{{b}}" <\\>\né ${';
    const requests = [{ path: "secret/a", data: { text, large: 20261223 } }];
    const declared = configWith({ ...PEER, initialize: { ...PEER.initialize, requests } }).selfInit?.requests;
    assert.equal(declared?.[0]?.name, "chart.audit");
    assert.deepEqual(declared?.at(-1)?.data, {
      kind: "map",
      members: [
        ["large", { kind: "literal", value: 20261223 }],
        ["text", { kind: "literal", value: text }],
      ],
    });
  });

  test("administrators get their own mount, beside their role in that of applications", () => {
    const requests = JSON.stringify(configWith(PEER).selfInit?.requests);
    assert.deepEqual(requests.match(/auth\/[\w-]+\/role\/admin/g), [
      "auth/coffer-admin/role/admin",
      "auth/kubernetes/role/admin",
    ]);
  });

  const chartPaths = (initialize: object, more = {}): string =>
    JSON.stringify(
      configWith({
        ...PEER,
        ...more,
        initialize: { enabled: true, ...initialize },
      }).selfInit?.requests.filter(({ name }) => name.startsWith("chart.")),
    );
  const NARROWED = { path: "sys/policies/acl/admin" };

  test("values that may restrict the administrator get no second login", () => {
    for (const request of [
      NARROWED,
      { path: "/sys/policy/Admin/" },
      { path: "auth/kubernetes/role/admin", data: { bound_service_account_names: ["coffer-admin"] } },
      { path: "sys/auth/kubernetes", operation: "delete" },
      { path: "sys/mounts/auth/kubernetes/tune" },
      { path: "auth/kubernetes/config", data: { kubernetes_host: "https://other.test" } },
      { path: "identity/mfa/login-enforcement/a", data: { auth_method_accessors: "auth_kubernetes_1" } },
      { path: "sys/auth/coffer-admin", data: { type: "oidc" } },
    ])
      assert.doesNotMatch(chartPaths({ requests: [request] }), /coffer-admin/, request.path);
    const extraConfig = `initialize "own" {\nrequest "a" {\noperation = "delete"\npath = "${NARROWED.path}"\n}\n}`;
    assert.doesNotMatch(chartPaths({}, { extraConfig }), /coffer-admin/);
    assert.doesNotMatch(chartPaths({ admin: { separateLogin: false } }), /coffer-admin/);
  });

  test("values keep the second login if they leave the administrator alone, or ask for it", () => {
    for (const initialize of [
      { requests: [{ path: "sys/policies/acl/admins" }, { path: "auth/kubernetes/role/web" }] },
      { requests: [NARROWED, { path: "auth/coffer-admin/role/admin" }] },
      { requests: [NARROWED], admin: { separateLogin: true } },
    ])
      assert.match(chartPaths(initialize), /auth\/coffer-admin\/role/);
  });

  type Request = readonly [path: string | object, data: object];
  const hcl = (value: unknown): string => JSON.stringify(value).replaceAll(/"(\w+)":/g, "$1 = ");
  const TUNE = "sys/auth/kubernetes/tune";
  const HARMLESS: readonly Request[] = [
    [TUNE, { description: 'The "pods"', audit_non_hmac_request_keys: ["role"] }],
    [TUNE, { default_lease_ttl: "5m", max_lease_ttl: "24h" }],
    ["auth/kubernetes/role/web", { bound_service_account_names: "web-admin" }],
    ["sys/quotas/rate-limit/pods", { path: "auth/kubernetes/login", rate: 100 }],
    ["sys/policies/acl/db-admin", { policy: 'path "database/*" { capabilities = ["read"] }' }],
    ["team/sys/auth/kubernetes", { type: "kubernetes" }],
  ];
  const RESTRICTING: readonly Request[] = [
    [TUNE, { description: "Pods", max_lease_ttl: "5m" }],
    [TUNE, { description: "Pods", token_type: "batch" }],
    [TUNE, { eval_source: "env", eval_type: "map", env_var: "TUNING" }],
    ["root/auth/kubernetes/role/Admin", { token_bound_cidrs: "10.0.0.0/8" }],
    ["sys/quotas/lease-count/one", { path: "auth/kubernetes", role: "admin", max_leases: 1 }],
    ["identity/mfa/login-enforcement/a", { auth_method_types: "kubernetes" }],
    [{ eval_source: "env", eval_type: "string", env_var: "TARGET" }, {}],
  ];
  for (const [place, pathsWith] of Object.entries<(requests: readonly Request[]) => string>({
    requests: (requests) => chartPaths({ requests: requests.map(([path, data]) => ({ path, data })) }),
    extraConfig: (requests) => {
      const blocks = requests.map(
        ([path, data], at) =>
          `request "r${at}" {\noperation = "update"\ndata = ${hcl(data)}\npath = ${hcl(path)}\n}`,
      );
      return chartPaths({}, { extraConfig: `initialize "own" {\n${blocks.join("\n")}\n}` });
    },
  })) {
    test(`harmless writes in ${place} keep the second login`, () => {
      assert.match(pathsWith(HARMLESS), /auth\/coffer-admin\/role/);
    });

    test(`a restriction among harmless writes in ${place} removes the second login`, () => {
      for (const request of RESTRICTING)
        assert.doesNotMatch(pathsWith(HARMLESS.toSpliced(1, 0, request)), /coffer-admin/, hcl(request));
    });
  }

  test("a comment does not bring back the second login", () => {
    for (const request of [
      'path = "auth/kubernetes/role/admin" # path = "auth/coffer-admin/role/admin"',
      'path = "auth/kubernetes/config"\ndata = { kubernetes_host = "https://b" } # https://kubernetes.default',
    ]) {
      const extraConfig = `initialize "own" {\nrequest "r" {\noperation = "update"\n${request}\n}\n}`;
      assert.doesNotMatch(chartPaths({}, { extraConfig }), /coffer-admin/);
    }
  });

  test("values that assign the second policy keep it without the login", () => {
    const requests = [NARROWED, { path: "auth/oidc/role/a", data: { token_policies: ["coffer-admin"] } }];
    assert.deepEqual(chartPaths({ requests }).match(/\w+\/coffer-admin/g), ["acl/coffer-admin"]);
  });

  test("audit rotation declares the device instead of requesting it", () => {
    const config = configWith({ ...PEER, auditStorage: { enabled: true }, auditRotation: { maxFiles: 50 } });
    assert.ok(!config.selfInit?.requests.some(({ name }) => name === "chart.audit"));
    assert.equal(config.auditDevices[0]?.options.get("rotate_max_files"), "50");
  });

  test("inserting a request renames no other, so that none runs twice", () => {
    const namesWith = (paths: string[]) =>
      configWith({
        seal: { transit },
        initialize: { enabled: true, requests: paths.map((path) => ({ path })) },
      })
        .selfInit?.requests.map(({ name }) => name)
        .filter((name) => name.startsWith("values."));
    const paths = ["sys/mounts/pki", "a/rotate", "a/rotate", "/1", `kv/${"x".repeat(70)}`];
    assert.equal(namesWith(paths)?.length, paths.length);
    assert.deepEqual(namesWith(["sys/mounts/transit", ...paths])?.slice(1), namesWith(paths));
  });

  test("changing the requests restarts no pod", () => {
    const podWith = (requests: object[]) =>
      manifestsWith({ server: { seal: { transit }, initialize: { enabled: true, requests } } }).find(
        ({ kind }) => kind === "StatefulSet",
      ).spec.template;
    assert.deepEqual(podWith([{ path: "a" }]), podWith([]));
  });

  test("values that cannot work are rejected by name", () => {
    for (const [server, reason] of [
      [{ initialize: { enabled: true } }, /requires auto-unseal/],
      [
        { initialize: { enabled: true }, ha: { raft: { config: 'storage "raft" {}' } } },
        /requires a retry_join/,
      ],
      [{ ...PEER, initialize: { enabled: true, recovery: { unseals: true } } }, /require pgpKeys/],
      [{ ...PEER, initialize: { enabled: true, recovery: { threshold: 2 } } }, /require pgpKeys/],
      [{ initialize: { unsealPeer: true } }, /require server\.initialize\.enabled/],
      [{ seal: { transit: { address: transit.address } } }, /transit\.secretName is required/],
      [{ seal: { transit }, ha: { raft: { config: "ui = true" } } }, /replaces the configuration/],
      [
        { ...PEER, initialize: { enabled: true, requests: [{ path: "a", date: {} }] } },
        /unknown field "date"/,
      ],
    ] as const)
      assert.throws(() => manifestsWith({ server }), reason);
  });
});
