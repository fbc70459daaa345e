// The layout after login: navigation, search, session, and the screen for the current URL.
import { Fragment } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { joinedLater } from "./api/nodes.ts";
import { session } from "./api/session.ts";
import { Account, OF_EACH_SCREEN } from "./parts/account.tsx";
import { Confirmation, useDialog } from "./parts/confirm.tsx";
import { Icon } from "./parts/icon.tsx";
import { loadMoreScreens } from "./parts/later-screen.tsx";
import { Link } from "./parts/link.tsx";
import { useOffered } from "./parts/may.tsx";
import { NamespaceSwitch } from "./parts/namespace-switch.tsx";
import { Notice, Warnings } from "./parts/notice.tsx";
import { UnstoredSecrets } from "./parts/one-time-secret.tsx";
import { ReloadButton } from "./parts/reload-button.tsx";
import { Shell } from "./parts/shell.tsx";
import { Access, OF_ACCESS } from "./screens/access/access.tsx";
import { WaitingCount } from "./screens/access/access-requests.tsx";
import { RejectionDialog } from "./screens/access/rejection-dialog.tsx";
import { Cluster, OF_CLUSTER, rightsForCluster } from "./screens/cluster/cluster.tsx";
import { Home } from "./screens/home/home.tsx";
import { Login } from "./screens/login/login.tsx";
import { OF_POLICIES, Policies } from "./screens/policies/policies.tsx";
import { preloadFileReader } from "./screens/secrets/file-reader.ts";
import { OF_SECRETS, Secrets } from "./screens/secrets/secrets.tsx";
import { nodeState } from "./screens/start/node-state.ts";
import { Unseal } from "./screens/start/unseal.tsx";
import { CommandLine } from "./screens/tools/command-line.tsx";
import { OF_TOOLS, Tools } from "./screens/tools/tools.tsx";
import { Search } from "./search/search.tsx";
import { type Destination, listOrRead, type Right, type Screen } from "./state/destination.ts";
import { place } from "./state/place.ts";
import { useStore } from "./state/store.ts";
import { fill, t } from "./texts/texts.ts";

interface Area extends Destination {
  readonly to: string;
  readonly Screen: Screen;
  /** Its screens are listed in the sidebar while the area is open. */
  readonly pages?: readonly Destination[];
}

const HOME: Area = { text: "home", icon: "home", to: "", Screen: Home };

const FOR_POLICIES: readonly Right[] = [
  ...listOrRead("sys/policies/acl"),
  { at: "sys/policies/acl/", to: ["write"] },
];

const AREAS: readonly Area[] = [
  HOME,
  { text: "secrets", icon: "secret", to: "secrets/", Screen: Secrets },
  { text: "access", icon: "people", to: "access/", Screen: Access, pages: OF_ACCESS },
  { text: "policies", icon: "policy", to: "policies/", Screen: Policies, needsOne: () => FOR_POLICIES },
  { text: "tools", icon: "tools", to: "tools/", Screen: Tools },
  {
    text: "cluster",
    icon: "cluster",
    to: "cluster/",
    Screen: Cluster,
    pages: OF_CLUSTER,
    needsOne: rightsForCluster,
  },
];

/** For the search. */
const ALL: readonly Destination[] = [
  ...AREAS,
  ...OF_SECRETS,
  ...OF_ACCESS,
  ...OF_POLICIES,
  ...OF_TOOLS,
  ...OF_CLUSTER,
  ...OF_EACH_SCREEN,
];

