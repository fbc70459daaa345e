// All screens below /ui/secrets/: the engines and their contents.
import { Neighbors } from "../../parts/neighbors.tsx";
import { Failure, Waiting } from "../../parts/notice.tsx";
import { mayDo, rights } from "../../state/capabilities.ts";
import { creationAt, type Destination } from "../../state/destination.ts";
import { findMount } from "../../state/find-mount.ts";
import { loadMounts, mounts } from "../../state/mounts.ts";
import { place } from "../../state/place.ts";
import { useStore } from "../../state/store.ts";
import { useLoaded } from "../../state/use-loaded.ts";
import { t } from "../../texts/texts.ts";
import { LookInSnapshot } from "../cluster/look-in-snapshot.tsx";
import { MountScreen, NotMounted } from "../mounts/mount-screen.tsx";
import { Engines, keptMounts, rightToWrite, writableMounts } from "./engines.tsx";
import { Folder } from "./folder.tsx";
import { isKv, valuesPath } from "./kv.ts";
import { listPage } from "./names.ts";
import { SecretScreen } from "./secret-screen.tsx";

const AREA = [t.secrets, "secrets/"] as const;

export const OF_SECRETS: readonly Destination[] = [
  {
    text: "newSecret",
    icon: "add",
    to: "secrets/",
    needsOne: () => keptMounts().map(rightToWrite),
    isExpectedHere: isInFolder,
  },
  {
    text: "importAll",
    icon: "upload",
    get to() {
      return `secrets/${writableMounts()[0]?.path ?? ""}`;
    },
    needsOne: () => keptMounts().map(rightToWrite),
    isExpectedHere: isInFolder,
  },
  creationAt("newEngine", "secrets/", "sys/mounts/"),
];

/** Whether the current screen is a KV folder that the user may write to, as far as that is known. */
function isInFolder(): boolean {
  const [area, ...segments] = place.value.segments;
  const found = area === "secrets" ? findMount(mounts.value ?? [], segments.join("/")) : undefined;
  if (!found) return false;
  const [mount, folder] = found;
  if (!isKv(mount) || (folder !== "" && !folder.endsWith("/"))) return false;
  const known = rights.value.get(valuesPath(mount, folder));
  return !known || mayDo(known.capabilities, ["write"]);
}

export function Secrets({ segments }: { segments: readonly string[] }) {
  const all = useStore(mounts);
  const path = segments.join("/");
  const found = path === "" ? undefined : findMount(all ?? [], path);
  // The engine may just have been enabled in another session.
  const { error } = useLoaded(loadMounts, [!found && path]);
  if (error && !all) return <Failure error={error} />;
  if (!all) return <Waiting />;
  if (path === "") return <Engines all={all} />;
  if (!found)
    return (
      <>
        <NotMounted path={path} area={AREA} />
        <div class="row">
          <LookInSnapshot path={path} />
        </div>
      </>
    );
  const [mount, rest] = found;
  if (!isKv(mount)) return <MountScreen mount={mount} rest={rest} area={AREA} />;
  if (rest === "" || rest.endsWith("/")) return <Folder key={path} mount={mount} folder={rest} />;
  const folder = rest.slice(0, rest.lastIndexOf("/") + 1);
  return (
    <>
      <SecretScreen key={path} mount={mount} path={rest} />
      <Neighbors
        to={`secrets/${mount.path}${folder}`}
        current={rest.slice(folder.length)}
        load={async () => (await listPage(mount, folder, { isBackground: true })).items}
      />
    </>
  );
}
