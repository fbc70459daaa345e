// A star that pins a secret to the home screen.
import { useEffect } from "preact/hooks";
import { bookmarks, canPin, loadBookmarks, togglePin } from "../state/bookmarks.ts";
import { useStore } from "../state/store.ts";
import { useAction } from "../state/use-loaded.ts";
import { fill, t } from "../texts/texts.ts";
import { IconButton } from "./button.tsx";

/** @param path as in `vault kv`, such as `secret/shop/mail` */
export function Pin({ path }: { path: string }) {
  const kept = useStore(bookmarks);
  const { isBusy, run } = useAction();
  useEffect(() => void loadBookmarks(), []);
  if (!kept || !canPin()) return null;
  const isPinned = kept.pinned.includes(path);
  return (
    <span class="pin">
      <IconButton
        icon="star"
        label={fill(t.pinIt, { name: path })}
        title={isPinned ? t.unpin : t.pin}
        aria-pressed={isPinned}
        disabled={isBusy}
        onClick={() => run(() => togglePin(path))}
      />
    </span>
  );
}
