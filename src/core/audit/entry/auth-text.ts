// The `auth` member: identity of the client. Most of it is the same for every request of a token, so it is
// cached with the token's entry.
import { encodeBase64 } from "#lib/base/bytes.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import type { Secret } from "#lib/base/secret.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import type { AuditSubject } from "../../model/audit-log.ts";
import type { MintedToken, WrapInfo } from "../../model/core-response.ts";
import type { TokenEntry } from "../../state/token-entry.ts";
import { secondsText } from "./timestamp.ts";
import type { ValueText } from "./value-text.ts";

// Separators between policies, and between them and the namespace: Vault hashes this text for a token without
// an entity.
const POLICY_END = "\x7f";
const POLICIES_END = "\x00";

const NO_TOKEN = '""';

/** The id for counting clients: the entity, or one id for all tokens with the same policies. */
function clientId(token: TokenEntry): string {
  if (token.entityId !== "") return token.entityId;
  const policies = token.policies.toSorted().join(POLICY_END);
  return encodeBase64(sha256(`${policies}${POLICIES_END}${token.namespace}`));
}

export interface AuthRules {
  values: ValueText;
  /** False: accessors are written in plain text, so that tokens found in the log can be revoked. */
  hmacAccessor: boolean;
}

/** The part that all entries of a token share. */
interface TokenText {
  clientToken: string;
  accessor: string;
  clientId: string;
}

interface KnownToken extends TokenText {
  policies: readonly string[];
  remainingUses: number | undefined;
  /** The text before and after `policy_results`. */
  head: string;
  tail: string;
}

export class AuthText {
  readonly #rules: AuthRules;
  readonly #known = new WeakMap<TokenEntry, KnownToken>();
  /** Keyed by the policy lists, which ACLs cache. All namespaces share the root policy's list. */
  readonly #granting = new WeakMap<
    readonly string[],
    { readonly namespace: string; readonly text: string }
  >();

  constructor(rules: AuthRules) {
    this.#rules = rules;
  }

  /** @param isAllowed false: the request was denied */
  of(subject: AuditSubject, isAllowed: boolean): string {
    const known = this.token(subject);
    const { grantedBy, token } = subject;
    const granting = isAllowed && grantedBy && token ? this.#grantingText(grantedBy, token) : "";
    const results = `"policy_results":{"allowed":${isAllowed}${granting}}`;
    if (known) return `{${known.head}${results}${known.tail}}`;
    return isAllowed ? `{${results},"token_type":"default"}` : '{"token_type":"default"}';
  }

  token(subject: AuditSubject): KnownToken | undefined {
    const { token, policies, remainingUses, request } = subject;
    if (!token) return undefined;
    const known = this.#known.get(token);
    const isCurrent = known?.policies === policies && known.remainingUses === remainingUses;
    // A sub-request carries no token, so its text cannot be reused for a request that does.
    if (isCurrent && (known.clientToken !== NO_TOKEN || !request.token)) return known;
    const made = this.#describe(token, subject, request.token);
    this.#known.set(token, made);
    return made;
  }

  /** The token in a response. */
  minted(token: MintedToken): string {
    const parts = [
      `"client_token":${this.#rules.values.ofText(token.clientToken)}`,
      `"accessor":${this.#accessor(token.accessor)}`,
      ...policyMembers(token.policies, token.tokenPolicies, token.identityPolicies),
    ];
    if (token.metadata) parts.push(`"metadata":${JSON.stringify(token.metadata)}`);
    if (token.numUses > 0) parts.push(`"num_uses":${token.numUses}`);
    if (token.entityId !== "") parts.push(`"entity_id":${JSON.stringify(token.entityId)}`);
    parts.push(`"token_type":"${token.type}"`);
    if (token.leaseSeconds > 0) parts.push(`"token_ttl":${token.leaseSeconds}`);
    return `{${parts.join(",")}}`;
  }

  /** The token of a wrapped response. */
  wrapping(wrap: WrapInfo): string {
    const { token, accessor, ttlSeconds, createdAtMs, creationPath, wrappedAccessor } = wrap;
    const parts = [
      `"ttl":${ttlSeconds}`,
      `"token":${this.#rules.values.ofText(token)}`,
      `"accessor":${this.#accessor(accessor)}`,
      `"creation_time":"${formatRfc3339(createdAtMs)}"`,
      `"creation_path":${JSON.stringify(creationPath)}`,
    ];
    if (wrappedAccessor !== undefined) parts.push(`"wrapped_accessor":${this.#accessor(wrappedAccessor)}`);
    if (wrap.wrapsRootToken) parts.push('"wrapped_root_token":true');
    return `{${parts.join(",")}}`;
  }

  /** The policies are those of the token's namespace. */
  #grantingText(policies: readonly string[], { namespace, namespacePath }: TokenEntry): string {
    const known = this.#granting.get(policies);
    if (known?.namespace === namespace) return known.text;
    const of = { namespace_id: namespace, namespace_path: namespacePath, type: "acl" };
    const list = policies.map((name) => ({ name, ...of }));
    const text = list.length === 0 ? "" : `,"granting_policies":${JSON.stringify(list)}`;
    this.#granting.set(policies, { namespace, text });
    return text;
  }

  #describe(token: TokenEntry, subject: AuditSubject, secret: Secret | undefined): KnownToken {
    const { policies, remainingUses } = subject;
    const clientToken = secret ? this.#rules.values.ofBytes(secret.reveal()) : NO_TOKEN;
    const accessor = this.#accessor(token.accessor);
    const identityPolicies = policies.filter((name) => !token.policies.includes(name));
    const head = [
      `"client_token":${clientToken}`,
      `"accessor":${accessor}`,
      `"display_name":${JSON.stringify(token.displayName)}`,
      ...policyMembers(policies, token.policies, identityPolicies),
      "",
    ].join(",");
    const tail = tailMembers(token, remainingUses);
    return { policies, remainingUses, clientToken, accessor, clientId: clientId(token), head, tail };
  }

  #accessor(accessor: string): string {
    if (accessor === "" || !this.#rules.hmacAccessor) return JSON.stringify(accessor);
    return this.#rules.values.ofText(accessor);
  }
}

function policyMembers(
  policies: readonly string[],
  tokenPolicies: readonly string[],
  identityPolicies: readonly string[],
): string[] {
  const members = [
    `"policies":${JSON.stringify(policies)}`,
    `"token_policies":${JSON.stringify(tokenPolicies)}`,
  ];
  if (identityPolicies.length > 0) members.push(`"identity_policies":${JSON.stringify(identityPolicies)}`);
  return members;
}

function tailMembers(token: TokenEntry, remainingUses: number | undefined): string {
  let text = "";
  if (token.metadata && Object.keys(token.metadata).length > 0) {
    text += `,"metadata":${JSON.stringify(token.metadata)}`;
  }
  if (remainingUses !== undefined) text += `,"remaining_uses":${remainingUses}`;
  if (token.entityId !== "") text += `,"entity_id":${JSON.stringify(token.entityId)}`;
  text += `,"token_type":"${token.type}"`;
  if (token.creationTtlSeconds > 0) text += `,"token_ttl":${token.creationTtlSeconds}`;
  return `${text},"token_issue_time":"${secondsText(token.createdAtMs)}"`;
}
