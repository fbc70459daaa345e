// PushSecret: sends Kubernetes Secrets to the server (https://external-secrets.io/latest/api/pushsecret/).
import { decodeBase64 } from "#lib/base/bytes.ts";
import { externalStore } from "../access/external-access.ts";
import type { AccessSources } from "../access/hashicorp-access.ts";
import { type LabelSelector, selectorQuery, selects } from "../cluster/label-selector.ts";
import { type KubernetesObject, type SecretObject, secretPath } from "../cluster/objects.ts";
import { Rejection } from "../rejection.ts";
import { templated } from "../sources/external-template.ts";
import { Generators } from "../sources/generators.ts";
import { refreshMsOf } from "../sources/refresh-policy.ts";
import type { ResourceCall, SourceResponse } from "../sources/source.ts";
import type { SecretData } from "../target/target.ts";
import { KvWriter } from "./kv-writer.ts";
import { type PushEntry, pushesTo, statusKeyOf } from "./push-entries.ts";

/** What was sent, by kind and name of the store, then by `statusKeyOf`. */
type Pushed = Readonly<Record<string, Readonly<Record<string, PushEntry>>>>;

/** @throws Rejection, ApiError, TransportError, TemplateError that quotes no secret */
export async function pushSecret(call: ResourceCall, sources: AccessSources): Promise<SourceResponse> {
  const { spec, status } = call.owner;
  const { deletionPolicy, updatePolicy, template, selector } = spec;
  const before: Pushed = status?.syncedPushSecrets ?? {};
  const removes = deletionPolicy === "Delete";
  const found = await sourcesOf(call, sources);
  if (found.length === 0 && !selector?.secret?.selector) {
    if (!removes || Object.keys(before).length === 0)
      throw new Rejection("Errored", `the Secret "${selector?.secret?.name}" does not exist`);
    await removePushed(call, sources, before);
    const message = "the source Secret was deleted, so its copy on the server was deleted too";
    const outcome = { isSuccess: false, reason: "SourceDeleted", message, status: pushedStatus(before, {}) };
    return { data: undefined, resyncAfterMs: undefined, outcome };
  }
  const pushed: Record<string, Record<string, PushEntry>> = {};
  for (const store of storesOf(call)) {
    const writer = await writerFor(call, sources, store);
    const places: Record<string, PushEntry> = {};
    pushed[`${store.kind}/${store.metadata.name}`] = places;
    for (const secret of found) {
      for (const push of pushesTo(store, call.owner, await templated(call, secret, template))) {
        await writer.push(push, updatePolicy === "IfNotExists");
        places[statusKeyOf(push.entry)] = push.entry;
      }
    }
  }
  if (removes) await removePushed(call, sources, without(before, pushed));
  const outcome = {
    isSuccess: true,
    reason: "Synced",
    message: "PushSecret synced successfully",
    ...(JSON.stringify(before) !== JSON.stringify(pushed) && { status: pushedStatus(before, pushed) }),
  };
  return { data: undefined, resyncAfterMs: refreshMsOf(call.owner), outcome };
}

/** When the resource is deleted. */
export async function endPushSecret(call: ResourceCall, sources: AccessSources): Promise<void> {
  const { spec, status } = call.owner;
  if (spec.deletionPolicy === "Delete") await removePushed(call, sources, status?.syncedPushSecrets ?? {});
}

async function sourcesOf(call: ResourceCall, sources: AccessSources): Promise<readonly SecretData[]> {
  const { cluster, owner, followSecrets } = call;
  const { namespace = "" } = owner.metadata;
  const { secret, generatorRef } = owner.spec.selector ?? {};
  if (generatorRef) return [await new Generators(call, sources).read(generatorRef)];
  if (secret?.name) {
    followSecrets({ fieldSelector: `metadata.name=${secret.name}` });
    const found = await cluster.secret(namespace, secret.name);
    return found ? [dataIn(found)] : [];
  }
  const selector: LabelSelector | undefined = secret?.selector;
  if (!selector) throw new Rejection("Errored", "selector names neither a secret nor a generatorRef");
  const labelSelector = selectorQuery(selector);
  followSecrets({ labelSelector });
  const path = `${secretPath(namespace)}?${new URLSearchParams({ labelSelector })}`;
  const list = await cluster.get<{ readonly items?: readonly SecretObject[] }>(path);
  return (list?.items ?? []).map(dataIn);
}

function dataIn({ data = {} }: SecretObject): SecretData {
  return new Map(
    Object.entries(data).map(([name, text]) => [name, decodeBase64(text) ?? new Uint8Array()] as const),
  );
}

/** @throws Rejection if a store does not exist */
function storesOf({ owner, references }: ResourceCall): readonly KubernetesObject[] {
  const { namespace } = owner.metadata;
  const stores = new Map<string, KubernetesObject>();
  for (const { name, kind = "SecretStore", labelSelector } of owner.spec.secretStoreRefs ?? []) {
    const all = references
      .list(kind)
      .filter((store) => kind === "ClusterSecretStore" || store.metadata.namespace === namespace);
    const chosen = all.filter(({ metadata }) =>
      labelSelector ? selects(labelSelector, metadata.labels) : metadata.name === name,
    );
    if (chosen.length === 0 && !labelSelector)
      throw new Rejection("Errored", `there is no ${kind} "${name ?? ""}"`);
    for (const store of chosen) stores.set(`${kind}/${store.metadata.name}`, { ...store, kind });
  }
  return [...stores.values()];
}

async function writerFor(
  { owner, open, lastly }: ResourceCall,
  sources: AccessSources,
  { kind = "", metadata: { name } }: KubernetesObject,
): Promise<KvWriter> {
  const find = () => externalStore(sources, { kind, name }, owner.metadata.namespace ?? "");
  const store = await lastly(`${kind}/${name}`, find);
  return new KvWriter(store, await open(store.access));
}

async function removePushed(call: ResourceCall, sources: AccessSources, pushed: Pushed): Promise<void> {
  for (const [store, places] of Object.entries(pushed)) {
    const [kind = "", name = ""] = store.split("/");
    const entries = Object.values(places);
    if (entries.length === 0) continue;
    const writer = await writerFor(call, sources, { kind, metadata: { name, uid: "" } });
    for (const entry of entries) await writer.remove(entry);
  }
}

/** Entries that were pushed before, but no longer are. */
function without(before: Pushed, now: Pushed): Pushed {
  return Object.fromEntries(
    Object.entries(before).map(([store, places]) => [
      store,
      Object.fromEntries(Object.entries(places).filter(([place]) => !now[store]?.[place])),
    ]),
  );
}

/** In a patch only `null` removes a member. */
function pushedStatus(before: Pushed, now: Pushed): Record<string, unknown> {
  const gone = Object.entries(without(before, now)).map(([store, places]) => [
    store,
    now[store] && Object.fromEntries(Object.keys(places).map((place) => [place, null])),
  ]);
  const changes = Object.fromEntries(gone.map(([store, places]) => [store, places ?? null]));
  const sent = Object.entries(now).map(([store, places]) => [store, { ...changes[store], ...places }]);
  return { syncedPushSecrets: { ...changes, ...Object.fromEntries(sent) } };
}
