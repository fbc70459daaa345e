/** How long a request to a store may take, including the wait for a connection. */
export const DEADLINE_MS = 5000;
