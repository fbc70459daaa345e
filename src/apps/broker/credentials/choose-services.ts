// Decides which services' credentials a request may get.
import { MAX_COMBINED_SERVICES, TOO_MANY_SERVICES } from "#lib/broker/broker-policies.ts";
import { allowsRequest, matchesHost, pathProblem, pathToCheck } from "#lib/broker/request-pattern.ts";
import { BrokerRejection } from "../broker-rejection.ts";
import type { Service } from "../cluster/broker-cluster.ts";
import {
  countPlaceholders,
  holdsPlaceholder,
  placeOfOtherCredential,
  type RequestHead,
} from "./place-credential.ts";

interface Place {
  readonly host: string;
  readonly port: number;
}

export function servicesOf(services: readonly Service[], place: Place): readonly Service[] {
  return services.filter(({ hosts }) => hosts.some((pattern) => matchesHost(pattern, place)));
}

/** Some frameworks route a request by these headers instead of its method or path. */
const OVERRIDES = [
  ...["x-http-method-override", "x-http-method", "x-method-override", "x-original-method"],
  ...["x-original-url", "x-original-uri", "x-rewrite-url"],
];

/** What could change the method or path after the rules of `service` were checked. */
export function overrideFor(
  service: Service,
  chosen: readonly Service[],
  head: RequestHead,
): string | undefined {
  // A user who can write that service's source chooses a part of the path.
  const inPath = chosen.find((other) => other !== service && other.place === "path");
  return inPath ? `the credential of ${inPath.name} in the path` : overrideIn(head);
}

/** CGI and PHP turn the punctuation in a name into underscores. */
function isOverrideHeader(name: string): boolean {
  return OVERRIDES.includes(name.toLowerCase().replace(/[^a-z\d]/g, "-"));
}

/** PHP turns a leading dot into an underscore and cuts a name at NUL. Google's APIs read `$httpMethod`. */
const OVERRIDE_PARAMETER = /^ *[_.$](?:http)?method(?:[[\0]|$)/i;

function overrideIn({ target, headers }: RequestHead): string | undefined {
  const header = Object.keys(headers).find(isOverrideHeader);
  if (header !== undefined) return `the header ${header}`;
  const query = new URLSearchParams(target.slice(target.indexOf("?") + 1).replaceAll(";", "&"));
  return query.keys().some((name) => OVERRIDE_PARAMETER.test(name) || isOverrideHeader(name))
    ? "the query parameter _method or its equivalent"
    : undefined;
}

/** Each one grows the request by the credential, which can be much longer than a custom placeholder. */
const MAX_PLACEHOLDERS = 16;

/** The host's services whose placeholders the request has; some APIs take two. @throws BrokerRejection */
export function chooseServices(services: readonly Service[], head: RequestHead): readonly Service[] {
  const chosen = services.filter((service) => holdsPlaceholder(head, service));
  if (chosen.length === 0) throw missingPlaceholder(services, head);
  if (chosen.length > MAX_COMBINED_SERVICES) throw new BrokerRejection(400, TOO_MANY_SERVICES);
  const other = placeOfOtherCredential(head, chosen);
  if (other !== undefined)
    throw new BrokerRejection(403, `other credentials are not allowed for this host: ${other} has one`);
  const { method } = head;
  const [path = ""] = head.target.split("?");
  for (const service of chosen) {
    const { name, methods, paths, approve } = service;
    if (countPlaceholders(head, service) > MAX_PLACEHOLDERS)
      throw new BrokerRejection(400, `the request has the placeholder more than ${MAX_PLACEHOLDERS} times`);
    const override = overrideFor(service, chosen, head);
    const isRestricted = methods.length + paths.length + approve.length > 0;
    if (isRestricted && override !== undefined)
      throw new BrokerRejection(
        403,
        `the service ${name} restricts methods or paths, which ${override} could override`,
      );
    const checked = pathToCheck(service, path);
    const problem = pathProblem(checked);
    if (problem !== undefined) throw new BrokerRejection(400, `the path ${problem}`);
    if (!allowsRequest(service, { method, path: checked }))
      throw new BrokerRejection(403, `the service ${name} does not allow ${method} ${path}`);
  }
  return chosen;
}

function missingPlaceholder(services: readonly Service[], { headers }: RequestHead): BrokerRejection {
  const [service] = services;
  if (service === undefined)
    return new BrokerRejection(403, "this host no longer matches a service that the application may use");
  const { name, place, placeName, placeFormat, placeholder } = service;
  const places: Readonly<Record<Service["place"], string>> = {
    header: `in the header ${placeName || "Authorization"}`,
    basic: "as the password",
    query: `in the parameter ${placeName}`,
    path: `in the path, as ${placeFormat}`,
    aws: "as the access key",
  };
  const sent = `for ${name} send ${placeholder} ${places[place]}: the proxy replaces it with the real credential`;
  // A client such as git sends its credentials only after a 401.
  return headers.authorization === undefined
    ? new BrokerRejection(401, sent)
    : new BrokerRejection(403, `other credentials are not allowed for this host: ${sent}`);
}
