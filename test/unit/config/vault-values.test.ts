// Values that Vault 2.0.1 accepts.
import assert from "node:assert/strict";
import { test } from "node:test";
import { accept, decide, lines, MINIMAL } from "./decide.ts";

const LISTENER = 'listener "tcp" { tls_disable = true }\n';

function withListener(text: string): string {
  return `storage "inmem" {}\nlistener "tcp" {\n${text}\n}`;
}

test("an empty boolean or count selects the default", () => {
  const config = accept(`${MINIMAL}ui = ""\nlog_rotate_max_files = ""`);
  assert.deepEqual(config, accept(MINIMAL));
});

for (const text of [
  "log_rotate_duration = 0",
  'user_lockout "all" { lockout_threshold = "0" lockout_duration = "0" lockout_counter_reset = "0s" }',
  "telemetry { lease_metrics_epsilon = 0 num_lease_metrics_buckets = 0 }",
]) {
  test(`0 selects the default in ${text}`, () => {
    assert.deepEqual(accept(MINIMAL + text), accept(MINIMAL));
  });
}

test("a lease TTL of a century is lowered with a warning", () => {
  const { config, warnings } = decide(`${MINIMAL}max_lease_ttl = "876000h"`);
  assert.equal(config?.leases.maxTtlSeconds, 175_680 * 3600);
  assert.deepEqual(lines(warnings), ["a.hcl:3: max_lease_ttl: is lowered to the maximum of 175680h"]);
});

test("a lockout of a century is not lowered", () => {
  const config = accept(`${MINIMAL}user_lockout "all" { lockout_duration = "876000h" }`);
  assert.equal(config.userLockouts.userpass?.durationMs, 876_000 * 3_600_000);
});

for (const size of ["-1", '"-1"', '"2GiB"']) {
  test(`max_request_size = ${size} selects the maximum`, () => {
    const config = accept(withListener(`tls_disable = true\nmax_request_size = ${size}`));
    assert.equal(config.listeners[0]?.limits.maxRequestBytes, 1024 ** 3);
  });
}

test("a legacy tls_min_version is raised with a warning", () => {
  const { config, warnings } = decide(
    withListener('tls_min_version = "tls10"\ntls_cert_file = "/c"\ntls_key_file = "/k"'),
  );
  assert.equal(config?.listeners[0]?.tls?.minVersion, "TLSv1.2");
  assert.match(lines(warnings).join(), /tls_min_version: is raised to tls12/);
});

const CONSUL = 'backend "consul" { redirect_addr = "http://a:8200" cluster_addr = "https://a:9201" }\n';

test("addresses in the storage block apply", () => {
  const { addresses } = accept(CONSUL + LISTENER);
  assert.deepEqual([addresses.apiAddr, addresses.clusterAddr], ["http://a:8200", { host: "a", port: 9201 }]);
});

test("a top-level address overrides the storage block's", () => {
  assert.equal(accept(`api_addr = "http://b:8200"\n${CONSUL}${LISTENER}`).addresses.apiAddr, "http://b:8200");
});

test("an empty top-level address does not override the storage block's", () => {
  const { addresses } = accept(`api_addr = ""\ncluster_addr = ""\n${CONSUL}${LISTENER}`);
  assert.deepEqual(addresses, accept(CONSUL + LISTENER).addresses);
});

test("the Azure seal accepts the Azure CLI's name of a cloud", () => {
  const seal = (name: string) =>
    accept(`${MINIMAL}seal "azurekeyvault" { vault_name = "v" key_name = "k" environment = "${name}" }`).seal;
  assert.deepEqual(seal("AzureUSGovernment"), seal("AzureUSGovernmentCloud"));
});

test("an unsupported tls_min_version for Consul selects TLS 1.2 with a warning", () => {
  const { config, warnings } = decide(
    `storage "consul" { scheme = "https" tls_min_version = "tls11" }\n${LISTENER}`,
  );
  assert.ok(config);
  assert.match(lines(warnings).join(), /tls_min_version: .* the minimum is TLS 1\.2/);
});

test("a misspelled tls_min_version for Consul is an error", () => {
  const { errors } = decide(`storage "consul" { scheme = "https" tls_min_version = "1.3" }\n${LISTENER}`);
  assert.match(lines(errors).join(), /tls_min_version: must be/);
});

for (const [type, keys, secure] of [
  ["consul", 'tls_ca_file = "/ca"', 'scheme = "https"'],
  ["consul", 'tls_min_version = "tls13"', 'address = "https://consul:8501"'],
  ["etcd", 'tls_ca_file = "/ca"', 'address = "https://etcd:2379"'],
  ["etcd", 'tls_cert_file = "/c" tls_key_file = "/k"', 'discovery_srv = "example.com"'],
]) {
  test(`${keys} for ${type} is an error if the address uses HTTP`, () => {
    const fails = (more = ""): boolean =>
      /has no effect on http:/.test(
        lines(decide(`storage "${type}" { ${keys} ${more} }\n${LISTENER}`).errors).join(),
      );
    assert.deepEqual([fails(), fails(secure)], [true, false]);
  });
}
