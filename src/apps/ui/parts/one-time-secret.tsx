// A secret that cannot be read again. It stays visible until the user confirms that it is stored.
import { useLayoutEffect } from "preact/hooks";
import { session } from "../api/session.ts";
import { addShownOnce, removeShownOnce, type ShownOnce, shownOnce } from "../state/shown-once.ts";
import { Store, useStore } from "../state/store.ts";
import { fill, t } from "../texts/texts.ts";
import { Button } from "./button.tsx";
import { download } from "./download.ts";
import { NamedSecret } from "./masked.tsx";
import { Panel } from "./panel.tsx";

/** Secrets that the current screen shows inline. */
const inPlace = new Store<readonly string[]>([]);

export function ShownOnceSecret({ name, value, file }: Omit<ShownOnce, "owner">) {
  const isKept = useStore(shownOnce).some((one) => one.value === value);
  useLayoutEffect(() => {
    addShownOnce({ name, value, file, owner: session.value?.identity ?? "" });
    inPlace.set([...inPlace.value, value]);
    return () => inPlace.set(inPlace.value.filter((one) => one !== value));
  }, [value]);
  return isKept ? (
    <UnstoredSecret name={name} value={value} file={file} />
  ) : (
    <NamedSecret name={name} value={value} />
  );
}

function UnstoredSecret({ name, value, file }: Omit<ShownOnce, "owner">) {
  return (
    <>
      <NamedSecret name={name} value={value} isResult />
      <div class="row">
        <Button
          aria-label={`${t.download}: ${name}`}
          text={t.download}
          onClick={() =>
            download(
              file,
              `${value.trim()}
`,
            )
          }
        />
        <Button
          aria-label={fill(t.storedOf, { name })}
          text={t.storedIt}
          onClick={() => removeShownOnce(value)}
        />
      </div>
    </>
  );
}

/** Secrets of other screens, or of this one before a reload. */
export function UnstoredSecrets() {
  const here = useStore(inPlace);
  const owner = useStore(session)?.identity;
  const left = useStore(shownOnce).filter((one) => one.owner === owner && !here.includes(one.value));
  if (left.length === 0) return null;
  return (
    <Panel title={t.notStoredYet} text={t.notStoredHint}>
      {left.map((one) => (
        <UnstoredSecret key={one.value} {...one} />
      ))}
    </Panel>
  );
}
