// How the operator reads what users wrote: without a cluster.
import assert from "node:assert/strict";
import { test } from "node:test";
import { hashicorpAccess, withGlobalAuth } from "#apps/kubernetes/operator/access/hashicorp-access.ts";
import type { References } from "#apps/kubernetes/operator/cluster/kinds.ts";
import { ClusterClient, type KubernetesObject } from "#apps/kubernetes/operator/cluster/objects.ts";
import { legacySettings } from "#apps/kubernetes/operator/legacy/legacy-settings.ts";
import { matchesPattern, replacePattern } from "#apps/kubernetes/operator/pattern.ts";
import { fieldAt } from "#apps/kubernetes/operator/sources/field-at.ts";
import { KvReader } from "#apps/kubernetes/operator/sources/kv-reader.ts";
import type { SourceCall } from "#apps/kubernetes/operator/sources/source.ts";
import { transformed } from "#apps/kubernetes/operator/sources/transformation.ts";
import { renderData } from "#lib/templates/data-template.ts";

const text = (bytes: Uint8Array | undefined): string => new TextDecoder().decode(bytes);

function callFor(destination: object, shared: KubernetesObject[] = []): SourceCall {
  const references: References = {
    ownNamespace: "vault",
    list: () => shared,
    find: (_kind, name, namespace) =>
      shared.find(({ metadata }) => metadata.name === name && metadata.namespace === namespace),
  };
  return {
    owner: { metadata: { name: "db", namespace: "shop", uid: "1" }, spec: { destination } },
    cluster: new ClusterClient({ host: "none", port: 1, serviceAccount: "/none" }),
    references,
    isSecretChanged: false,
    kvRefreshMs: 60_000,
    withClient: () => assert.fail("no request is needed"),
    open: () => assert.fail("no login is needed"),
    lastly: (_name, find) => find(),
    follow: () => undefined,
    followSecrets: () => undefined,
    cache: undefined as unknown as SourceCall["cache"],
  };
}

const SECRET = {
  fields: { user: "web", password: "p4ss", port: 5432 },
  whole: { data: { user: "web", password: "p4ss", port: 5432 }, metadata: { version: 3 } },
};

test("without a transformation a Secret has all fields, and the whole response", () => {
  const data = transformed(callFor({}), SECRET);
  assert.deepEqual([...data.keys()].sort(), ["_raw", "password", "port", "user"]);
  assert.equal(text(data.get("port")), "5432");
  assert.equal(JSON.parse(text(data.get("_raw"))).metadata.version, 3);
});

test("filters and shared templates choose what gets in", () => {
  const shared: KubernetesObject = {
    metadata: { name: "urls", namespace: "shop", uid: "2" },
    spec: {
      templates: { url: { text: '{{ template "host" . }}:{{ .Secrets.port }}/v{{ .Metadata.version }}' } },
      sourceTemplates: [{ name: "host", text: "db.{{ .Secrets.user }}" }],
      excludes: ["^pass"],
    },
  };
  const transformation = { excludeRaw: true, transformationRefs: [{ name: "urls" }] };
  const data = transformed(callFor({ transformation }, [shared]), SECRET);
  assert.deepEqual([...data.keys()].sort(), ["port", "url", "user"]);
  assert.equal(text(data.get("url")), "db.web:5432/v3");
  const absent = { transformation: { transformationRefs: [{ name: "other" }] } };
  assert.throws(() => transformed(callFor(absent), SECRET), /there is no SecretTransformation shop\/other/);
});

test("shared templates keep their lines, define others, and are named when they fail", () => {
  const shared: KubernetesObject = {
    metadata: { name: "parts", namespace: "shop", uid: "2" },
    spec: {
      templates: {
        whole: { text: '{{ template "part" . }}third={{ template "inner" . }}' },
        broken: { text: '{{ template "wrong" . }}' },
      },
      sourceTemplates: [
        { name: "part", text: "first=1\nsecond=2\n" },
        {
          name: "helpers",
          text: '{{ define "inner" }}3{{ end }}{{ define "wrong" }}\n{{ fail "no" }}{{ end }}',
        },
      ],
    },
  };
  const secretWith = (name: string) => {
    const transformation = { transformationRefs: [{ name: "parts", templateRefs: [{ name }] }] };
    return transformed(callFor({ transformation }, [shared]), SECRET);
  };
  assert.equal(text(secretWith("whole").get("whole")), "first=1\nsecond=2\nthird=3");
  assert.throws(() => secretWith("broken"), /template: helpers:2:\d+: executing "wrong".*: no/);
});

