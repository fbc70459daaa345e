// Someone whose rights are checked: a token, an entity or a group.
import type { LiveGrant } from "./access-grant.ts";
import type { TemplateContext } from "./caller-identity.ts";

export interface PolicySubject {
  /** Id of the namespace to which the policies belong. */
  readonly namespace: string;
  /** Its path, with trailing slash. Absent: the root. */
  readonly namespacePath?: string | undefined;
  /** Of the token and its identity. */
  readonly policies: readonly string[];
  readonly templates?: TemplateContext | undefined;
  /** What others have granted him for a time. */
  readonly grants?: readonly LiveGrant[] | undefined;
}
