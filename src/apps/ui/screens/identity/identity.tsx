// Lists entities and groups, and routes to their screens and those for MFA and applications. Other paths
// under identity/ use the generic screens.
import { useState } from "preact/hooks";
import { send } from "../../api/client.ts";
import { Head } from "../../parts/crumbs.tsx";
import { AddButton } from "../../parts/may.tsx";
import { NameList } from "../../parts/name-list.tsx";
import { LoadingOrFailure } from "../../parts/notice.tsx";
import { MissingList } from "../../parts/open-by-name.tsx";
import { useRedirect } from "../../state/place.ts";
import { announceChange, useChanges, useLoaded } from "../../state/use-loaded.ts";
import { usePages } from "../../state/use-pages.ts";
import { t } from "../../texts/texts.ts";
import { ApiScreen } from "../api/api-screen.tsx";
import { ActionForm } from "../mounts/action-form.tsx";
import { ApplicationScreen } from "./application-screen.tsx";
import { Applications } from "./applications.tsx";
import { EntityScreen } from "./entity-screen.tsx";
import { GroupScreen } from "./group-screen.tsx";
import { IdentityHead } from "./identity-settings.tsx";
import { MfaMethods } from "./mfa.tsx";
import { displayName, fitsInPath, identityPage, type Kind, otherNames } from "./names.ts";

export function IdentityScreen({ segments }: { segments: readonly string[] }) {
  const [kind, by, ...rest] = segments;
  const name = rest.join("/");
  if ((kind === "entity" || kind === "group") && (by === "name" || by === "id")) {
    if (name === "") return <IdentityList key={kind} kind={kind} />;
    const path = `identity/${kind}/${by}/${name}`;
    return <Identity key={path} kind={kind} path={path} />;
  }
  if (kind === "mfa" && !by) return <MfaMethods />;
  const isOfClients = kind === "oidc" && (!by || by === "client");
  if (isOfClients && name === "") return <Applications />;
  return (
    <ApiScreen mount="identity/" type="identity" rest={segments.join("/")} area={[t.access, "access/"]}>
      {isOfClients && <ApplicationScreen key={name} name={name} />}
    </ApiScreen>
  );
}

function Identity({ kind, path }: { kind: Kind; path: string }) {
  const { value, error, reload } = useLoaded(async () => (await send({ method: "GET", path })).data, [path]);
  useChanges(reload);
  const Screen = kind === "entity" ? EntityScreen : GroupScreen;
  if (value) return <Screen path={path} data={value} onChange={announceChange} />;
  return (
    <>
      <IdentityHead kind={kind} name={path.split("/").at(-1) ?? ""} />
      <LoadingOrFailure error={error} />
    </>
  );
}

const WORDS = {
  entity: { title: t.entities, hint: t.entitiesHint, add: t.newEntity, empty: t.noEntities },
  group: { title: t.groups, hint: t.groupsHint, add: t.newGroup, empty: t.noGroups },
} as const;

function IdentityList({ kind }: { kind: Kind }) {
  const redirect = useRedirect();
  const pages = usePages((after) => identityPage(kind, after, false), kind);
  const { items: value, error } = pages;
  const [isNew, setNew] = useState(false);
  const words = WORDS[kind];
  return (
    <>
      <Head title={words.title} above={[[t.access, "access/"]]} text={words.hint}>
        {!isNew && (
          <AddButton isMain at={`identity/${kind}/name/`} text={words.add} onClick={() => setNew(true)} />
        )}
      </Head>
      {isNew && (
        <ActionForm
          mount="identity/"
          type="identity"
          template={`${kind}/name/{name}`}
          values={{}}
          makesNew
          hidden={["id", "member_entity_ids", "member_group_ids", "cas"]}
          title={words.add}
          action={t.create}
          onSent={(_, address) => redirect(`access/identity/${address}`)}
          onCancel={() => setNew(false)}
        />
      )}
      {!value && <MissingList error={error} to={(name) => `access/identity/${kind}/name/${name}`} />}
      {value && (
        <NameList
          items={value.map((one) => ({
            name: displayName(one),
            to: `access/identity/${kind}/${fitsInPath(one.name) ? `name/${one.name}` : `id/${one.id}`}`,
            more: otherNames(one).join(", "),
          }))}
          label={words.title}
          icon={kind === "group" ? "people" : "user"}
          empty={words.empty}
          pages={pages}
        />
      )}
    </>
  );
}
