// The layout of the screens before login.
import type { ComponentChildren } from "preact";
import { Warnings } from "./notice.tsx";
import { Shell } from "./shell.tsx";

interface StartFrameProps {
  title: string;
  text?: string | undefined;
  children?: ComponentChildren;
  isWide?: boolean;
}

export function StartFrame({ title, text, children, isWide = false }: StartFrameProps) {
  return (
    <main class={isWide ? "start wide" : "start"}>
      <div class="brand">
        <img src="/ui/icon.svg" alt="" width="32" height="32" />
        <span>Coffer</span>
      </div>
      <h1>{title}</h1>
      {text && <p class="muted">{text}</p>}
      {children}
      <Shell />
      <Warnings />
    </main>
  );
}
