import { type JsonObject, objectOf, textOf, textsOf } from "../../api/json.ts";
import { dataAt } from "../../api/read.ts";
import { Link } from "../../parts/link.tsx";
import { LoadingOrFailure, Notice } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { announceChange, useChanges, useLoaded } from "../../state/use-loaded.ts";
import { t } from "../../texts/texts.ts";
import { ValuesView } from "../api/values-view.tsx";
import { changeAccess, EVERYBODY, MEMBER_FIELDS, OIDC, readAssignments } from "./application-setup.ts";
import { Members } from "./members.tsx";
import { infoOf, type Kind, useIdentities } from "./names.ts";

export function ApplicationScreen({ name }: { name: string }) {
  const client = useLoaded(() => dataAt(`${OIDC}client/${name}`), [name]);
  useChanges(client.reload);
  if (!client.value) return <LoadingOrFailure error={client.error} />;
  return (
    <>
      <ForApplication client={client.value} />
      <WhoMayLogIn name={name} assignments={textsOf(client.value.assignments)} />
    </>
  );
}

const ADDRESSES = ["authorization_endpoint", "token_endpoint", "userinfo_endpoint", "jwks_uri"];

/** The labels include the setting names that applications use. */
async function connectionOf({ client_id, client_secret }: JsonObject): Promise<JsonObject | undefined> {
  const query = { allowed_client_id: textOf(client_id) };
  const providers = await infoOf(`${OIDC}provider`, query);
  const [name] = Object.keys(providers).sort((a, b) => Number(b === "default") - Number(a === "default"));
  if (name === undefined) return undefined;
  const { issuer, scopes_supported } = objectOf(providers[name]);
  const found = await dataAt(`${OIDC}provider/${name}/.well-known/openid-configuration`);
  return {
    issuer,
    client_id,
    ...(client_secret !== undefined && { client_secret }),
    scope: ["openid", ...textsOf(scopes_supported)].join(" "),
    ...Object.fromEntries(ADDRESSES.map((address) => [address, found[address]])),
  };
}

function ForApplication({ client }: { client: JsonObject }) {
  const { value, error, isLoading } = useLoaded(() => connectionOf(client), [client]);
  const provider = <Link to={`access/${OIDC}provider/default`}>{t.provider}</Link>;
  return (
    <Panel title={t.forApplication}>
      {value && (
        <>
          <p class="muted">{t.forApplicationHint}</p>
          <ValuesView data={value} isPlain />
          <p class="hint">
            {t.issuerHint} {provider}
          </p>
        </>
      )}
      {!value && (error !== undefined || isLoading) && <LoadingOrFailure error={error} />}
      {!value && error === undefined && !isLoading && (
        <Notice kind="bad">
          {t.noProvider} {provider}
        </Notice>
      )}
    </Panel>
  );
}

function WhoMayLogIn({ name, assignments }: { name: string; assignments: readonly string[] }) {
  const isForAll = assignments.includes(EVERYBODY);
  const assignment = useLoaded(
    async () => (isForAll ? [] : [...(await readAssignments(assignments)).values()]),
    [assignments],
  );
  const assigned = (kind: Kind): string[] => [
    ...new Set(assignment.value?.flatMap((one) => textsOf(one[MEMBER_FIELDS[kind]]))),
  ];
  const all = {
    group: useIdentities("group", assigned("group")).value,
    entity: useIdentities("entity", assigned("entity")).value,
  };
  const change = async (kind: Kind, id: string, isMember: boolean): Promise<void> => {
    await changeAccess(name, kind, id, isMember);
    assignment.reload();
    announceChange();
  };
  if (!assignment.value) return <LoadingOrFailure error={assignment.error} />;
  return (["group", "entity"] as const).map((kind) => {
    const ids = assigned(kind);
    return (
      <Members
        key={kind}
        title={kind === "group" ? t.groupsMayLogIn : t.peopleMayLogIn}
        empty={isForAll ? t.everybodyMay : t.noMembers}
        kind={kind}
        ids={ids}
        all={all[kind]}
        at={`${OIDC}assignment/${assignments.find((one) => one !== EVERYBODY) ?? name}`}
        addLabel={kind === "group" ? t.groupName : t.entityName}
        add={(id) => change(kind, id, true)}
        remove={(id) => change(kind, id, false)}
      />
    );
  });
}
