// VaultAuthGlobal: settings that several VaultAuths share
// (https://developer.hashicorp.com/vault/docs/deploy/kubernetes/vso/api-reference).
import type { References } from "../cluster/kinds.ts";
import type { KubernetesObject } from "../cluster/objects.ts";
import { Rejection } from "../rejection.ts";

const DEFAULT_NAME = "default";

// biome-ignore lint/suspicious/noExplicitAny: as people wrote it
type Settings = any;

/** @throws Rejection if it does not exist */
export function globalAuthOf(references: References, auth: KubernetesObject): KubernetesObject {
  const { name = "", namespace = "", allowDefault } = auth.spec.vaultAuthGlobalRef;
  const own = auth.metadata.namespace ?? "";
  const isDefault = name === "" && allowDefault === true;
  const places = isDefault && namespace === "" ? [own, references.ownNamespace] : [namespace || own];
  const wanted = isDefault ? DEFAULT_NAME : name;
  for (const place of places) {
    const found = references.find("VaultAuthGlobal", wanted, place);
    if (found) return found;
  }
  throw new Rejection(
    "VaultClientConfigError",
    `VaultAuth ${own}/${auth.metadata.name}: there is no VaultAuthGlobal ${places[0]}/${wanted || "(vaultAuthGlobalRef.name is missing)"}`,
  );
}

/** Settings of the VaultAuth take precedence. @returns its `spec` with the shared settings */
export function withGlobalAuth(spec: Settings, common: Settings): Settings {
  const method: string = spec.method || common.defaultAuthMethod || "";
  const { mount, namespace, params, headers, ...login } = common[method] ?? {};
  const { mergeStrategy = {} } = spec.vaultAuthGlobalRef;
  return {
    ...spec,
    method,
    [method]: { ...login, ...given(spec[method]) },
    mount: spec.mount || mount || common.defaultMount,
    namespace: spec.namespace || namespace || common.defaultVaultNamespace,
    params: merged(mergeStrategy.params, [spec.params, params, common.params]),
    headers: merged(mergeStrategy.headers, [spec.headers, headers, common.headers]),
    vaultConnectionRef: spec.vaultConnectionRef || common.vaultConnectionRef,
  };
}

function given(settings: Settings = {}): Settings {
  const entries = Object.entries(settings ?? {});
  return Object.fromEntries(
    entries.filter(([, value]) => value !== "" && !(Array.isArray(value) && value.length === 0)),
  );
}

/** @param all those with precedence first */
function merged(strategy = "none", all: readonly Settings[]): Settings {
  if (strategy === "union") return Object.assign({}, ...all.toReversed());
  if (strategy === "replace") return all.find((one) => Object.keys(one ?? {}).length > 0);
  return all[0];
}
