// A response of the API with its warnings and its lease.
import type { ApiResponse } from "../../api/client.ts";
import { isObject, textOf } from "../../api/json.ts";
import { Link } from "../../parts/link.tsx";
import { Notice } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { fill, lengthText, t } from "../../texts/texts.ts";
import { ValuesView } from "./values-view.tsx";

interface ResponseViewProps {
  response: ApiResponse;
  title: string;
  /** Whether all values are secret, whatever their names. */
  areSecret?: boolean;
}

export function ResponseView({ response, title, areSecret = false }: ResponseViewProps) {
  const { body, data, warnings } = response;
  const shown = isObject(body.auth) ? body.auth : isObject(body.wrap_info) ? body.wrap_info : data;
  return (
    <Panel title={title}>
      {warnings.map((warning) => (
        <Notice kind="plain" key={warning}>
          {warning}
        </Notice>
      ))}
      <ValuesView data={shown} areSecret={areSecret} areResult />
      <LeaseLink response={response} />
    </Panel>
  );
}

export function LeaseLink({ response: { body } }: { response: ApiResponse }) {
  const lease = textOf(body.lease_id);
  if (lease === "") return null;
  return (
    <p>
      <Link to={`cluster/leases/${lease}`}>
        {fill(t.leaseOf, { time: lengthText(Number(textOf(body.lease_duration))) })}
      </Link>
    </p>
  );
}