export function Frame() {
  const { segments } = useStore(place);
  const node = useStore(nodeState);
  const isOver = useStore(session)?.isOver === true;
  useEffect(loadMoreScreens, []);
  useEffect(preloadFileReader, []);
  const [first = "", ...rest] = segments;
  const area = AREAS.find(({ to }) => to === `${first}/`) ?? HOME;
  return (
    <div class={isOver ? "frame covered" : "frame"}>
      <a class="skip" href="#main">
        {t.skip}
      </a>
      <header class="top">
        <Link to="" class="brand">
          <img src="/ui/icon.svg" alt="" width="28" height="28" />
          <span>Coffer</span>
        </Link>
        <NamespaceSwitch />
        <Search all={ALL} />
        <Account />
      </header>
      <Sidebar area={area} path={segments.join("/")} />
      <main id="main" tabIndex={-1}>
        <AwayNotice isAway={node?.isReachable === false} />
        {node?.isSealed && (
          <section class="panel" aria-label={t.sealed}>
            <Notice kind="bad">{t.nodeSealed}</Notice>
            <Unseal node={node} />
          </section>
        )}
        <UnstoredSecrets />
        <area.Screen key={area.to} segments={rest} />
        <Shell />
        <CommandLine />
        <Warnings />
      </main>
      <SessionOver />
      <RejectionDialog />
      <Confirmation isLocked={isOver} />
    </div>
  );
}

function Sidebar({ area, path }: { area: Area; path: string }) {
  const offered = useOffered(AREAS);
  const pages = useOffered(area.pages ?? NO_PAGES);
  const page = pages.find(({ to = "" }) => `${path}/`.startsWith(to.replace(/name\/$/, "")));
  const nav = useRef<HTMLElement>(null);
  useEffect(() => centerTab(nav.current?.querySelector(".pages [aria-current]")), [page]);
  return (
    <nav ref={nav} class="areas" aria-label={t.areas}>
      {AREAS.filter((one) => one === area || offered.includes(one)).map(({ to, text, icon }) => (
        <Fragment key={to}>
          <Link to={to} isCurrent={to === area.to && !page} class={to === area.to ? "open" : ""}>
            <Icon name={icon} />
            <span>{t[text]}</span>
            {to === "access/" && <WaitingCount />}
          </Link>
          {to === area.to && pages.length > 0 && (
            <div class="pages">
              {pages.map((one) => (
                <Link key={one.to} to={one.to ?? ""} isCurrent={one === page}>
                  {t[one.text]}
                </Link>
              ))}
            </div>
          )}
        </Fragment>
      ))}
    </nav>
  );
}

/** On a phone, the pages are a row that scrolls sideways. */
function centerTab(tab: HTMLElement | null | undefined): void {
  const row = tab?.parentElement;
  if (row) row.scrollLeft = tab.offsetLeft - (row.clientWidth - tab.offsetWidth) / 2;
}

const NO_PAGES: readonly Destination[] = [];

/** Shown above the screen, which is kept so that unsaved input is not lost. */
function SessionOver() {
  const person = useStore(session);
  const isOver = person?.isOver === true;
  return (
    <dialog
      ref={useDialog(isOver)}
      class="session-over"
      aria-labelledby="over-title"
      onCancel={(event) => event.preventDefault()}
      // Browsers do not let a page prevent a repeated Escape.
      onClose={(event) => isOver && event.currentTarget.showModal()}
    >
      {isOver && (
        <>
          <h2 id="over-title">{person.isLocked ? t.pageLocked : t.sessionOver}</h2>
          {/* Without an entity, only the same token can continue. */}
          {(person.isLocked || person.entityId !== "") && (
            <p>
              {person.name === "token"
                ? t.sessionOverAny
                : fill(t.sessionOverHint, { name: person.username || person.name })}
            </p>
          )}
          <Login />
        </>
      )}
    </dialog>
  );
}

function AwayNotice({ isAway }: { isAway: boolean }) {
  const others = useStore(joinedLater);

  if (isAway) {
    return (
      <Notice kind="bad">
        <p>{t.nodeAway}</p>
        {others.length > 0 && (
          <p>
            {t.otherNodes}{" "}
            {others.map((address) => (
              <a key={address} href={address + window.location.pathname} target="_blank" rel="noopener">
                {address}
              </a>
            ))}
          </p>
        )}
      </Notice>
    );
  }
  if (others.length === 0) return null;
  return (
    <Notice kind="plain">
      <p>{t.nodesJoined}</p>
      <ReloadButton />
    </Notice>
  );
}
