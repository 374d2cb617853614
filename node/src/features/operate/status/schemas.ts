/** JSON schemas of the archive's status in the API. */

import Type from "typebox";
import { count, text } from "../../../contract/schemas/schema-fields.ts";
import { TextBacklogSchema } from "../../../model/search/text-backlog.ts";

const ProblemSchema = Type.Object({
  code: text("The kind of problem. Codes are never renamed, and releases add new ones"),
  severity: Type.Enum(["error", "warning"], {
    description: "`error`: something has failed, or files are at risk. `warning`: the rest that needs attention",
  }),
  subject: text("What it concerns, such as a peer, a file or a crawl"),
  message: text("Its state, and the cause if that is known"),
  remedy: text("What to do"),
  command: Type.Optional(text("A command that helps with that")),
  alternativeCommand: Type.Optional(text("A command to run instead, if the remedy offers a choice")),
  path: Type.Optional(text("The page on which the subject is changed")),
  sameCauseAs: Type.Optional(count("The index of another problem in this list, whose remedy comes first")),
});

export const StatusSchema = Type.Object({
  name: text("Name of the archive"),
  nodeId: text("Its node id"),
  version: text("The release that it runs"),
  phase: Type.Enum(["Starting", "Serving", "Draining", "Degraded"], {
    description: "`Degraded`: reads continue, and new files are rejected",
  }),
  collections: count("Collections, including mirrors"),
  files: count("Their files. This and the next two numbers are up to a minute old"),
  captures: count("Their captures"),
  bytes: count("Size of their files"),
  textBacklog: Type.Optional(TextBacklogSchema),
  peers: Type.Object({ total: count("Known peers"), alive: count("Those that respond") }),
  lastDrillAt: Type.Optional(text("Start of the last successful restore drill, RFC 3339")),
  lastBackupAt: Type.Optional(text("Start of the last successful backup, RFC 3339")),
  lastFixityAt: Type.Optional(text("End of the last fixity pass that checked all files, RFC 3339")),
  problems: Type.Array(ProblemSchema, { description: "Everything that needs attention, errors first" }),
});
