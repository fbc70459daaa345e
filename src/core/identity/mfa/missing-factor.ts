// Decides whether a login still requires MFA. Enforcements apply to the entity behind the login, so another
// spelling of a name, another mount or another node does not bypass them.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { MfaLogin, MissingFactor, TemplateContext, TokenIdentity } from "../../model/caller-identity.ts";
import type { LoginOrigin, MfaCodes } from "../../model/services.ts";
import { parseTemplateExpression } from "../../model/template-expression.ts";
import type { Transaction } from "../../state/transaction.ts";
import { Authenticators } from "./authenticator.ts";
import {
  type Enforcement,
  findMethod,
  isOfService,
  type MfaSettings,
  mfaSettingsFor,
  type TotpMethod,
} from "./factor-settings.ts";
import { loginBasis } from "./login-basis.ts";
import type { MfaServices } from "./services/factor-services.ts";
import type { ServiceMethod } from "./services/service-method.ts";
import { beginWaiting } from "./waiting-login.ts";

export interface FactorSources {
  /** Wall-clock time, which TOTP codes depend on. */
  wallMs(): number;
  readonly services: MfaServices;
  /** For user names at external services. */
  templatesOf(entityId: string): TemplateContext | undefined;
}

export function missingMfa(
  transaction: Transaction,
  login: MfaLogin,
  sources: FactorSources,
): MaybePromise<MissingFactor | undefined> {
  const { grant, origin, identity } = login;
  const settings = mfaSettingsFor(transaction, origin.mount.namespacePath);
  const enforcements = settings.enforcements.filter((one) => appliesTo(one, login));
  if (enforcements.length === 0) return undefined;
  if (!identity) return rejected("MFA is required, but this login has no entity");
  if (!origin.codes) {
    const { mount, requestPath, namespace } = origin;
    const basis = loginBasis(transaction, mount, requestPath);
    const waiting = { grant, mountAccessor: mount.accessor, requestPath, basis };
    const id = beginWaiting(transaction, namespace, waiting);
    return { requirement: requirementOf(id, settings, enforcements) };
  }
  const authenticators = new Authenticators(transaction, origin.namespace);
  const check = new FactorCheck({ ...sources, authenticators, origin, person: identity });
  return check.missingOf(enforcements, settings, origin.codes);
}

function rejected(message: string): MissingFactor {
  return { rejection: new VaultError("permission_denied", message, { cause: "MFA" }) };
}

function appliesTo(rule: Enforcement, { origin: { mount }, identity }: MfaLogin): boolean {
  return (
    rule.mountAccessors.includes(mount.accessor) ||
    rule.mountTypes.includes(mount.type) ||
    (identity !== undefined &&
      (rule.entityIds.some((id) => id === identity.entityId || identity.formerIds.includes(id)) ||
        rule.groupIds.some((id) => identity.groupIds.includes(id))))
  );
}

function requirementOf(id: string, settings: MfaSettings, enforcements: readonly Enforcement[]): JsonObject {
  const names = enforcements.map(({ name }) => name);
  const constraints = enforcements.map(({ id: ruleId, name, methodIds }, at) => {
    const methods = methodIds.flatMap((methodId) => findMethod(settings, methodId) ?? []);
    const any = methods.map((method) => ({
      type: isOfService(method) ? method.type : "totp",
      id: method.id,
      uses_passcode: !isOfService(method) || (method.type === "duo" && method.usesPasscode),
      name: method.name,
    }));
    // An enforcement in an ancestor namespace may have the same name.
    return [names.indexOf(name) === at ? name : `${name} (${ruleId})`, { any }] as const;
  });
  return { mfa_request_id: id, mfa_constraints: Object.fromEntries(constraints) };
}

/** Used codes, missing authenticators and wrong codes get the same error, so that it reveals nothing. */
const BAD_CODE = "MFA credentials not supplied or incorrect";

interface CheckOptions extends FactorSources {
  readonly authenticators: Authenticators;
  readonly origin: LoginOrigin;
  readonly person: TokenIdentity;
}

/** The MFA checks of one login. A method shared by enforcements is checked once, as a code is valid once. */
class FactorCheck {
  readonly #options: CheckOptions;
  readonly #passed = new Set<string>();

  constructor(options: CheckOptions) {
    this.#options = options;
  }

  async missingOf(
    enforcements: readonly Enforcement[],
    settings: MfaSettings,
    codes: MfaCodes,
  ): Promise<MissingFactor | undefined> {
    for (const enforcement of enforcements) {
      const fault = await this.#faultOf(enforcement, settings, codes);
      if (fault !== undefined) return rejected(`failed to satisfy enforcement ${enforcement.name}: ${fault}`);
    }
    return undefined;
  }

  /** `undefined`: the user passed one of the enforcement's methods. */
  async #faultOf(
    { methodIds }: Enforcement,
    settings: MfaSettings,
    codes: MfaCodes,
  ): Promise<string | undefined> {
    let fault = BAD_CODE;
    for (const method of methodIds.flatMap((id) => findMethod(settings, id) ?? [])) {
      if (this.#passed.has(method.id)) return undefined;
      const code = codes.get(method.id) ?? codes.get(method.name);
      if (code === undefined) continue;
      const found = isOfService(method) ? await this.#verify(method, code) : this.#check(method, code);
      if (found === undefined) {
        this.#passed.add(method.id);
        return undefined;
      }
      fault = found;
    }
    return fault;
  }

  #check(method: TotpMethod, code: string): string | undefined {
    const { authenticators, person, wallMs } = this.#options;
    const verdict = authenticators.check(person, method, code, wallMs());
    if (verdict === "right") return undefined;
    return verdict === "wrong"
      ? BAD_CODE
      : `too many wrong codes: try again in ${verdict.waitSeconds} seconds`;
  }

  async #verify(method: ServiceMethod, code: string): Promise<string | undefined> {
    const { origin, services } = this.#options;
    const username = this.#nameAt(method);
    if (username === undefined) return "username_format of the MFA method yields no name for this user";
    const address = origin.connection.remoteAddress;
    return services.verify(origin.request, method, { username, address, code });
  }

  #nameAt({ usernameFormat }: ServiceMethod): string | undefined {
    const templates = this.#options.templatesOf(this.#options.person.entityId);
    let isWhole = true;
    const name = (usernameFormat || "{{identity.entity.name}}").replace(
      // Matching an unclosed template too avoids quadratic time.
      /\{\{(.*?)(\}\}|$)/gm,
      (match, written: string, closing: string) => {
        if (closing === "") return match;
        const expression = parseTemplateExpression(written.trim());
        const value = expression && templates?.valueOf(expression);
        if (!value) isWhole = false;
        return value ?? "";
      },
    );
    return isWhole ? name : undefined;
  }
}
