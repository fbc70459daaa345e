// On wide screens, shows a list next to the item that was opened from it.
import { useChanges, useLoaded } from "../state/use-loaded.ts";
import { useMedia } from "../state/use-media.ts";
import { Link } from "./link.tsx";

/** As in wide.css. */
const WIDE = "(min-width: 104rem)";
/** Fits most screens. The full list is one level up. */
const MAX_SHOWN = 25;

interface NeighborsProps {
  /** URL of the list below /ui/. */
  to: string;
  /** Name of the open item. */
  current: string;
  load(): Promise<readonly string[]>;
}

export function Neighbors(props: NeighborsProps) {
  return useMedia(WIDE) ? <List {...props} /> : null;
}

function List({ to, current, load }: NeighborsProps) {
  const { value: names = [], reload } = useLoaded(load, [to]);
  useChanges(reload);
  const first = Math.max(0, Math.min(names.indexOf(current) - MAX_SHOWN / 2, names.length - MAX_SHOWN));
  return (
    <nav class="neighbours" aria-label={to}>
      <div>
        {names.slice(first, first + MAX_SHOWN).map((name) => (
          <Link key={name} to={to + name} class="code clipped" isCurrent={name === current}>
            {name}
          </Link>
        ))}
      </div>
    </nav>
  );
}
