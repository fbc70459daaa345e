// Passes Node's requests to a Hono app.
import { getRequestListener } from "@hono/node-server";
import type { App } from "./app.ts";
import type { Exchange } from "./exchange.ts";
import { respondToMalformed } from "./reject-connection.ts";

export function adapterOf(app: Pick<App, "fetch">): (exchange: Exchange) => void {
  const rawTargets = new WeakMap<object, string>();
  const listener = getRequestListener(
    (request, bindings) => {
      const raw = rawTargets.get(bindings.incoming);
      if (raw !== undefined) bindings.incoming.url = raw;
      return app.fetch(request, bindings);
    },
    {
      // For requests without Host, which the app rejects. The name has no effect.
      hostname: "coffer",
      errorHandler: respondToMalformed,
      // The app deals with unread bodies itself (streamed-body.ts).
      autoCleanupIncoming: false,
    },
  );
  return ({ incoming, outgoing }) => {
    // The library rejects escaped dot segments, but the app must judge them: the agent relays such paths.
    if (incoming.url?.includes("%")) {
      rawTargets.set(incoming, incoming.url);
      incoming.url = incoming.url.replace(/%2e/gi, ".");
    }
    void listener(incoming as never, outgoing as never);
  };
}