test("the message of a template that fails holds no secret", () => {
  const render = (template: string) => () => renderData(template, '{"password":"p4ssw0rd"}', { name: "url" });
  assert.throws(
    render("{{ .password | atoi | fail }}"),
    (error: Error) => !error.message.includes("p4ssw0rd"),
  );
  assert.throws(
    render("{{ range .password.x }}{{ end }}"),
    (error: Error) => !error.message.includes("p4ssw0rd"),
  );
  assert.throws(render("{{ nothing }}"), /url.*function "nothing" not defined/);
});

test("a template gets values that are no text as they are", () => {
  const data = new Map([["key", Uint8Array.of(0, 255)]]);
  assert.equal(text(renderData("{{ .key | b64enc }}", data, { name: "key" })), "AP8=");
});

test("a long list has each value once, at once", () => {
  const startedMs = performance.now();
  const rendered = renderData("{{ concat (until 40000) (until 40000) | uniq | len }}", "{}", { name: "ips" });
  assert.equal(text(rendered), "40000");
  assert.ok(performance.now() - startedMs < 10_000, "others wait while a template is rendered");
  const mixed =
    '{{ list 1 "1" (list "a b") (list "a" "b") (dict "a" 1 "b" 2) (dict "b" 2 "a" 1) 1 nil nil | uniq | len }}';
  assert.equal(text(renderData(mixed, "{}", { name: "mixed" })), "6");
});

test("a template that would run for hours is stopped, and the next one works", () => {
  const text = `{{ $a := repeat 10000000 "a" }}{{ range until 100000 }}{{ $b := $a | sha256sum }}{{ end }}`;
  const secretFor = (template: string) =>
    transformed(callFor({ transformation: { templates: { a: { text: template } } } }), SECRET);
  assert.throws(() => secretFor(text), /the templates take longer than 2000 ms/);
  assert.ok(secretFor("b").has("a"));
});

test("a property is a field's name, or a way into it", () => {
  const fields = { "a.b": "whole", a: { b: "inside", "c.d": 1 }, list: [{ x: "first" }, "second"] };
  const found = ["a.b", "a.c\\.d", "list.0.x", "list.1", "list.#", "a.none", "none.b"].map((path) =>
    fieldAt(fields, path),
  );
  assert.deepEqual(found, ["whole", 1, "first", "second", 2, undefined, undefined]);
});

test("a property chooses among the items of a list", () => {
  const list = [
    { n: "a", v: 1, tags: ["x"] },
    { n: "b", v: 2, tags: ["x", "y"] },
    { v: 3, tags: [] },
  ];
  const cases: [string, unknown][] = [
    ["list.#.n", ["a", "b"]],
    ['list.#(n=="b").v', 2],
    ["list.#(v>=2)#.v", [2, 3]],
    ["list.#(v>=2)#|0.v", 2],
    ['list.#(tags.#(=="y")).n', "b"],
    ['list.#(n%"b*").v', 2],
    ["list.#(n)#|#", 2],
    ["list.#.tags.#", [1, 2, 0]],
    ['list.#(n!="a").n', "b"],
    ['list.#(n=="none").v', undefined],
    ["list.n", undefined],
    ["l*.0.n", "a"],
    ['l?st.#(n=="a).b(").v', undefined],
  ];
  for (const [path, value] of cases) assert.deepEqual(fieldAt({ list }, path), value, path);
  const startedMs = performance.now();
  assert.equal(fieldAt({ list }, `list.${"#(".repeat(100_000)}`), undefined);
  for (const part of ["#(", "#()", "#(a", '#("', "(", "*."])
    assert.equal(fieldAt({ list }, `list.#(${part.repeat(150)})`), undefined);
  assert.ok(performance.now() - startedMs < 5000, "others wait meanwhile");
});

