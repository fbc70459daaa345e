// Each field that a form shows at first has a label in each language and a hint.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { arrangedFields, formFor } from "#apps/ui/screens/api/arranged-fields.ts";
import { itemOf } from "#apps/ui/screens/api/match.ts";
import { type ApiPath, pathsIn } from "#apps/ui/screens/api/open-api.ts";
import { CATALOG } from "#config/builtins/catalog.ts";
import type { Description } from "#sdk/logical/description.ts";
import { sharedServer } from "#test/browser/server-with-page.ts";
import { HttpClient } from "#test/http-client/http-client.ts";

const FOLDER = join(import.meta.dirname, "../../../../src/apps/ui/texts/labels");
type Labels = Readonly<Record<string, string>>;
/** Several names can have one label. */
function labelsIn(file: string): Labels {
  const labels = Object.entries<string>(JSON.parse(readFileSync(join(FOLDER, file), "utf8")));
  return Object.fromEntries(
    labels.flatMap(([names, label]) => names.split(", ").map((name) => [name, label])),
  );
}
const LABELS = new Map(readdirSync(FOLDER).map((file) => [file, labelsIn(file)]));

let server: Awaited<ReturnType<typeof sharedServer>>;
let root: HttpClient;
before(async () => {
  server = await sharedServer();
  root = new HttpClient({ address: server.address, token: "root", namespace: "forms" });
  (await root.with({ namespace: "" }).put("/v1/sys/namespaces/forms", {})).expect(200);
});
after(async () => {
  root[Symbol.dispose]();
  await server[Symbol.asyncDispose]();
});

/** Actions that the page offers with a role or a mount. */
const ACTIONS = new Set([
  ...["issue/{role}", "sign/{role}", "root/generate/{exported}", "issuers/import/bundle", "creds/{role}"],
  "role/{role_name}/secret-id",
]);

const mounted = new Set<string>();

async function formsOf({ type, kind, lists = [], setup }: Description): Promise<readonly ApiPath[]> {
  const mount = kind === "auth" ? `auth/${type}` : type;
  if (type !== "cubbyhole" && !mounted.has(mount))
    (await root.put(`/v1/sys/${kind === "auth" ? mount : `mounts/${mount}`}`, { type })).expect(204);
  mounted.add(mount);
  const paths = pathsIn((await root.get(`/v1/${mount}/?help=1`)).expect(200).json.openapi);
  const isShown = ({ template }: ApiPath): boolean => template === setup?.path || ACTIONS.has(template);
  const items = lists.flatMap(({ folder }) => itemOf(paths, folder) ?? []);
  const settings = paths.filter(({ template }) =>
    items.some((item) => template === `${item.template}/config`),
  );
  return [...items, ...settings, ...paths.filter(isShown)].filter(({ write }) => write !== undefined);
}

test("each field that a form shows at once has a label in each language", async () => {
  const missing = new Set<string>();
  for (const description of CATALOG) {
    for (const { template, fields, parameters } of await formsOf(description)) {
      const kinds = fields.find(({ name }) => name === "plugin_name")?.options ?? [""];
      const shown = kinds.flatMap((plugin_name) =>
        arrangedFields(formFor(template, description.forms), fields, { plugin_name })
          .groups.filter(({ isOpen }) => isOpen)
          .flatMap((group) => group.fields.map(({ name }) => name)),
      );
      for (const name of [...shown, ...Object.keys(parameters)]) {
        for (const [language, labels] of LABELS)
          if (!labels[name] && !labels[`${description.type} ${name}`])
            missing.add(`${language}: ${description.type} ${template}: ${name}`);
      }
    }
  }
  assert.deepEqual([...missing], []);
});

test("each of those fields has a hint that says more than its label, and a label of its own", async () => {
  const english = LABELS.get("en.json") ?? {};
  const faults = new Set<string>();
  for (const description of CATALOG) {
    for (const { template, fields } of await formsOf(description)) {
      const { groups } = arrangedFields(formFor(template, description.forms), fields, {});
      const labelOf = (name: string) => english[`${description.type} ${name}`] ?? english[name] ?? name;
      for (const { name, description: hint } of groups.flatMap((group) =>
        group.isOpen ? group.fields : [],
      )) {
        const place = `${description.type} ${template} ${name}`;
        if (["", `${labelOf(name)}.`.toLowerCase()].includes(hint.toLowerCase()))
          faults.add(`${place}: no hint`);
        if (fields.some((other) => other.name !== name && labelOf(other.name) === labelOf(name)))
          faults.add(`${place}: shares its label`);
      }
    }
  }
  assert.deepEqual([...faults], []);
});

test("a connection is only asked for what its kind of database reads", async () => {
  const paths = pathsIn((await root.get("/v1/database/?help=1")).expect(200).json.openapi);
  const fields = itemOf(paths, "config")?.fields ?? [];
  const forms = CATALOG.find(({ type }) => type === "database")?.forms;
  const fieldsFor = (kind: string) => {
    const typed = { plugin_name: `${kind}-database-plugin` };
    const { groups, others } = arrangedFields(formFor("config/{name}", forms), fields, typed);
    return new Map(
      groups
        .flatMap((group) => group.fields)
        .concat(others)
        .map((one) => [one.name, one]),
    );
  };
  const ofMySql = fieldsFor("mysql");
  assert.deepEqual(
    ["connection_url", "tls_certificate", "host"].map((name) => ofMySql.has(name)),
    [true, false, false],
  );
  assert.match(ofMySql.get("tls_certificate_key")?.description ?? "", /^PEM of a client certificate/);
  assert.match(fieldsFor("elasticsearch").get("url")?.description ?? "", /^Address of its API/);
  // Nobody knows what a plugin of one's own reads.
  assert.ok(fieldsFor("own").has("tls_certificate"));
});

test("each language has the same labels, and none is empty", () => {
  const english = Object.keys(LABELS.get("en.json") ?? {});
  for (const [language, labels] of LABELS) {
    assert.deepEqual(Object.keys(labels), english, language);
    assert.ok(
      Object.values(labels).every((label) => label.trim() !== ""),
      language,
    );
  }
});
