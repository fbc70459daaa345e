// Warnings about hosts and zones whose loss would end the quorum.
import { fill, t } from "../../texts/texts.ts";
import type { QuorumRisk } from "./watch-cluster.ts";

export function QuorumRisks({ risks }: { risks: readonly QuorumRisk[] }) {
  return (
    <>
      {risks.map(({ kind, name, voters }) => (
        <p key={`${kind} ${name}`} class="notice warn" role="status">
          {fill(kind === "zone" ? t.quorumInZone : t.quorumOnHost, { name, voters: voters.join(", ") })}
        </p>
      ))}
    </>
  );
}
