/**
 * A timeout for a peer's response. After a stall of this thread, timers run before sockets are read, so it
 * first lets a response arrive that is already waiting. @returns a function that cancels it
 */
export function peerTimeout(ms: number, expired: () => void): () => void {
  let immediate: NodeJS.Immediate | undefined;
  const timer = setTimeout(() => {
    immediate = setImmediate(expired);
  }, ms);
  return () => {
    clearTimeout(timer);
    clearImmediate(immediate);
  };
}
