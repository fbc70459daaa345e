// Warns that a seal's key was replaced, until an operator retires the earlier key.
import { Notice } from "../../parts/notice.tsx";
import { dataIfAllowed } from "../../state/capabilities.ts";
import { useLoaded } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";

const PATH = "sys/seal-replaced-keys";

export function ReplacedSealKey() {
  const seals = useLoaded(() => dataIfAllowed(PATH), []).value?.seals;
  if (!Array.isArray(seals) || seals.length === 0) return null;
  return <Notice kind="bad">{fill(t.sealKeyReplaced, { command: `vault delete ${PATH}` })}</Notice>;
}
