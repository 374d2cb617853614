/** Environment variables that the operator sets. Every command loads this file, so it imports no schemas. */

/** The variables for what the conventional ones (`HTTP_PROXY`, `HTTPS_PROXY`, `NO_PROXY`) cannot express. */
export const OUTGOING_VARIABLES = {
  proxyCredentials: "ARCHIVE_PROXY_CREDENTIALS",
  caFile: "ARCHIVE_CA_FILE",
} as const;

export const SETTINGS_VARIABLES = {
  /** Folder in which the document is mounted. */
  document: "ARCHIVE_SETTINGS",
  /** Writable folder in memory, in which the node creates a folder for each member of `credentials`. */
  credentials: "ARCHIVE_CREDENTIALS",
} as const;
