// Less frequent actions on a secret.
import { formatEnv } from "#lib/secret-files/env-file.ts";
import type { JsonObject } from "../../api/json.ts";
import { Button } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { useCopied } from "../../parts/copy.tsx";
import { download } from "../../parts/download.ts";
import { Icon } from "../../parts/icon.tsx";
import { May } from "../../parts/may.tsx";
import { Menu } from "../../parts/menu.tsx";
import { Failure } from "../../parts/notice.tsx";
import type { Mount } from "../../state/mounts.ts";
import { addressOf, go } from "../../state/place.ts";
import { useAction } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import { removeSecret } from "./kv.ts";

interface SecretMenuProps {
  mount: Mount;
  path: string;
  data: JsonObject | undefined;
  onTransfer(): void;
}

export function SecretMenu({ mount, path, data, onTransfer }: SecretMenuProps) {
  const { error, run } = useAction();
  const [isCopied, copyNow] = useCopied();
  const name = path.split("/").at(-1) ?? path;
  const remove = (): Promise<void> =>
    run(async () => {
      if (!(await confirmed(fill(t.removeQuestion, { path: mount.path + path }), t.removeForGood))) return;
      await removeSecret(mount, path);
      go(addressOf(`secrets/${mount.path}${path.slice(0, path.lastIndexOf("/") + 1)}`));
    });
  return (
    <>
      {isCopied && (
        <span class="done" role="status">
          <Icon name="check" /> {t.copied}
        </span>
      )}
      <Menu>
        {data && (
          <>
            <Button
              text={t.copyJson}
              onClick={() => run(() => copyNow(JSON.stringify(data, null, 2), true))}
            />
            <Button
              text={t.saveJson}
              onClick={() => download(`${name}.json`, JSON.stringify(data, null, 2))}
            />
            <Button text={t.saveEnv} onClick={() => download(`${name}.env`, formatEnv(data))} />
            <Button text={t.copyOrMove} onClick={onTransfer} />
          </>
        )}
        <May to={["delete"]} at={`${mount.path}${mount.version === 2 ? "metadata/" : ""}${path}`}>
          <Button class="danger" text={t.removeForGood} onClick={remove} />
        </May>
      </Menu>
      <Failure error={error} />
    </>
  );
}
