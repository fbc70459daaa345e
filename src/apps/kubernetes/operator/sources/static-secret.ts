// VaultStaticSecret: a secret of kv.
import { withoutSlashes } from "#lib/base/slashes.ts";
import { isJsonObject, type JsonObject } from "#lib/client/json-text.ts";
import { Rejection } from "../rejection.ts";
import { intervalMs, type SourceCall, type SourceResponse } from "./source.ts";
import { transformed } from "./transformation.ts";

export async function readStaticSecret(call: SourceCall): Promise<SourceResponse> {
  const { mount, path, type, version, refreshAfter } = call.owner.spec;
  const isVersion2 = type !== "kv-v1";
  const full = [mount, isVersion2 ? "data" : "", path]
    .map(withoutSlashes)
    .filter((part) => part !== "")
    .join("/");
  const query = version ? ([["version", String(version)]] as const) : [];
  call.follow(full);
  const response = await call.withClient((client) => client.read(full, query));
  const whole = response?.data;
  const fields = isVersion2 ? whole?.data : whole;
  if (!whole || !isJsonObject(fields))
    throw new Rejection("VaultClientError", `there is no secret at ${full}`);
  return {
    data: transformed(call, { fields: fields as JsonObject, whole }),
    resyncAfterMs: intervalMs(refreshAfter, "refreshAfter", 0) || call.kvRefreshMs,
  };
}
