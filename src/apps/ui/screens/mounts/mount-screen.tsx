// The first screen of a secrets engine or auth method: lists, frequent actions, and links to everything else.
import type { FunctionComponent } from "preact";
import { useState } from "preact/hooks";
import { textOf } from "../../api/json.ts";
import { hasStatus } from "../../api/read.ts";
import { Button } from "../../parts/button.tsx";
import { Head } from "../../parts/crumbs.tsx";
import { Icon } from "../../parts/icon.tsx";
import { laterScreen } from "../../parts/later-screen.tsx";
import { Link } from "../../parts/link.tsx";
import { Menu } from "../../parts/menu.tsx";
import { LoadingOrFailure, Notice } from "../../parts/notice.tsx";
import { dataIfAllowed } from "../../state/capabilities.ts";
import type { Mount } from "../../state/mounts.ts";
import { useLoaded } from "../../state/use-loaded.ts";
import { t } from "../../texts/texts.ts";
import { ApiScreen, Paths } from "../api/api-screen.tsx";
import { Collection } from "../api/collection.tsx";
import { pathsOf } from "../api/description.ts";
import { itemOf } from "../api/match.ts";
import { MountSettings } from "../mount-settings.tsx";
import { aboutMount } from "./about.ts";
import { Decision } from "./broker.tsx";
import { ServiceUse } from "./broker-use.tsx";
import { DatabaseAccount, DatabaseTest, StaticAccount } from "./database.tsx";
import { type MountPage, mountPageOf } from "./mount-pages.ts";
import type { PartProps } from "./part-props.ts";
import { CertificateScreen, IssueCertificate, SERIAL, titleOf } from "./pki.tsx";
import { ProgramLogin } from "./program-login.tsx";
import { SetupTest } from "./setup-test.tsx";
import { SshLogin } from "./ssh.tsx";
import { OneTimeCode } from "./totp.tsx";

interface MountScreenProps {
  mount: Mount;
  /** Below the mount. */
  rest: string;
  area: readonly [text: string, to: string];
}

export function MountScreen({ mount, rest, area }: MountScreenProps) {
  const { path, type } = mount;
  const title = useLoaded(async () => (type === "pki" ? titleOf(path, rest) : undefined), [path, rest]);
  if (rest === "") return <MountHome key={path} mount={mount} area={area} />;
  const own = actionsFor(type, rest);
  const service = type === "broker" ? /^services\/([^/]+)$/.exec(rest)?.[1] : undefined;
  const next = service ? (
    <ServiceUse mount={path} name={service} />
  ) : (
    rest === mountPageOf(mount)?.setup?.path && <SetupTest mount={mount} base={area[1] + path} />
  );
  return (
    <ApiScreen mount={path} {...{ type, rest, area, next }} title={title.value}>
      {own && <own.Part key={rest} mount={mount.path} name={own.name} />}
    </ApiScreen>
  );
}

export function NotMounted({ path, area }: { path: string } & Pick<MountScreenProps, "area">) {
  return (
    <>
      <Head title={path} above={[area]} isCode />
      <Notice kind="bad">{t.nothingMounted}</Notice>
    </>
  );
}

/** Number of items shown of each list. */
const MAX_SHOWN = 10;

function MountHome({ mount, area }: Omit<MountScreenProps, "rest">) {
  const { path, type } = mount;
  const [isSetting, setSetting] = useState(false);
  const { value: paths, error } = useLoaded(() => pathsOf(path), [path]);
  const home = mountPageOf(mount);
  const base = area[1] + path;
  const shown = home?.lists.map(({ folder }) => folder) ?? [];
  const others = paths?.filter(({ template }) => !shown.includes(template));
  return (
    <>
      <Head title={path} above={[area]} text={aboutMount(mount) || type} isCode>
        <Menu>
          <Button text={t.mountSettings} onClick={() => setSetting(true)} />
        </Menu>
      </Head>
      {isSetting && <MountSettings mount={mount} to={area[1]} onClose={() => setSetting(false)} />}
      {!paths && <LoadingOrFailure error={error} />}
      {paths && home?.setup && <Setup mount={path} to={base + home.setup.path} {...home.setup} />}
      {paths && home?.First && <home.First mount={path} base={base} />}
      {paths &&
        home?.lists.map((list) => (
          <Collection
            key={list.folder}
            mount={path}
            type={type}
            item={itemOf(paths, list.folder)}
            base={base}
            most={MAX_SHOWN}
            {...list}
          />
        ))}
      {others && !home && <Paths paths={others} base={base} />}
      {others && home && (
        <details class="panel">
          <summary>{t.allItCan}</summary>
          <div class="form">
            <Paths paths={others} base={base} />
          </div>
        </details>
      )}
    </>
  );
}

interface SetupProps extends NonNullable<MountPage["setup"]> {
  mount: string;
  to: string;
}

/** Link to the configuration, with a note if the mount does not work without it. */
function Setup({ mount, path, text, needs, to }: SetupProps) {
  const { value } = useLoaded(() => isThere(mount + path, needs), [mount]);
  return (
    <Link to={to} class="card">
      <Icon name="tools" />
      <span>{text}</span>
      <span class="muted">{value === false ? t.setupMissing : t.setupHint}</span>
    </Link>
  );
}

async function isThere(path: string, needs: readonly string[] | undefined): Promise<boolean> {
  try {
    const data = await dataIfAllowed(path);
    return needs === undefined || needs.some((name) => textOf(data[name]) !== "");
  } catch (error) {
    // After a denial, the configuration may exist and be visible only to other users.
    return !hasStatus(error, 404, 400);
  }
}

/** By type of mount and folder. */
const PARTS: Readonly<Record<string, FunctionComponent<PartProps>>> = {
  "transit keys": laterScreen("KeyPart"),
  "broker approvals": Decision,
  "approle role": ProgramLogin,
  "pki roles": IssueCertificate,
  "pki cert": CertificateScreen,
  "database config": DatabaseTest,
  "database roles": DatabaseAccount,
  "database static-roles": StaticAccount,
  "ssh roles": SshLogin,
  "totp keys": OneTimeCode,
};

function actionsFor(
  type: string,
  rest: string,
): { Part: FunctionComponent<PartProps>; name: string } | undefined {
  const [, folder, name = ""] = /^([^/]+)\/([^/]+)$/.exec(rest) ?? [];
  const Part = PARTS[`${type} ${folder}`];
  // `cert/` also contains the CA and the CRL.
  if (Part === CertificateScreen && !SERIAL.test(name)) return undefined;
  return Part && { Part, name };
}
