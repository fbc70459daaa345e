import type { ComponentChildren } from "preact";

interface PartProps {
  title: string;
  text?: string | undefined;
  actions?: ComponentChildren;
  children?: ComponentChildren;
}

/** With a frame. */
export function Panel(props: PartProps) {
  return <Part kind="panel" {...props} />;
}

export function Group(props: PartProps) {
  return <Part kind="group" {...props} />;
}

function Part({ kind, title, text, actions, children }: PartProps & { kind: "panel" | "group" }) {
  const heading = <h2>{title}</h2>;
  return (
    <section class={kind} aria-label={title}>
      {actions === undefined ? (
        heading
      ) : (
        <div class="panel-head">
          {heading}
          {actions}
        </div>
      )}
      {text && <p class="muted">{text}</p>}
      {children}
    </section>
  );
}
