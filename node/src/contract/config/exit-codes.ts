/** Exit codes of `archive-node`. Add, never renumber: runbooks and the operator match on them. */
export const EXIT_CODES = {
  ok: 0,
  /** `warc check`: at least one damaged record. Elsewhere: a rejected command or an unexpected failure. */
  damaged: 1,
  /** `warc check`: a file could not be read. Elsewhere: bad usage or configuration; the message names the field. */
  usage: 2,
  /** The data folder cannot be used: read-only, full, wrong owner, or locked by another process. */
  dataUnusable: 3,
  /** An index file is damaged; `archive-node rebuild` recreates it from the blobs. */
  indexDamaged: 4,
  /** A command was interrupted by Ctrl-C. Shells report the same code for SIGINT. */
  interrupted: 130,
} as const;

/** Published in `docs/reference/errors.md`. */
export const EXIT_CODE_MEANINGS: Readonly<Record<keyof typeof EXIT_CODES, string>> = {
  ok: "Success.",
  damaged:
    "`warc check`, `warc index`: at least one damaged record. Other commands: the command was rejected, failed or " +
    "found a problem; the message says why.",
  usage:
    "`warc check`, `warc index`: a file cannot be read. Other commands: an argument or the configuration is " +
    "invalid; the message names it.",
  dataUnusable:
    "The data folder cannot be used: it is read-only, full, owned by another user, locked by another process, or was written by a later version.",
  indexDamaged: "An index file is damaged. `archive-node rebuild` recreates it from the stored files.",
  interrupted: "Ctrl-C ended the command.",
};
