// Which fields of a Secret a PushSecret sends to which secret of a store
// (https://external-secrets.io/latest/api/pushsecret/).
import { type LabelSelector, selects } from "../cluster/label-selector.ts";
import type { KubernetesObject } from "../cluster/objects.ts";
import { matchesPattern } from "../pattern.ts";
import { Rejection } from "../rejection.ts";
import { type RewriteRule, restored, rewritten } from "../sources/rewrite-keys.ts";
import type { SecretData } from "../target/target.ts";

interface RemoteRef {
  readonly remoteKey: string;
  readonly property?: string;
}

/** As the resource has it, and its status. */
export interface PushEntry {
  readonly match: { readonly secretKey?: string; readonly remoteRef: RemoteRef };
  readonly conversionStrategy?: string;
}

interface StoreChoice {
  readonly name?: string;
  readonly kind?: string;
  readonly labelSelector?: LabelSelector;
}

interface DataTo {
  readonly storeRef?: StoreChoice;
  readonly remoteKey?: string;
  readonly match?: { readonly regexp?: string };
  readonly rewrite?: readonly RewriteRule[];
  readonly conversionStrategy?: string;
}

export interface Push {
  readonly entry: PushEntry;
  /** The fields that may be sent. */
  readonly data: SecretData;
}

/** The key of an entry in the status. */
export function statusKeyOf({ match }: PushEntry): string {
  const { remoteKey, property } = match.remoteRef;
  return property ? `${remoteKey}/${property}` : remoteKey;
}

/** `data` takes precedence over `dataTo`. @throws Rejection */
export function pushesTo(
  store: KubernetesObject,
  { spec }: KubernetesObject,
  secret: SecretData,
): readonly Push[] {
  const given: readonly PushEntry[] = spec.data ?? [];
  const named = new Set(given.map(({ match }) => match.secretKey ?? ""));
  const choices: readonly DataTo[] = spec.dataTo ?? [];
  const chosen = choices
    .filter(({ storeRef }) => isChosen(store, storeRef))
    .flatMap((choice) => expanded(choice, secret))
    .filter(({ entry }) => !entry.match.secretKey || !named.has(entry.match.secretKey));
  const pushes = [...chosen, ...given.map((entry) => ({ entry, data: converted(entry, secret) }))];
  const keys = pushes.map(({ entry }) => statusKeyOf(entry));
  const twice = keys.find((key, at) => keys.indexOf(key) !== at);
  if (twice !== undefined) throw new Rejection("Errored", `several fields would be sent to "${twice}"`);
  return pushes;
}

function isChosen({ kind, metadata }: KubernetesObject, choice: StoreChoice = {}): boolean {
  if ((choice.kind ?? "SecretStore") !== kind) return false;
  if (choice.name) return choice.name === metadata.name;
  return choice.labelSelector !== undefined && selects(choice.labelSelector, metadata.labels);
}

/** One entry for each field, or one for all of them if `remoteKey` is set. */
function expanded(choice: DataTo, secret: SecretData): readonly Push[] {
  const { remoteKey, match, rewrite = [], conversionStrategy } = choice;
  const data = converted({ conversionStrategy }, secret);
  const wanted = new Map([...data].filter(([name]) => matchesPattern(match?.regexp ?? "", name)));
  if (wanted.size === 0) return [];
  if (remoteKey) return [{ entry: { match: { remoteRef: { remoteKey } } }, data: wanted }];
  return [...wanted].map(([name, bytes]) => {
    const [place = ""] = rewritten(new Map([[name, bytes]]), rewrite).keys();
    return { entry: { match: { secretKey: name, remoteRef: { remoteKey: place } } }, data: wanted };
  });
}

function converted(
  { conversionStrategy }: { readonly conversionStrategy?: string | undefined },
  data: SecretData,
): SecretData {
  if (conversionStrategy !== "ReverseUnicode") return data;
  return new Map([...data].map(([name, bytes]) => [restored(name), bytes]));
}
