// The tree of an installed Coffer as a package of Fedora, Red Hat and SUSE.
import { execFileSync } from "node:child_process";
import { mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Architecture } from "../build/runtime-packages.ts";
import { SETTINGS } from "./installed-tree.ts";
import { packagedFile, type Release, SUMMARY } from "./release.ts";
import { entriesBelow } from "./tree.ts";

const NAMES: Readonly<Record<Architecture, string>> = { x64: "x86_64", arm64: "aarch64" };
/** The same bytes on every machine, and nothing of the tree is changed. */
const SETTINGS_OF_BUILD = {
  _buildhost: "coffer",
  use_source_date_epoch_as_buildtime: "1",
  clamp_mtime_to_source_date_epoch: "1",
  source_date_epoch_from_changelog: "0",
  __os_install_post: "%{nil}",
  _build_id_links: "none",
};

/** @param root is used up. @returns the name of the package, which lies in `folder` then */
export function makeRpmPackage(
  root: string,
  folder: string,
  { version, seconds, architecture, isCompressed = true }: Release,
): string {
  const name = `coffer-${version}-1.${NAMES[architecture]}.rpm`;
  // The place where zsh looks there.
  mkdirSync(join(root, "usr/share/zsh/site-functions"));
  renameSync(
    join(root, "usr/share/zsh/vendor-completions/_coffer"),
    join(root, "usr/share/zsh/site-functions/_coffer"),
  );
  rmSync(join(root, "usr/share/zsh/vendor-completions"), { recursive: true });
  const work = join(folder, "rpm");
  mkdirSync(work);
  const spec = join(work, "coffer.spec");
  writeFileSync(spec, specOf(root, version));
  // Old systems know no zstd.
  const _binary_payload = isCompressed ? "w6T2.xzdio" : "w.ufdio";
  const macros = {
    ...SETTINGS_OF_BUILD,
    _binary_payload,
    _topdir: work,
    _rpmdir: folder,
    _rpmfilename: name,
  };
  try {
    execFileSync(
      "rpmbuild",
      [
        "-bb",
        "--quiet",
        `--target=${NAMES[architecture]}-linux`,
        ...Object.entries(macros).map(([macro, value]) => `--define=${macro} ${value}`),
        spec,
      ],
      {
        env: { ...process.env, SOURCE_DATE_EPOCH: String(seconds) },
        stdio: ["ignore", "ignore", "inherit"],
      },
    );
  } finally {
    rmSync(work, { recursive: true });
  }
  return name;
}

/** Dependencies are named by library and file, because package names differ between Red Hat and SUSE. */
function specOf(root: string, version: string): string {
  const script = (name: string) => packagedFile(name).replaceAll("%", "%%");
  const own = entriesBelow(root)
    .filter(({ entry }) => !entry.isDirectory())
    .map(({ path }) => path.slice(root.length))
    .filter((path) => !path.startsWith("/usr/lib/coffer/") && !SETTINGS.includes(path))
    .sort();
  return `Name: coffer
Version: ${version.replaceAll("-", "~")}
Release: 1
Summary: ${SUMMARY}
License: Apache-2.0
AutoReqProv: no
Requires: glibc >= 2.28, libstdc++.so.6()(64bit), /usr/sbin/useradd
Recommends: jemalloc

%description
${SUMMARY}

%install
mkdir -p %{buildroot}
cp -al ${root}/. %{buildroot}

%pre
${script("before-install.sh")}
%posttrans
${script("after-install.sh")}
%preun
[ "$1" = 0 ] || exit 0
${script("before-removal.sh")}
%files
%defattr(-,root,root,-)
%dir /etc/coffer.d
${SETTINGS.map((path) => `%config(noreplace) ${path}`).join("\n")}
/usr/lib/coffer
${own.join("\n")}
`;
}
