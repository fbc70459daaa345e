// Applications, service principals, groups and assignments of roles of a tenant, as Microsoft Graph and Azure Resource Manager keep
// them (https://learn.microsoft.com/graph/api/resources/application). Its parts hear of new things one call late, and the first page of a
// list is always empty.
import { randomUUID } from "node:crypto";
import { invalidParameter } from "#test/clouds/api-limits.ts";
import type { FakeResponse } from "#test/fakes/fake-vault.ts";
import { APPLICATION, type AzureRequest, type FakeTenant } from "./fake-tenant.ts";

interface Password {
  readonly keyId: string;
  readonly displayName: string;
  readonly endDateTime: string;
  readonly hint: string;
}

interface Application {
  readonly id: string;
  readonly appId: string;
  readonly displayName: string;
  readonly passwordCredentials: Password[];
}

export const READER = "/subscriptions/sub/providers/Microsoft.Authorization/roleDefinitions/reader";

export class FakeDirectory {
  readonly applications = new Map<string, Application>();
  readonly deleted = new Map<string, Application>();
  /** Application by principal. */
  readonly principals = new Map<string, string>();
  /** By their paths. */
  readonly assignments = new Map<string, { roleDefinitionId: string; principalId: string }>();
  readonly members: string[] = [];
  /** What was made is not found yet. */
  isLate = false;
  readonly #heardOf = new Set<string>();
  readonly #tenant: FakeTenant;

  constructor(tenant: FakeTenant) {
    this.#tenant = tenant;
    const given = {
      keyId: "first",
      displayName: "by hand",
      endDateTime: "",
      hint: APPLICATION.client_secret.slice(0, 3),
    };
    const own = {
      id: "own",
      appId: APPLICATION.client_id,
      displayName: "coffer",
      passwordCredentials: [given],
    };
    this.applications.set(own.id, own);
    tenant.other = (request) =>
      request.host === "management.azure.com" ? this.#manage(request) : this.#graph(request);
  }

  #manage({ method, path, query, body }: AzureRequest): FakeResponse | undefined {
    if (query.get("api-version") !== "2022-04-01") return rejection(400, "MissingApiVersionParameter");
    const reader = { id: READER, properties: { roleName: "Reader" } };
    if (method === "GET" && path === READER) return { json: reader };
    if (method === "GET" && path === READER.replace("/reader", ""))
      return { json: { value: query.get("$filter") === "roleName eq 'Reader'" ? [reader] : [] } };
    if (
      !/^\/subscriptions\/sub\/.*providers\/Microsoft\.Authorization\/roleAssignments\/[\da-f-]{36}$/.test(
        path,
      )
    )
      return undefined;
    if (method === "DELETE") return this.assignments.delete(path) ? { json: {} } : { status: 204 };
    const { properties } = JSON.parse(body);
    if (!this.principals.has(properties.principalId) || this.#isNew(`assigned ${properties.principalId}`))
      return rejection(400, "PrincipalNotFound");
    this.assignments.set(path, properties);
    return { status: 201, json: { id: path } };
  }

  #graph({ method, path: versioned, query, body }: AzureRequest): FakeResponse | undefined {
    const path = versioned.replace(/^\/v1\.0/, "");
    const [, folder = "", id = "", action = ""] = path.split("/");
    const sent = body === "" ? {} : JSON.parse(body);
    const named = (all: Iterable<Application>) => {
      const filter = query.get("$filter") ?? "";
      if (!query.has("$skiptoken")) {
        const next = `https://graph.microsoft.com${versioned}?$filter=${encodeURIComponent(filter)}&$skiptoken=2`;
        return { json: { value: [], "@odata.nextLink": next } };
      }
      const matches = [...all].filter(({ displayName }) => filter === `displayName eq '${displayName}'`);
      return { json: { value: this.isLate ? [] : matches } };
    };
    switch (`${method} ${folder}`) {
      case `GET applications(appId='${APPLICATION.client_id}')`:
        return { json: this.applications.get("own") };
      case "POST applications":
        return id === "" ? this.#make(sent.displayName) : this.#changePasswords(id, action, sent);
      case "GET applications":
        return id === "" ? named(this.applications.values()) : found(this.#asKnown(id));
      case "DELETE applications":
        return this.#delete(id);
      case "GET directory":
        return action.includes(".") ? named(this.deleted.values()) : found(this.deleted.get(action));
      case "DELETE directory":
        return this.deleted.delete(action) ? { status: 204 } : undefined;
      case "POST servicePrincipals": {
        const known = [...this.applications.values()].some(({ appId }) => appId === sent.appId);
        if (!known || this.#isNew(sent.appId))
          return rejection(
            400,
            "Request_BadRequest",
            "The appId does not reference a valid application object.",
          );
        const principal = randomUUID();
        this.principals.set(principal, sent.appId);
        return { status: 201, json: { id: principal, appId: sent.appId } };
      }
      case "GET groups":
        if (id === "g1") return { json: { id, displayName: "web" } };
        return query.get("$filter") === "displayName eq 'web'"
          ? { json: { value: [{ id: "g1", displayName: "web" }] } }
          : undefined;
      case "POST groups":
        this.members.push(`${id} ${sent["@odata.id"]}`);
        return { status: 204 };
    }
    return undefined;
  }

  #asKnown(id: string): Application | undefined {
    const application = this.applications.get(id);
    if (!application || !this.isLate) return application;
    if (id !== "own") return undefined;
    return { ...application, passwordCredentials: application.passwordCredentials.slice(0, 1) };
  }

  #make(displayName: string): FakeResponse {
    if (invalidParameter("graph", "Application", [["displayName", displayName]]))
      return rejection(400, "Request_BadRequest");
    const made = { id: randomUUID(), appId: randomUUID(), displayName, passwordCredentials: [] };
    this.applications.set(made.id, made);
    return { status: 201, json: made };
  }

  #changePasswords(
    id: string,
    action: string,
    { passwordCredential, keyId }: Record<string, unknown>,
  ): FakeResponse | undefined {
    const passwords = this.applications.get(id)?.passwordCredentials;
    if (!passwords) return undefined;
    if (action === "addPassword") {
      const secretText = `${randomUUID()}-canary`;
      const made = {
        ...(passwordCredential as object),
        keyId: randomUUID(),
        hint: secretText.slice(0, 3),
      } as Password;
      passwords.push(made);
      if (id === "own") this.#tenant.secrets.add(secretText);
      return { json: { ...made, secretText } };
    }
    const at = passwords.findIndex((one) => one.keyId === keyId);
    if (at < 0) return rejection(400, "Request_BadRequest", "No password credential found with keyId.");
    passwords.splice(at, 1);
    return { status: 204 };
  }

  #delete(id: string): FakeResponse | undefined {
    const application = this.applications.get(id);
    if (!application) return undefined;
    this.applications.delete(id);
    this.deleted.set(id, application);
    for (const [principal, appId] of this.principals)
      if (appId === application.appId) this.principals.delete(principal);
    return { status: 204 };
  }

  #isNew(what: string): boolean {
    const isNew = !this.#heardOf.has(what);
    this.#heardOf.add(what);
    return isNew;
  }
}

function found(application: Application | undefined): FakeResponse | undefined {
  return application && { json: application };
}

function rejection(status: number, code: string, message = code): FakeResponse {
  return { status, json: { error: { code, message } } };
}
