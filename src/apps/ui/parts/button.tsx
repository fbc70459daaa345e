import type { ButtonHTMLAttributes } from "preact";
import { Icon, type IconName } from "./icon.tsx";

interface ButtonProps extends ButtonHTMLAttributes<HTMLButtonElement> {
  text: string;
  icon?: IconName;
}

/** Does not submit a form unless `type` says so. */
export function Button({ text, icon, type = "button", ...more }: ButtonProps) {
  return (
    <button type={type} {...more}>
      {icon && <Icon name={icon} />}
      {text}
    </button>
  );
}

interface IconButtonProps extends ButtonHTMLAttributes<HTMLButtonElement> {
  icon: IconName;
  /** For screen readers. */
  label: string;
}

export function IconButton({ icon, label, ...more }: IconButtonProps) {
  return (
    <button type="button" class="icon-button" aria-label={label} {...more}>
      <Icon name={icon} />
    </button>
  );
}
