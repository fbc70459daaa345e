// The injector's settings in the rendered Helm charts of Vault and OpenBao, which are in COFFER_TEST_DATA.
// Each file is the output of `helm template NAME CHART --namespace NAME`, saved as NAME-SET.yaml. NAME is
// vault or openbao, and the sets have these values:
// - a: global.tlsDisable=false, ui.enabled, server.ha.enabled, and the Secret NAME-tls as the volume "certs"
//   at /etc/certs. server.ha.config has ui = true, storage "mysql", service_registration "kubernetes", and a
//   listener on [::]:8200 and [::]:8201 with the volume's tls.crt, tls.key and ca.crt.
// - b: as a, with server.ha.raft.enabled, and storage "raft" at /NAME/data in server.ha.raft.config.
// - c: server.ha.enabled, server.ha.raft.enabled, and Coffer's image in server.image.
// - d: server.standalone.enabled. e: server.dev.enabled. g: csi.enabled.
// - f: injector.externalVaultAddr=https://vault.example.com; for OpenBao, global.externalVaultAddr.
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { parse, parseAllDocuments } from "yaml";
import { readFlags } from "#apps/kubernetes/injector/settings/injector-flags.ts";
import { injectorSettings } from "#apps/kubernetes/injector/settings/injector-settings.ts";
import { COFFER_VERSION } from "#lib/base/version.ts";
import { externalData } from "#test/external-data.ts";

const ROOT = join(import.meta.dirname, "../../../../..");
const { folder: FOLDER, skip } = externalData("vectors/charts");

test("arguments and variables of every rendered injector are taken as they are", { skip }, () => {
  let injectors = 0;
  for (const file of globSync(join(FOLDER, "*.yaml"))) {
    const manifests = parseAllDocuments(readFileSync(file, "utf8")).map((document) => document.toJS());
    for (const manifest of manifests.filter((one) => one?.kind === "Deployment")) {
      const [{ args, env }] = manifest.spec.template.spec.containers;
      const variables = env.map(({ name, value = "" }: { name: string; value?: string }) => [name, value]);
      const [command, ...flags] = args;
      assert.equal(command, "agent-inject");
      const settings = injectorSettings(readFlags(flags, Object.fromEntries(variables)).texts);
      assert.equal(settings.address.port, 8080);
      assert.match(settings.tls.webhookName ?? "", /-agent-injector-cfg$/);
      assert.match(settings.defaults.annotations.service ?? "", /^https?:\/\//);
      injectors++;
    }
  }
  assert.ok(injectors > 10, `${injectors}`);
});

const values = parse(readFileSync(join(ROOT, "deploy/helm/values-coffer.yaml"), "utf8"));

test("a NetworkPolicy of the charts opens the port on which servers forward requests to each other", () => {
  const [{ ports }] = values.server.networkPolicy.ingress;
  // The chart's own two, and the one above `cluster_address`.
  assert.deepEqual(
    ports.map(({ port }: { port: number }) => port),
    [8200, 8201, 8202],
  );
});

test("pods of the charts are asked whether they are ready, and may stop, as those of our own manifests", () => {
  const ours = parse(readFileSync(join(ROOT, "deploy/kubernetes/statefulset.yaml"), "utf8")).spec.template
    .spec;
  const { readinessProbe, terminationGracePeriodSeconds } = values.server;
  assert.equal(readinessProbe.path, ours.containers[0].readinessProbe.httpGet.path);
  assert.equal(terminationGracePeriodSeconds, ours.terminationGracePeriodSeconds);
});

test("the values that exchange the images name this version", () => {
  const { server, injector } = values;
  for (const image of [server.image, injector.image, injector.agentImage]) {
    assert.deepEqual(image, { registry: "docker.io", repository: "coffer", tag: COFFER_VERSION });
  }
});
