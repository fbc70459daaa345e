// Templates of External Secrets, which render the content, labels and annotations of a Secret.
import { parse } from "yaml";
import { decodeBase64, utf8Text } from "#lib/base/bytes.ts";
import { isJsonObject, type Json } from "#lib/client/json-text.ts";
import { renderData } from "#lib/templates/data-template.ts";
import { Rejection } from "../rejection.ts";
import type { SecretData, Target } from "../target/target.ts";
import { decoded } from "./decoding.ts";
import { bytesOf, type ResourceCall } from "./source.ts";
import { withinTimeLimit } from "./time-limit.ts";

interface TemplateFile {
  readonly name: string;
  readonly items: readonly { readonly key: string; readonly templateAs?: "Values" | "KeysAndValues" }[];
}

interface TemplateSource {
  readonly configMap?: TemplateFile;
  readonly secret?: TemplateFile;
  readonly literal?: string;
  readonly target?: string;
  readonly valuesDecodingStrategy?: string;
}

export interface SecretTemplate {
  readonly type?: string;
  readonly data?: Readonly<Record<string, string>>;
  readonly metadata?: {
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly mergePolicy?: "Replace" | "Merge";
  readonly templateFrom?: readonly TemplateSource[];
}

type Part = "Data" | "Labels" | "Annotations";

/** @throws Rejection, TemplateError that quotes no secret */
export async function templated(
  call: ResourceCall,
  data: SecretData,
  template: SecretTemplate | undefined = call.owner.spec.target?.template,
): Promise<SecretData> {
  if (!template) return data;
  const rendered = await renderedPart(call, { template, data }, "Data");
  if (rendered.size === 0) return data;
  return new Map([...(template.mergePolicy === "Merge" ? data : []), ...rendered]);
}

/** Without a template the Secret gets the labels and annotations of the resource. */
export async function targetParts(call: ResourceCall, data: SecretData): Promise<Partial<Target>> {
  const template: SecretTemplate | undefined = call.owner.spec.target?.template;
  if (!template) return {};
  const texts = async (part: Part) => {
    const rendered = await renderedPart(call, { template, data }, part);
    return Object.fromEntries([...rendered].map(([name, bytes]) => [name, utf8Text(bytes)]));
  };
  return { labels: await texts("Labels"), annotations: await texts("Annotations") };
}

interface Rendering {
  readonly template: SecretTemplate;
  readonly data: SecretData;
}

/** Templates in the resource take precedence over those in ConfigMaps and Secrets. */
async function renderedPart(
  call: ResourceCall,
  { template, data }: Rendering,
  part: Part,
): Promise<SecretData> {
  const shared: TemplateText[] = [];
  for (const source of template.templateFrom ?? [])
    if ((source.target || "Data") === part) shared.push(...(await textsOf(call, source)));
  const { labels, annotations } = template.metadata ?? {};
  const own = Object.entries({ Data: template.data, Labels: labels, Annotations: annotations }[part] ?? {});
  const made = new Map<string, Uint8Array>();
  if (shared.length + own.length === 0) return made;
  return withinTimeLimit(() => {
    const render = (name: string, text: string): Uint8Array =>
      renderData(text, data, { name, errorOnMissingKey: true, owner: `${call.owner.metadata.uid} ${part}` });
    for (const { name, text, hasKeys, decodingStrategy } of shared) {
      const rendered = render(name, text);
      const entries = hasKeys ? entriesIn(name, rendered) : [[name, rendered] as const];
      for (const [key, bytes] of entries) made.set(key, decoded(bytes, decodingStrategy));
    }
    for (const [name, text] of own) made.set(name, render(name, text));
    return made;
  });
}

/** The template renders keys and values as YAML. */
function entriesIn(name: string, rendered: Uint8Array): (readonly [string, Uint8Array])[] {
  let value: Json;
  try {
    value = parse(utf8Text(rendered), { logLevel: "silent" });
  } catch {
    value = null;
  }
  if (isJsonObject(value)) return Object.entries(value).map(([key, one]) => [key, bytesOf(one)] as const);
  throw new Rejection("SecretSyncedError", `templateFrom: "${name}" does not render keys and values in YAML`);
}

interface TemplateText {
  readonly name: string;
  readonly text: string;
  readonly hasKeys: boolean;
  /** Of the values that it renders. */
  readonly decodingStrategy: string | undefined;
}

async function textsOf(
  { cluster, owner }: ResourceCall,
  { configMap, secret, literal, valuesDecodingStrategy: decodingStrategy }: TemplateSource,
): Promise<readonly TemplateText[]> {
  if (literal !== undefined) return [{ name: "literal", text: literal, hasKeys: true, decodingStrategy }];
  const folder = configMap ? "configmaps" : "secrets";
  const { name = "", items = [] } = configMap ?? secret ?? {};
  const path = `/api/v1/namespaces/${owner.metadata.namespace}/${folder}/${encodeURIComponent(name)}`;
  const found = await cluster.get<{ data?: Readonly<Record<string, string>> }>(path);
  return items.map(({ key, templateAs }) => {
    const text = found?.data?.[key];
    if (text === undefined)
      throw new Rejection("SecretSyncedError", `templateFrom: ${folder}/${name} has no "${key}"`);
    const plain = configMap ? text : utf8Text(decodeBase64(text) ?? new Uint8Array());
    return { name: key, text: plain, hasKeys: templateAs === "KeysAndValues", decodingStrategy };
  });
}
