// Links to screens in a grid, with a description of each.
import type { Destination } from "../state/destination.ts";
import { t } from "../texts/texts.ts";
import { Icon, type IconName } from "./icon.tsx";
import { Link } from "./link.tsx";
import { useOffered } from "./may.tsx";

interface CardProps {
  /** Below /ui/. */
  to: string;
  icon: IconName;
  title: string;
  more: string;
  /** Whether the title is a name, which is shown unchanged. */
  isCode?: boolean;
}

export function Card({ to, icon, title, more, isCode = false }: CardProps) {
  return (
    <li>
      <Link to={to} class="card">
        <Icon name={icon} />
        <span class={isCode ? "code" : ""}>{title}</span>
        <span class="muted">{more}</span>
      </Link>
    </li>
  );
}

/** The screens of an area, as far as the session may use them. */
export function Cards({ of }: { of: readonly Destination[] }) {
  return (
    <ul class="cards">
      {useOffered(of).map(({ to = "", icon, text, hint }) => (
        <Card key={to} to={to} icon={icon} title={t[text]} more={hint ? t[hint] : ""} />
      ))}
    </ul>
  );
}
