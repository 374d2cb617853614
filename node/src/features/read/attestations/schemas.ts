/** What is known about a capture, as the API and the pages get it. */
import Type from "typebox";
import { optionalText, text, type ValueOf } from "../../../contract/schemas/schema-fields.ts";
import { ORIGIN_KINDS } from "../../../model/files/file-origin.ts";

const ARRIVALS = [...ORIGIN_KINDS, "restore"] as const;
export type Arrival = (typeof ARRIVALS)[number];

const HOLDER_STATES = ["same", "different", "missing", "unreadable", "unable", "silent"] as const;
export type HolderState = (typeof HOLDER_STATES)[number];

const HolderSchema = Type.Object({
  name: optionalText("Absent, like `nodeId`, if the caller may not know this holder"),
  nodeId: optionalText("Its node id"),
  state: Type.Enum(HOLDER_STATES, {
    description:
      "`same` and `different`: it attests this content, or only other content. `missing`: it has no copy that this archive may know of. `unreadable`: it could not check its copy. `unable`: its release cannot attest. `silent`: it sent no valid response in time",
  }),
  since: optionalText("It attests that it has held this content since then"),
  otherSince: optionalText("It attests that it has held other content for this URL and time since then"),
  hasVariant: Type.Optional(
    Type.Boolean({ description: "It also has other content for this URL and time, but not for longer" }),
  ),
});
export type HolderFacts = ValueOf<typeof HolderSchema>;

export const CaptureFactsSchema = Type.Object({
  url: text("URL of the capture"),
  timestamp: text("The time that its file claims, 14 digits"),
  status: Type.Integer({ description: "HTTP status" }),
  contentType: text("The recorded header; empty if there is none"),
  contentEncoding: text("The recorded header; empty if there is none"),
  location: text("The recorded target of a redirect; empty if there is none"),
  sha256: text("Of the recorded body"),
  sizeBytes: Type.Integer({ description: "Of the recorded body" }),
  software: optionalText("The program that the file names as its writer"),
  collection: text("The collection that has the file"),
  arrival: Type.Enum(ARRIVALS, {
    description: "How the file came here. `restore`: with the backup of another archive. `unknown`: not recorded",
  }),
  from: optionalText("The name of the partner that sent the file, if the caller may know it"),
  since: text("This archive has held the content since then"),
  holders: Type.Array(HolderSchema),
  gap: Type.Optional(
    Type.Object(
      {
        until: text("The first attested date, or else `since`"),
        days: Type.Integer({ description: "From the claimed time; negative if that is later" }),
      },
      { description: "Set if the claimed time is more than 30 days before the first known date, or a day after it" },
    ),
  ),
});
export type CaptureFacts = ValueOf<typeof CaptureFactsSchema>;
