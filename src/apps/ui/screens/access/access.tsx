import { useState } from "preact/hooks";
import { Button } from "../../parts/button.tsx";
import { Cards } from "../../parts/cards.tsx";
import { Head } from "../../parts/crumbs.tsx";
import { laterScreen } from "../../parts/later-screen.tsx";
import { May, useMay } from "../../parts/may.tsx";
import { ListGroup, type NamedItem } from "../../parts/name-list.tsx";
import { NewMount } from "../../parts/new-mount.tsx";
import { Failure, Waiting } from "../../parts/notice.tsx";
import { Group } from "../../parts/panel.tsx";
import { creationAt, type Destination, listOrRead, screenIn } from "../../state/destination.ts";
import { findMount } from "../../state/find-mount.ts";
import { loadMounts, type Mount, mounts } from "../../state/mounts.ts";
import { useStore } from "../../state/store.ts";
import { useLoaded } from "../../state/use-loaded.ts";
import { t } from "../../texts/texts.ts";
import { aboutMount, typeText } from "../mounts/about.ts";
import { MountScreen, NotMounted } from "../mounts/mount-screen.tsx";
import { AccessRequests } from "./access-requests.tsx";
import { Tokens } from "./tokens.tsx";

const IdentityScreen = laterScreen("IdentityScreen");

const AREA = [t.access, "access/"] as const;

export function Access({ segments }: { segments: readonly string[] }) {
  if (segments[0] === "auth") return <Method path={segments.join("/")} />;
  const Screen = screenIn(OF_ACCESS, segments);
  return Screen ? <Screen segments={segments.slice(1)} /> : <Overview />;
}

function Overview() {
  const all = useStore(mounts);
  const [isNew, setNew] = useState(false);
  const { error } = useLoaded(loadMounts, []);
  const mayEnable = useMay(["write", "sudo"], "sys/auth/");
  const methods = (all ?? []).filter(({ kind, type }) => kind === "auth" && type !== "token");
  return (
    <>
      <Head title={t.access} text={t.accessHint}>
        <May to={["write", "sudo"]} at="sys/auth/">
          <Button icon="add" text={t.newMethod} onClick={() => setNew(true)} />
        </May>
      </Head>
      {isNew && (
        <NewMount kind="auth" first={{ type: "userpass", path: "userpass" }} onClose={() => setNew(false)} />
      )}
      <Failure error={error} />
      {!all && <Waiting />}
      {/* Users without access to any auth method cannot tell whether there is one. */}
      {all && (methods.length > 0 || mayEnable) && (
        <ListGroup title={t.methods} items={methods.map(itemOf)} icon="people" empty={t.noMethods} />
      )}
      <Group title={t.people}>
        <Cards of={OF_ACCESS} />
      </Group>
    </>
  );
}

function itemOf(mount: Mount): NamedItem {
  const name = mount.path.slice("auth/".length);
  const tag = { text: typeText(mount), kind: "plain" } as const;
  return { name, to: `access/${mount.path}`, more: aboutMount(mount), tag };
}

export const OF_ACCESS: readonly Destination[] = [
  {
    text: "accessRequests",
    icon: "check",
    to: "access/requests/",
    hint: "accessRequestsHint",
    Screen: AccessRequests,
  },
  {
    text: "tokens",
    icon: "key",
    to: "access/tokens",
    hint: "tokensHint",
    needsOne: () => [
      { at: "auth/token/accessors", to: ["sudo"] },
      ...["create", "lookup", "lookup-accessor"].map(
        (name) => ({ at: `auth/token/${name}`, to: ["write"] }) as const,
      ),
    ],
    Screen: Tokens,
  },
  {
    text: "entities",
    icon: "user",
    to: "access/identity/entity/name/",
    hint: "entitiesHint",
    // The default policy lets every user read one entity, their own.
    needsOne: () => listOrRead("identity/entity/name", "*"),
    Screen: IdentityScreen,
  },
  {
    text: "groups",
    icon: "people",
    to: "access/identity/group/name/",
    hint: "groupsHint",
    needsOne: () => listOrRead("identity/group/name"),
    Screen: IdentityScreen,
  },
  {
    text: "secondFactors",
    icon: "secret",
    to: "access/identity/mfa/",
    hint: "aboutTotp",
    needs: { at: "identity/mfa/login-enforcement", to: ["list"] },
    Screen: IdentityScreen,
  },
  {
    text: "applications",
    icon: "tools",
    to: "access/identity/oidc/",
    hint: "applicationsHint",
    needsOne: () => listOrRead("identity/oidc/client"),
    Screen: IdentityScreen,
  },
  {
    text: "namespaces",
    icon: "folder",
    to: "access/namespaces/",
    hint: "namespacesHint",
    needs: { at: "sys/namespaces", to: ["list"] },
    Screen: laterScreen("Namespaces"),
  },
  { text: "newMethod", icon: "add", to: "access/", needs: { at: "sys/auth/", to: ["write", "sudo"] } },
  creationAt("newToken", "access/tokens", "auth/token/create"),
  creationAt("newEntity", "access/identity/entity/name/", "identity/entity/name/"),
  creationAt("newGroup", "access/identity/group/name/", "identity/group/name/"),
  creationAt("newApplication", "access/identity/oidc/", "identity/oidc/client/"),
  creationAt("newNamespace", "access/namespaces/", "sys/namespaces/"),
];

function Method({ path }: { path: string }) {
  const all = useStore(mounts);
  const { error } = useLoaded(loadMounts, []);
  if (error) return <Failure error={error} />;
  if (!all) return <Waiting />;
  const found = findMount(all, path.replace(/\/$/, ""));
  const mount = found?.[0];
  if (!mount) return <NotMounted path={path} area={AREA} />;
  return <MountScreen mount={mount} rest={path.slice(mount.path.length)} area={AREA} />;
}
