// A brokered service: its allowed hosts, how the credential is injected, and its source.
import { encodeHex } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { PATH_LIST, pathProblem, UNSUPPORTED_PARAMETER } from "#lib/broker/request-pattern.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { parseCidrs } from "#sdk/framework/bound-cidrs.ts";
import { type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
import type { Delegator } from "#sdk/logical/delegator.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { allowing, caseless, narrowing } from "#sdk/logical/fields/field.ts";
import { choice, longText } from "#sdk/logical/fields/form.ts";
import { seconds, text } from "#sdk/logical/fields/scalars.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { type Place, TEMPLATES } from "./templates.ts";

export const MAX_NAME_LENGTH = 256;
const HOST = /^(\*\.[a-z0-9-]+\.)?[a-z0-9]([a-z0-9.-]*[a-z0-9])?(:\d{1,5})?$/;
const METHOD = /^[A-Za-z]{1,20}$/;
const PLACES: readonly string[] = ["header", "basic", "query", "path", "aws"] satisfies Place[];
const CREDENTIAL = "{credential}";

const inUpperCase = (methods: readonly string[]) => methods.map((method) => method.toUpperCase());

export const serviceFields = {
  name: text("Name of the service."),
  template: setting(
    "template",
    longText(
      "Template that supplies default settings, such as github. Changing it resets the hosts and the other settings that it supplies. `LIST templates` lists them.",
    ),
    {
      take: (name) =>
        name === "" || Object.hasOwn(TEMPLATES, name) ? name : throwInvalid("template: unknown"),
    },
  ),
  hosts: setting(
    "hosts",
    allowing(caseless(textList("Allowed hosts: `api.github.com`, `*.example.com` or `host:8443`."))),
    {
      take: (hosts) =>
        allMatch(
          hosts.map((host) => host.toLowerCase()),
          HOST,
          "hosts: expected host names",
        ),
    },
  ),
  methods: setting("methods", narrowing(caseless(textList("Allowed HTTP methods. Default: all."))), {
    // Validated first: some non-ASCII letters become ASCII in uppercase, which policies would not match.
    take: (methods) => inUpperCase(allMatch(methods, METHOD, "methods: expected names such as GET")),
  }),
  paths: setting(
    "paths",
    narrowing(textList("Allowed paths. `*` matches one segment, or any suffix at the end. Default: all.")),
    { take: (paths) => paths.map(requirePathRule) },
  ),
  source: setting("source", {
    ...text("API path of the credential, including its mount: `secret/data/github`, `aws/creds/reader`."),
    grantsAccess: "path",
  }),
  source_field: setting(
    "sourceField",
    text("Field of the source that holds the credential. Default: its only field."),
  ),
  place: setting(
    "place",
    choice(
      ["header", "basic", "query", "path", "aws"],
      "Where requests carry the credential: header (default), basic, query, path or aws.",
    ),
    {
      first: "header" as Place,
      take: (place) =>
        PLACES.includes(place || "header") ? ((place || "header") as Place) : throwInvalid("place: unknown"),
    },
  ),
  place_name: setting("placeName", text("Name of the header or query parameter. Default: Authorization.")),
  place_format: setting(
    "placeFormat",
    text(
      "Format of the value. Default: `Bearer {credential}` for the Authorization header. With place=path, the comma-separated path prefixes that carry the credential, such as `/hooks/{credential}/`.",
    ),
    {
      take: (format) =>
        format === "" || format.includes(CREDENTIAL)
          ? format
          : throwInvalid(`place_format must contain ${CREDENTIAL}`),
    },
  ),
  username: setting("username", text("Username for Basic authentication.")),
  placeholder: setting(
    "placeholder",
    text(
      "Value that applications hold instead of the credential. Default: a random value of the same format.",
    ),
    {
      take: (given) =>
        /^[\x21-\x7e]*$/.test(given)
          ? given
          : throwInvalid("placeholder: expected printable ASCII without spaces"),
    },
  ),
  variables: setting(
    "variables",
    textList("Environment variables that `broker run` sets to the placeholder."),
    {
      take: (names) =>
        allMatch(names, /^[A-Za-z_][A-Za-z0-9_]*$/, "variables: expected environment variable names"),
    },
  ),
  approve: setting(
    "approve",
    narrowing(textList("Requests that need approval, such as `POST /repos/*/*/merges`. Default: none.")),
    {
      take: (patterns) => patterns.map(requireApprovalRule),
    },
  ),
  approval_ttl: setting(
    "approvalTtlSeconds",
    narrowing(seconds("How long a decision applies; 0 means one request.")),
    {
      first: 15 * 60,
    },
  ),
  allowed_addresses: setting(
    "allowedAddresses",
    allowing(textList("Private networks that the hosts may resolve to, such as 10.0.0.0/8. Default: none.")),
    { take: requireNetworks },
  ),
};

export const serviceSettings = settingsOf(serviceFields);
export type Settings = SettingsOf<typeof serviceFields>;
export interface Service extends Settings {
  /** The last writer. */
  readonly author: Delegator;
}

export const services = serviceSettings.storedIn<Service>("service/", "broker-service");

/** @throws VaultError not_found */
export function requireService(cachedStorage: ReadStorageView, name: string): Service {
  const service = services.find(cachedStorage, name);
  if (!service) throw new VaultError("not_found", "service not found");
  return service;
}

/** Keyed by the cached record. */
const digests = new WeakMap<Service, string>();

/** Tells whether two steps of a request used the same settings, source and author. */
export function digestOf(service: Service): string {
  const digest = digests.get(service) ?? encodeHex(sha256(JSON.stringify(service)));
  digests.set(service, digest);
  return digest;
}

/** The proxy's view, with defaults applied. Omits the credential and its source. */
export function describeService(service: Service): JsonObject {
  const { source, source_field, template, ...shown } = serviceSettings.describe(service);
  const { place, placeName, placeFormat } = service;
  const name = placeName || (place === "header" ? "Authorization" : "");
  const scheme = name === "Authorization" ? "Bearer " : "";
  const format = placeFormat || scheme + CREDENTIAL;
  return { ...shown, place_name: name, place_format: format, digest: digestOf(service) };
}

function requirePathRule(rule: string): string {
  // Rules are decoded, so these characters stand for their escapes.
  const problem = pathProblem(rule.replace(/[#?]/g, encodeURIComponent));
  return problem === undefined
    ? rule
    : throwInvalid(`paths: a path ${problem}; expected paths such as /repos/*`);
}

/** Stored as given, since `parseCidrs` drops a prefix of full length. */
function requireNetworks(networks: readonly string[]): readonly string[] {
  parseCidrs("allowed_addresses", networks);
  return networks;
}

/** A rule that can never match would let requests pass without approval. */
function requireApprovalRule(rule: string): string {
  const [, path] = /^(?:(?:\*|[\w-]+) +)?(\/\S*)$/.exec(rule) ?? [];
  if (path === undefined) throwInvalid("approve: expected one method and a path, such as POST /merges");
  if (/^(?:ANY|ALL) /i.test(rule)) throwInvalid("approve: omit the method to match all methods");
  if (/\/(?:\{[^/]*\}|<[^/]*>|:\w+)(?=[/*.:]|$)/.test(path) || UNSUPPORTED_PARAMETER.test(path))
    throwInvalid("approve: use * instead of a path parameter such as {id} or :id");
  if (/[[\\]|\/\.[*+]|\|[^/|]*\)|\$$/.test(path))
    throwInvalid("approve: use * instead of a regular expression, and percent-encode literal characters");
  if (PATH_LIST.test(path))
    throwInvalid("approve: send each rule as its own entry, and percent-encode a literal , ; or |");
  if (/\/\.\.(?:\/|$)/.test(path)) throwInvalid('approve: a path must not contain a ".." segment');
  const segments = path.replace(/\*$/, "").split("/");
  if (segments.some((segment) => segment !== "*" && segment.includes("*")) || path.endsWith("**"))
    throwInvalid("approve: * must be a whole path segment, or the last character");
  return rule;
}

function allMatch(texts: readonly string[], form: RegExp, rejection: string): readonly string[] {
  return texts.every((one) => form.test(one)) ? texts : throwInvalid(rejection);
}
