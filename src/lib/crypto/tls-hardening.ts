import { constants } from "node:crypto";

/** For TLS between nodes: a resumed session would not verify the peer's present certificate. */
export const NO_SESSION_TICKETS: number = constants.SSL_OP_NO_TICKET;
