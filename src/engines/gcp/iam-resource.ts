// The calls that get and set a resource's IAM policy, for each Google Cloud service
// (https://cloud.google.com/iam/docs/reference/rest and the services' discovery documents).
import type { GoogleCall } from "#integrations/clouds/gcp/google-api.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";

export interface PolicyCalls {
  readonly read: GoogleCall;
  write(policy: object): GoogleCall;
}

/** Services whose policies are read by POST. */
const READ_BY_POST = new Set(
  (
    "accesscontextmanager aiplatform analyticshub bigqueryconnection bigquerydatapolicy bigtableadmin cloudresourcemanager cloudtasks " +
    "containeranalysis datacatalog dataproc dns iam iap logging securitycenter servicedirectory servicemanagement spanner"
  ).split(" "),
);
/** Others are v1. */
const VERSIONS: Readonly<Record<string, string>> = {
  bigquerydatapolicy: "v2",
  bigtableadmin: "v2",
  cloudbuild: "v2",
  cloudfunctions: "v2",
  cloudresourcemanager: "v3",
  cloudtasks: "v2",
  dns: "dns/v1",
  logging: "v2",
  notebooks: "v2",
  run: "v2",
};
/** Infers the service from a name's last collection. */
const SERVICES: Readonly<Record<string, string>> = {
  projects: "cloudresourcemanager",
  folders: "cloudresourcemanager",
  organizations: "cloudresourcemanager",
  serviceAccounts: "iam",
  topics: "pubsub",
  subscriptions: "pubsub",
  secrets: "secretmanager",
  keyRings: "cloudkms",
  cryptoKeys: "cloudkms",
  b: "storage",
  buckets: "storage",
};

/** Only this version returns conditional bindings. */
const POLICY_VERSION = 3;

/** @param resource `//service.googleapis.com/…`, a self link, or a path that implies the service */
export function callsOf(resource: string): PolicyCalls {
  const { service, path } = placeOf(resource);
  const base = `https://${service}.googleapis.com`;
  const body = (policy: object) => ({ policy: { ...policy, version: POLICY_VERSION } });
  if (service === "storage") {
    const bucket = path.replace(/^(?:projects\/_\/)?(?:b|buckets)\//, "");
    if (bucket.includes("/")) throwInvalid(`${resource}: roles of Cloud Storage are bound to buckets`);
    const url = `${base}/storage/v1/b/${bucket}/iam`;
    const read = { method: "GET", url: `${url}?optionsRequestedPolicyVersion=${POLICY_VERSION}` } as const;
    return { read, write: (policy) => ({ method: "PUT", url, body: body(policy).policy }) };
  }
  if (service === "compute") {
    const url = `${base}/compute/v1/${path}`;
    const query = `optionsRequestedPolicyVersion=${POLICY_VERSION}`;
    return {
      read: { method: "GET", url: `${url}/getIamPolicy?${query}` },
      write: (policy) => ({ method: "POST", url: `${url}/setIamPolicy`, body: body(policy) }),
    };
  }
  if (service === "bigquery" && /\/datasets\/[^/]+$/.test(path))
    throwInvalid(
      `${resource}: datasets have their own access lists, so bind the role to a table or the project`,
    );
  const url = `${base}/${service === "bigquery" ? "bigquery/v2" : (VERSIONS[service] ?? "v1")}/${path}`;
  const options = { requestedPolicyVersion: POLICY_VERSION };
  const isPost = READ_BY_POST.has(service) || service === "bigquery";
  return {
    read: isPost
      ? { method: "POST", url: `${url}:getIamPolicy`, body: { options }, isRepeatable: true }
      : { method: "GET", url: `${url}:getIamPolicy?options.requestedPolicyVersion=${POLICY_VERSION}` },
    write: (policy) => ({ method: "POST", url: `${url}:setIamPolicy`, body: body(policy) }),
  };
}

function placeOf(resource: string): { service: string; path: string } {
  const isSafe = /^[\w.~@:+/-]+$/.test(resource) && !/(?:^|\/)\.\.?(?:\/|$)/.test(resource);
  const named = /^(?:https?:)?\/\/([a-z]+)\.googleapis\.com\/(.+)$/.exec(resource);
  const [, host = "", rest = resource] = named ?? [];
  const [first = "", ...more] = rest.split("/");
  const service = host === "www" ? first : host;
  const below = host === "www" ? more.join("/") : rest;
  // A self link includes the version.
  const path = withoutLastSlashes(below.replace(/^(?:[a-z]+\/)?v\d\w*\//, ""));
  const known = service || SERVICES[path.split("/").at(-2) ?? ""];
  if (isSafe && known && path !== "" && !path.startsWith("/") && !path.includes("//"))
    return { service: known, path };
  return throwInvalid(
    `unable to parse bindings: expected the full name of a resource, such as //pubsub.googleapis.com/projects/web/topics/news`,
  );
}
