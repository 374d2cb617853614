/**
 * V8 flags of the processes that run tests. By default V8 marks the whole heap, which holds the modules of hundreds of files, after
 * every few megabytes of buffers.
 */
export const FEWER_COLLECTIONS = ["--external-memory-accounted-in-global-limit", "--heap-growing-percent=200"];
