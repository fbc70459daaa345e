/** The limit of `request_threads`. It is a separate module because not all threads load the configuration. */
export const MAX_REQUEST_THREADS = 64;
