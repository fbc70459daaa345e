// Entra ID, Microsoft Graph and Resource Manager, with replication, delete locks and write conflicts.
import { randomUUID } from "node:crypto";
import type { Question } from "#test/accounts/over-http.ts";
import { type CloudModel, GRANTED, type ModelClock, type ModelResponse } from "./model.ts";

export const AZURE_CONFIG = {
  tenant_id: "11111111-1111-1111-1111-111111111111",
  client_id: "22222222-2222-2222-2222-222222222222",
  subscription_id: "33333333-3333-3333-3333-333333333333",
  client_secret: "root",
};
/** The object ID of an application that exists from the start. */
export const EXISTING = "existing";

/** A role that assigns Reader in these resource groups. */
export function readerOf(...groups: string[]): { azure_roles: string } {
  const scopes = groups.map(
    (group) => `/subscriptions/${AZURE_CONFIG.subscription_id}/resourceGroups/${group}`,
  );
  return { azure_roles: JSON.stringify(scopes.map((scope) => ({ role_name: "Reader", scope }))) };
}

interface Application {
  readonly id: string;
  readonly appId: string;
  readonly madeAtMs: number;
  displayName: string;
  principal?: string;
  passwordCredentials: { keyId: string; secretText: string }[];
}

const LOGIN = "login.microsoftonline.com";
const failure = (status: number, code: string, message = code): ModelResponse => [
  status,
  { error: { code, message } },
];
const ABSENT = failure(404, "Request_ResourceNotFound");

export class AzureModel implements CloudModel {
  lagMs = 0;
  writeMs = 0;
  denies: CloudModel["denies"] = () => false;
  /** The resource group with a `CanNotDelete` lock, which also protects its role assignments. */
  lockedGroup: string | undefined;
  readonly applications = new Map<string, Application>();
  readonly assignments = new Set<string>();
  readonly #written = new Set<string>();
  readonly #clock: ModelClock;

  constructor(clock: ModelClock) {
    this.#clock = clock;
    this.add(EXISTING, EXISTING);
  }

  add(displayName: string, id: string = randomUUID()): Application {
    const made = {
      id,
      appId: randomUUID(),
      displayName,
      passwordCredentials: [],
      madeAtMs: this.#clock.nowMs(),
    };
    this.applications.set(id, made);
    return made;
  }

  logsIn({ client_id, client_secret }: { client_id: string; client_secret: string }): boolean {
    const passwords = this.#byClientId(client_id)?.passwordCredentials ?? [];
    return passwords.some(({ secretText }) => secretText === client_secret);
  }

  async respond(question: Question): Promise<ModelResponse> {
    if (question.host === LOGIN) return authority(question);
    if (this.denies(question)) return failure(403, "Authorization_RequestDenied");
    return question.host === "management.azure.com" ? this.#manager(question) : this.#graph(question);
  }

  #byClientId(clientId: string): Application | undefined {
    return this.applications.values().find(({ appId }) => appId === clientId);
  }

  #manager({ method, path, sent }: Question): ModelResponse {
    if (path.includes("/roleDefinitions")) {
      const id = `${path.split("/roleDefinitions")[0]}/roleDefinitions/reader`;
      const role = { id, name: "reader", properties: { roleName: "Reader" } };
      return [200, path.endsWith("/reader") ? role : { value: [role] }];
    }
    if (path.includes("/resourceGroups/missing/")) return failure(404, "ResourceGroupNotFound");
    if (method === "PUT") {
      this.assignments.add(path);
      return [201, { id: path, ...sent }];
    }
    if (path.includes(`/resourceGroups/${this.lockedGroup}/`)) return failure(409, "ScopeLocked");
    return this.assignments.delete(path) ? [200, { id: path }] : [204];
  }

  async #graph(question: Question): Promise<ModelResponse> {
    const { method, path } = question;
    const [, , folder, id] = path.split("/");
    if (!id) return this.#collection(question);
    const isPrincipal = folder === "servicePrincipals";
    const application = this.applications
      .values()
      .find((one) => (isPrincipal ? one.principal : one.id) === id);
    if (!application) return ABSENT;
    if (method === "GET") return [200, application];
    if (method !== "DELETE") return this.#changePasswords(application, question);
    if (isPrincipal) application.passwordCredentials = [];
    else this.applications.delete(id);
    return [204];
  }

  #collection({ method, path, given, sent }: Question): ModelResponse {
    if (method === "GET") {
      const isWanted = ({ displayName }: Application) => given.get("$filter")?.includes(`'${displayName}'`);
      return [200, { value: [...this.applications.values()].filter(isWanted) }];
    }
    if (path.endsWith("/applications")) return [201, this.add(sent.displayName)];
    const application = this.#byClientId(sent.appId);
    if (!application || this.#clock.nowMs() - application.madeAtMs < this.lagMs)
      return failure(400, "Request_BadRequest", "The appId does not reference a valid application object.");
    application.principal = randomUUID();
    return [201, { id: application.principal, appId: sent.appId }];
  }

  async #changePasswords(application: Application, { path, sent }: Question): Promise<ModelResponse> {
    if (this.#written.has(application.id)) return failure(409, "Directory_ConcurrencyViolation");
    this.#written.add(application.id);
    if (this.writeMs > 0) await this.#clock.pause(this.writeMs);
    this.#written.delete(application.id);
    if (path.endsWith("/removePassword")) {
      application.passwordCredentials = application.passwordCredentials.filter(
        ({ keyId }) => keyId !== sent.keyId,
      );
      return [204];
    }
    const made = { ...sent.passwordCredential, keyId: randomUUID(), secretText: randomUUID() };
    application.passwordCredentials.push(made);
    return [200, made];
  }
}

/** Microsoft's libraries read the discovery documents before they request a token. */
function authority({ path, given }: Question): ModelResponse {
  const tenant = `https://${LOGIN}/${AZURE_CONFIG.tenant_id}`;
  if (path.endsWith("/discovery/instance")) {
    const metadata = [{ preferred_network: LOGIN, preferred_cache: LOGIN, aliases: [LOGIN] }];
    return [200, { tenant_discovery_endpoint: `${tenant}/v2.0/.well-known/openid-configuration`, metadata }];
  }
  if (path.endsWith("/openid-configuration")) {
    const [token_endpoint, authorization_endpoint] = ["token", "authorize"].map(
      (one) => `${tenant}/oauth2/v2.0/${one}`,
    );
    return [200, { issuer: `${tenant}/v2.0`, token_endpoint, authorization_endpoint }];
  }
  return given.get("client_secret") === AZURE_CONFIG.client_secret
    ? GRANTED
    : [401, { error: "invalid_client" }];
}
