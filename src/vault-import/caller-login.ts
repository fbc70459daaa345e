// The login of the operator who imports. On a self-initialized cluster it may be the only one, so a plan must
// not advise removing its auth method or policies.
import type { TokenEntry } from "#core/state/token-entry.ts";
import { DEFAULT_POLICY, ROOT_POLICY } from "#sdk/logical/policy-names.ts";

export type CallerToken = Pick<TokenEntry, "path" | "policies">;

export class CallerLogin {
  /** `undefined`: a root token, which depends on nothing. */
  readonly #token: CallerToken | undefined;

  constructor(token?: CallerToken) {
    this.#token = token?.policies.includes(ROOT_POLICY) ? undefined : token;
  }

  /** @param name from the root namespace */
  hasPolicy(name: string): boolean {
    return name !== DEFAULT_POLICY && this.#token?.policies.includes(name) === true;
  }

  /** @returns `removal`, unless the login needs the policy */
  adviceOnPolicy(name: string, removal: string): string {
    if (!this.hasPolicy(name)) return removal;
    return "keep it, because your login uses it. Create a login with a copy of the policy under another name, and import again with that login";
  }

  /** @returns `removal`, unless the login needs the mount */
  adviceOnMount(path: string, removal: string): string {
    if (!this.#token?.path.startsWith(path)) return removal;
    return "keep it, because your login uses it. Create a login on an auth method at another path, and import again with that login";
  }

  /** For a stopped import. A token does not show all that it depends on, such as groups or a parent. */
  get cautions(): string[] {
    if (!this.#token) return [];
    return [
      "before you delete or rename a policy, group or auth method in this cluster, test an administrator login that does not use it",
    ];
  }
}