test("keys of an ExternalSecret may have the mount and data/, or not", async () => {
  const read = async (mount: string | undefined, isVersion2: boolean, key: string) => {
    const asked: string[] = [];
    const client = {
      read: async (path: string) => {
        asked.push(path);
        return { data: { data: {} } };
      },
    };
    const store = { access: undefined as never, mount, isVersion2, needsVersion: false };
    await new KvReader(store, { withClient: (task) => task(client as never), follow: () => undefined }).read(
      key,
    );
    return asked[0];
  };
  const cases: [string | undefined, boolean, string, string][] = [
    ["secret", true, "web/db", "secret/data/web/db"],
    ["secret", true, "secret/web/db", "secret/data/web/db"],
    ["secret", true, "secret/data/web/db", "secret/data/web/db"],
    ["secret", true, "data/web", "secret/data/data/web"],
    ["secret", false, "web/db", "secret/web/db"],
    [undefined, true, "secret/web/db", "secret/data/web/db"],
    [undefined, true, "secret/data/web/db", "secret/data/web/db"],
    [undefined, false, "secret/web/db", "secret/web/db"],
  ];
  for (const [mount, isVersion2, key, path] of cases) assert.equal(await read(mount, isVersion2, key), path);
});

test("a VaultAuth of a tenant is for its namespace, and never reads the operator's files", async () => {
  const auth = (namespace: string, spec: object): KubernetesObject => ({
    kind: "VaultAuth",
    metadata: { name: "web", namespace, uid: "3" },
    spec,
  });
  const access = (shared: KubernetesObject, vaultAuthRef: string) => {
    const { references, cluster } = callFor({}, [shared]);
    const defaultServer = { address: "https://vault:8200", tls: {} };
    const owner = { metadata: { name: "db", namespace: "shop", uid: "1" }, spec: { vaultAuthRef } };
    return hashicorpAccess({ cluster, references, defaultServer, legacy: legacySettings({}) }, owner);
  };
  const kubernetes = { method: "kubernetes", kubernetes: { role: "web", serviceAccount: "web" } };
  assert.equal((await access(auth("shop", kubernetes), "web")).address, "https://vault:8200");
  assert.ok(await access(auth("bank", { ...kubernetes, allowedNamespaces: ["shop"] }), "bank/web"));
  await assert.rejects(
    access(auth("bank", kubernetes), "bank/web"),
    /allowedNamespaces do not contain "shop"/,
  );
  const file = { method: "appRole", appRole: { roleId: "r", secretIDPath: "/var/run/secrets/token" } };
  await assert.rejects(
    access(auth("shop", file), "web"),
    /secretIDPath is for the operator's namespace only/,
  );
});

test("a VaultAuth says more than the VaultAuthGlobal that it names, which fills the rest", () => {
  const common = {
    defaultAuthMethod: "kubernetes",
    defaultMount: "all",
    kubernetes: {
      role: "apps",
      serviceAccount: "default",
      audiences: ["vault"],
      mount: "k8s",
      params: { a: "1" },
    },
    params: { a: "0", b: "2" },
    headers: { x: "y" },
  };
  const own = { kubernetes: { role: "web", audiences: [] }, params: { c: "3" } };
  const merge = (mergeStrategy?: object) =>
    withGlobalAuth({ ...own, vaultAuthGlobalRef: { name: "all", mergeStrategy } }, common);
  const { method, mount, kubernetes, params, headers } = merge();
  assert.deepEqual([method, mount], ["kubernetes", "k8s"]);
  assert.deepEqual(kubernetes, { role: "web", serviceAccount: "default", audiences: ["vault"] });
  assert.deepEqual([params, headers], [{ c: "3" }, undefined]);
  const union = merge({ params: "union", headers: "replace" });
  assert.deepEqual([union.params, union.headers], [{ a: "1", b: "2", c: "3" }, { x: "y" }]);
});

test("a pattern that would take forever is matched at once", () => {
  assert.equal(matchesPattern("^(a+)+$", `${"a".repeat(5000)}b`), false);
  assert.equal(replacePattern("web/db", "^(\\w+)/(.*)$", "$2-$1"), "db-web");
  assert.throws(() => matchesPattern("(", "a"), /"\(" is not a valid regular expression/);
});
