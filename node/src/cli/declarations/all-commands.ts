/** All commands of `archive-node`, in the order of the help. */

import { APPEARANCE_COMMANDS } from "./appearance-commands.ts";
import { ARCHIVE_COPY_COMMANDS } from "./archive-copy-commands.ts";
import { BACKUP_COMMANDS } from "./backup-commands.ts";
import { CAMPAIGN_COMMANDS } from "./campaign-commands.ts";
import { COLLECTION_COMMANDS } from "./collection-commands.ts";
import { COPY_COMMANDS } from "./copy-commands.ts";
import { COVERAGE_COMMANDS } from "./coverage-commands.ts";
import { CRAWL_COMMANDS } from "./crawl-commands.ts";
import type { InputOf } from "./declaration.ts";
import { FILE_COMMANDS } from "./file-commands.ts";
import { IDENTITY_COMMANDS } from "./identity-commands.ts";
import { IMPORT_COMMANDS } from "./import-commands.ts";
import { INVITATION_COMMANDS } from "./invitation-commands.ts";
import { MIRROR_COMMANDS } from "./mirror-commands.ts";
import { PEER_COMMANDS } from "./peer-commands.ts";
import { QUALITY_COMMANDS } from "./quality-commands.ts";
import { RELAY_COMMANDS } from "./relay-commands.ts";
import { RESEARCH_COMMANDS } from "./research-commands.ts";
import { SEARCH_COMMANDS } from "./search-commands.ts";
import { SERVE_COMMANDS } from "./serve-commands.ts";
import { SITE_COMMANDS } from "./site-commands.ts";
import { SOURCE_COMMANDS } from "./source-commands.ts";
import { TOKEN_COMMANDS } from "./token-commands.ts";
import { WATCH_COMMANDS } from "./watch-commands.ts";

export const COMMANDS = {
  ...SERVE_COMMANDS,
  ...CRAWL_COMMANDS,
  ...CAMPAIGN_COMMANDS,
  ...QUALITY_COMMANDS,
  ...SEARCH_COMMANDS,
  ...COVERAGE_COMMANDS,
  ...ARCHIVE_COPY_COMMANDS,
  ...BACKUP_COMMANDS,
  ...IDENTITY_COMMANDS,
  ...INVITATION_COMMANDS,
  ...PEER_COMMANDS,
  ...MIRROR_COMMANDS,
  ...SOURCE_COMMANDS,
  ...COLLECTION_COMMANDS,
  ...SITE_COMMANDS,
  ...IMPORT_COMMANDS,
  ...COPY_COMMANDS,
  ...RELAY_COMMANDS,
  ...APPEARANCE_COMMANDS,
  ...WATCH_COMMANDS,
  ...RESEARCH_COMMANDS,
  ...TOKEN_COMMANDS,
  ...FILE_COMMANDS,
} as const;

export type Name = keyof typeof COMMANDS;
/** The parsed operands and options of a command. */
export type Input<N extends Name> = InputOf<(typeof COMMANDS)[N]>;
