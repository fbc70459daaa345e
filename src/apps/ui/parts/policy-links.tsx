import { POLICY_NAMES, unknownPolicies, useKnownNames } from "../state/known-names.ts";
import { t } from "../texts/texts.ts";
import { Link } from "./link.tsx";

export function PolicyLinks({ policies }: { policies: readonly string[] }) {
  const warning = unknownPolicies(useKnownNames(policies.length > 0 ? POLICY_NAMES : undefined), policies);
  if (policies.length === 0) return <p class="muted">{t.noOwnPolicies}</p>;
  return (
    <p class="tags">
      {policies.map((name) => (
        <Link key={name} to={`policies/${name}`} class="tag code">
          {name}
        </Link>
      ))}
      {warning && <span class="hint wrong">{warning}</span>}
    </p>
  );
}
