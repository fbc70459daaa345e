// Reloads the page without logging the user out.
import { keepForReload } from "../api/session.ts";
import { t } from "../texts/texts.ts";
import { Button } from "./button.tsx";

export function ReloadButton() {
  const reload = async (): Promise<void> => {
    await keepForReload();
    window.location.reload();
  };
  return <Button text={t.reloadPage} onClick={reload} />;
}
