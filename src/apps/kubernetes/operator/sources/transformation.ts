// Templates and filters of Vault Secrets Operator, which decide what the Kubernetes Secret contains.
import { utf8 } from "#lib/base/bytes.ts";
import { type JsonObject, stringifyJson } from "#lib/client/json-text.ts";
import { renderData } from "#lib/templates/data-template.ts";
import { matchesPattern } from "../pattern.ts";
import { Rejection } from "../rejection.ts";
import type { SecretData } from "../target/target.ts";
import { dataOf, type SourceCall } from "./source.ts";
import { withinTimeLimit } from "./time-limit.ts";

/** Contains the whole response as JSON. */
const RAW = "_raw";

interface Template {
  readonly name?: string;
  readonly text: string;
}

interface Filters {
  readonly includes?: readonly string[];
  readonly excludes?: readonly string[];
}

interface Transformation extends Filters {
  readonly templates?: Readonly<Record<string, Template>>;
  readonly transformationRefs?: readonly TransformationReference[];
  readonly excludeRaw?: boolean;
}

interface TransformationReference {
  readonly name: string;
  readonly namespace?: string;
  readonly templateRefs?: readonly { readonly name: string; readonly keyOverride?: string }[];
  readonly ignoreIncludes?: boolean;
  readonly ignoreExcludes?: boolean;
}

export interface TransformedSecret {
  /** The secret's own fields. */
  readonly fields: JsonObject;
  /** The response's whole `data`, which for KV v2 includes `metadata`. */
  readonly whole: JsonObject;
}

/** @throws Rejection, TemplateError that quotes no secret */
export function transformed(call: SourceCall, secret: TransformedSecret): SecretData {
  const transformation: Transformation | undefined = call.owner.spec.destination.transformation;
  return transformation
    ? withinTimeLimit(() => dataFor(call, secret, transformation))
    : dataFor(call, secret, {});
}

function dataFor(
  call: SourceCall,
  { fields, whole }: TransformedSecret,
  transformation: Transformation,
): SecretData {
  const { templates, sources, includes, excludes } = gathered(call, transformation);
  const { annotations = {}, labels = {} } = call.owner.metadata;
  const metadata = whole.metadata ?? {};
  const data = new Map<string, Uint8Array>();
  if (!transformation.excludeRaw) data.set(RAW, utf8(stringifyJson(whole)));
  const others = Object.fromEntries(
    [...sources, ...templates.values()].map(({ name, text }) => [name, text]),
  );
  const input = stringifyJson({
    Secrets: fields,
    Metadata: metadata,
    Annotations: annotations,
    Labels: labels,
  });
  for (const [key, { name, text }] of templates) {
    const { [name]: _own, ...rest } = others;
    data.set(
      key,
      renderData(text, input, { name, others: rest, owner: `${call.owner.metadata.uid} ${key}` }),
    );
  }
  for (const [name, bytes] of dataOf(fields)) {
    const isKept = !matches(excludes, name) && (includes.length === 0 || matches(includes, name));
    if (isKept && !data.has(name)) data.set(name, bytes);
  }
  return data;
}

interface Gathered extends Required<Filters> {
  /** By the key of the Secret. */
  readonly templates: ReadonlyMap<string, Required<Template>>;
  /** For others to include. */
  readonly sources: readonly Required<Template>[];
}

function gathered(call: SourceCall, own: Transformation): Gathered {
  const templates = new Map<string, Required<Template>>();
  const sources: Required<Template>[] = [];
  const includes = [...(own.includes ?? [])];
  const excludes = [...(own.excludes ?? [])];
  for (const reference of own.transformationRefs ?? []) {
    const shared = sharedTransformation(call, reference);
    sources.push(...(shared.sourceTemplates ?? []));
    if (!reference.ignoreIncludes) includes.push(...(shared.includes ?? []));
    if (!reference.ignoreExcludes) excludes.push(...(shared.excludes ?? []));
    for (const [key, template] of wantedTemplates(shared, reference)) templates.set(key, template);
  }
  for (const [key, template] of Object.entries(own.templates ?? {}))
    templates.set(key, { name: key, ...template });
  return { templates, sources, includes, excludes };
}

interface SharedTransformation extends Filters {
  readonly templates?: Readonly<Record<string, Template>>;
  readonly sourceTemplates?: readonly Required<Template>[];
}

function sharedTransformation(
  { owner, references }: SourceCall,
  { name, namespace = owner.metadata.namespace }: TransformationReference,
): SharedTransformation {
  const found = references.find("SecretTransformation", name, namespace);
  if (found) return found.spec ?? {};
  throw new Rejection("TransformationError", `there is no SecretTransformation ${namespace}/${name}`);
}

function wantedTemplates(
  { templates = {} }: SharedTransformation,
  { name: place, templateRefs }: TransformationReference,
): [string, Required<Template>][] {
  const wanted: NonNullable<TransformationReference["templateRefs"]> =
    templateRefs ?? Object.keys(templates).map((name) => ({ name }));
  return wanted.map(({ name, keyOverride = name }) => {
    const template = templates[name];
    if (template) return [keyOverride, { name: keyOverride, ...template }];
    throw new Rejection("TransformationError", `SecretTransformation ${place} has no template "${name}"`);
  });
}

function matches(patterns: readonly string[], name: string): boolean {
  return patterns.some((pattern) => matchesPattern(pattern, name));
}
