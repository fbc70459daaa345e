// broker/proxy/uses: for proxies of version 0.1.0, which cache credentials and report their uses afterward.
// Each use becomes a separate request, so that it gets its own audit entry.
import { RawJson } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { integer, json, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { BrokerMount } from "../broker-mount.ts";
import { noteUse } from "../use/used.ts";

const listFields = {
  uses: json("List of uses, each with `service` and the parameters of `proxy/uses/NAME`."),
};
const useFields = {
  name: text("Name of the service."),
  accessor: text("Accessor of the application's token."),
  host: text("Host of the request."),
  method: text("HTTP method of the request."),
  path: text("Path of the request, without the query."),
  status: integer("Status code of the response."),
  time: text("Time at which the request was sent."),
};

export const reportPaths = [
  definePath<BrokerMount>()(listFields, {
    pattern: "proxy/uses",
    // Its sub-requests commit separately.
    isTransactional: false,
    summary: "Report uses of cached credentials. Deprecated: current proxies do not call it.",
    operations: { update: writes(reportAll) },
  }),
  definePath<BrokerMount>()(useFields, {
    pattern: "proxy/uses/:name",
    summary: "Report one use of a cached credential.",
    operations: { update: writes(reportOne) },
  }),
];

const MAX_USES = 500;
const MEMBERS = ["accessor", "host", "method", "path", "status", "time"] as const;

/** Accesses no storage, so it is never retried. */
async function reportAll({ path }: BrokerMount, call: ReadCall<typeof listFields>): Promise<undefined> {
  const list = call.fields.uses?.parse();
  if (!Array.isArray(list) || list.length > MAX_USES)
    throwInvalid(`uses: expected a list of at most ${MAX_USES}`);
  const others = call.subRequests();
  for (const use of list.map(useIn)) {
    const members = MEMBERS.flatMap((name) => (use[name] === undefined ? [] : [[name, use[name]] as const]));
    await others.update(`${path}proxy/uses/${use.service}`, new Map(members));
  }
}

function useIn(given: unknown): Readonly<Record<string, string>> {
  const members = Object.entries(
    typeof given === "object" && given && !(given instanceof RawJson) ? given : {},
  );
  if (members.some(([, value]) => typeof value === "object" && value && !(value instanceof RawJson)))
    throwInvalid("uses: the values of a use must be strings or numbers");
  const texts = Object.fromEntries(members.map(([name, value]) => [name, String(value)]));
  if (!/^[^/]+$/.test(texts.service ?? "")) throwInvalid("uses: each use needs a service");
  return texts;
}

function reportOne(_mount: BrokerMount, { storage, fields }: WriteCall<typeof useFields>): undefined {
  const { name: service = "", accessor = "", host = "", method = "", path = "", status = 0 } = fields;
  if (!/^[\w.-]{1,256}$/.test(accessor)) throwInvalid("accessor is required");
  noteUse(storage, { accessor, name: "", entityId: "" }, { service, host, method, path, status });
}
