// The number of distinct clients of the cluster.

import { type JsonObject, listOf, numberOf, objectOf, textOf } from "../../api/json.ts";
import { Head } from "../../parts/crumbs.tsx";
import { LoadingOrFailure } from "../../parts/notice.tsx";
import { sendIfAllowed } from "../../state/capabilities.ts";
import { useLoaded } from "../../state/use-loaded.ts";
import { monthText, numberText, t } from "../../texts/texts.ts";

async function activity(): Promise<JsonObject> {
  return (await sendIfAllowed({ method: "GET", path: "sys/internal/counters/activity" })).data;
}

export function Clients() {
  const { value, error } = useLoaded(activity, []);
  const months = listOf(value?.months)
    .map(objectOf)
    .filter(({ counts }) => counts !== null)
    .reverse();
  return (
    <>
      <Head title={t.clients} above={[[t.cluster, "cluster/"]]} text={t.clientsHint} />
      {!value && <LoadingOrFailure error={error} />}
      {value && months.length === 0 && <p class="empty">{t.clientsNone}</p>}
      {value && months.length > 0 && (
        <section class="panel" aria-label={t.clients}>
          <div class="wide-table">
            <table>
              <thead>
                <tr>
                  <th scope="col">{t.month}</th>
                  {COUNTS.map(([label]) => (
                    <th key={label} scope="col" class="amount">
                      {label}
                    </th>
                  ))}
                </tr>
              </thead>
              <tbody>
                {months.map(({ timestamp, counts }) => (
                  <Row
                    key={textOf(timestamp)}
                    name={monthText(textOf(timestamp))}
                    counts={objectOf(counts)}
                  />
                ))}
                {months.length > 1 && <Row name={t.total} counts={objectOf(value.total)} />}
              </tbody>
            </table>
          </div>
        </section>
      )}
    </>
  );
}

const COUNTS = [
  [t.entities, "entity_clients"],
  [t.clientsTokens, "non_entity_clients"],
  [t.total, "clients"],
] as const;

function Row({ name, counts }: { name: string; counts: JsonObject }) {
  return (
    <tr>
      <th scope="row">{name}</th>
      {COUNTS.map(([label, field]) => (
        <td key={label} class="amount" data-label={label}>
          {numberText(numberOf(counts[field]))}
        </td>
      ))}
    </tr>
  );
}
