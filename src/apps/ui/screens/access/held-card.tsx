// One request that awaits a control group: what it does, who has approved it, and the approval.
import { useState } from "preact/hooks";
import { type ApiResponse, ownHeld, runHeld, send } from "../../api/client.ts";
import { type JsonObject, listOf, objectOf, parseJson, textOf, textsOf } from "../../api/json.ts";
import { ActionButton } from "../../parts/action-button.tsx";
import { Head } from "../../parts/crumbs.tsx";
import { NamedSecret } from "../../parts/masked.tsx";
import { LoadingOrFailure, Notice } from "../../parts/notice.tsx";
import { findMount } from "../../state/find-mount.ts";
import { knownMounts } from "../../state/mounts.ts";
import { announceChange, useLoaded } from "../../state/use-loaded.ts";
import { fill, momentText, t } from "../../texts/texts.ts";
import { LeaseLink } from "../api/response-view.tsx";
import { ValuesView } from "../api/values-view.tsx";
import { isKv } from "../secrets/kv.ts";
import { HELD_REQUESTS, heldItem } from "./access-request.ts";
import { ABOVE, Facts } from "./request-card.tsx";

export function HeldCard({ accessor }: { accessor: string }) {
  const body = { accessor };
  const load = () =>
    Promise.all([
      send({ method: "POST", path: HELD_REQUESTS, body, isQuiet: true, isRepeatable: true }),
      knownMounts().catch(() => []),
    ]);
  const { value, error, reload } = useLoaded(load, [accessor]);
  const [result, setResult] = useState<ApiResponse>();
  if (!value) return <LoadingOrFailure error={error} />;
  const [{ data }, mounts] = value;
  const request = withVisibleControls(data);
  const [mount] = findMount(mounts, textOf(data.request_path)) ?? [];
  // In KV v1, every parameter of a write is a secret value.
  const areSecret = mount !== undefined && isKv(mount) && mount.version !== 2;
  const { name, more } = heldItem(accessor, request);
  const own = ownHeld().find((one) => one.accessor === accessor);
  // An empty value may clear a setting, so the approver must see it.
  const sent = Object.entries(objectOf(request.request_data)).map(([key, one]) => [
    key,
    one || JSON.stringify(one),
  ]);
  const approve = async (): Promise<void> => {
    await send({ method: "POST", path: "sys/control-group/authorize", body, isRepeatable: true });
    announceChange();
    reload();
  };
  const run = async (): Promise<void> => {
    if (!own) return;
    setResult(await runHeld(own));
    announceChange();
  };
  return (
    <>
      <Head title={name} above={ABOVE} />
      <section class="panel" aria-label={t.controlGroup}>
        <h2 class="value">{more}</h2>
        {request.request_query !== undefined && <p class="code value">?{textOf(request.request_query)}</p>}
        <Facts facts={factsOf(request)} />
        {sent.length > 0 && (
          <ValuesView data={Object.fromEntries(sent)} areSecret={areSecret} isPlain isLiteral />
        )}
        {own && <NamedSecret name={t.token} value={own.token} />}
        {request.can_approve === true && <ActionButton class="primary" text={t.allow} act={approve} />}
        {request.approved === true && own && <ActionButton class="primary" text={t.run} act={run} />}
        {result && <Result response={result} isRead={request.request_operation === "read"} />}
      </section>
    </>
  );
}

/** Invisible characters, such as a right-to-left override, would change what the approver reads. */
function withVisibleControls(request: JsonObject): JsonObject {
  const code = (character: string): string =>
    `<U+${character.codePointAt(0)?.toString(16).toUpperCase().padStart(4, "0")}>`;
  return objectOf(parseJson(JSON.stringify(request).replace(/\p{Cf}/gu, code)));
}

function Result({ response, isRead }: { response: ApiResponse; isRead: boolean }) {
  const { body, data, warnings } = response;
  return (
    <>
      <Notice kind="good">{[t.heldDone, ...warnings].join(" ")}</Notice>
      <ValuesView data={objectOf(body.auth ?? body.wrap_info ?? data)} areSecret={isRead} isPlain />
      <LeaseLink response={response} />
    </>
  );
}

function factsOf({ factors, authorizations, creation_time, expire_time }: JsonObject): unknown[][] {
  const objectsOf = (list: unknown): JsonObject[] => listOf(list).map(objectOf);
  const counts = objectsOf(factors).map((factor) =>
    fill(t.heldCount, {
      groups: [...textsOf(factor.group_names), ...textsOf(factor.group_ids)].join(", "),
      count: Number(factor.approvals),
      required: Number(factor.required_approvals),
    }),
  );
  return [
    [t.controlGroup, counts.join("\n")],
    [
      t.heldApprovers,
      objectsOf(authorizations)
        .map((one) => textOf(one.entity_name))
        .join(", "),
    ],
    [t.accessRequested, momentText(textOf(creation_time))],
    [t.heldExpires, momentText(textOf(expire_time))],
  ];
}
