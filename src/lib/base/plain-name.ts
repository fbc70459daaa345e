/** Names that need no escaping in URLs, storage keys and policies. */
export const PLAIN_NAME = /^\w[\w.@-]*$/;
