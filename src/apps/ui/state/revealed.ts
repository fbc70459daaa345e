// Tracks whether the screen shows a secret value, which must not outlast a revoked session.
import { useEffect } from "preact/hooks";

let revealed = 0;

export function hasRevealed(): boolean {
  return revealed > 0;
}

export function useRevealed(isVisible: boolean): void {
  useEffect(() => {
    if (!isVisible) return undefined;
    revealed++;
    return () => void revealed--;
  }, [isVisible]);
}
