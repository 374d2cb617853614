/** The origin of a file in the API. It has its own module, so that the threads of the catalog do not load TypeBox. */
import Type, { type TSchema } from "typebox";
import { optionalText } from "../../contract/schemas/schema-fields.ts";
import { type FileOrigin, ORIGIN_KINDS, ORIGIN_WAYS } from "../../model/files/file-origin.ts";

export const FileOriginSchema = Type.Object(
  {
    kind: Type.Enum(ORIGIN_KINDS, {
      description: "`unknown`: the file was stored by a version that recorded no origin",
    }),
    author: optionalText("Who uploaded or copied it, as in the audit log. Only for those who may see that log"),
    crawl: optionalText("The id of the crawl; absent for missing resources that were fetched later"),
    campaign: optionalText("The id of the campaign for which it was crawled"),
    source: optionalText("The name of the source"),
    peer: optionalText("The node id of the archive from which it was copied"),
    collectedBy: optionalText(
      "Of a policy's copy: the node id of the archive that first had it, unless that is `peer`",
    ),
    offeredAs: optionalText("Of a policy's copy: `Public`, or `Federation` if it arrived as a restricted one"),
    archive: optionalText("The name of the archive from which its captures were copied over Memento or CDX"),
    original: optionalText("Of an index file: the hash of the file whose captures and texts it has"),
    restoredFrom: optionalText(
      "The node id of another archive whose backup added it. The other members are that archive's",
    ),
    package: optionalText("The name of the WACZ file in which it came. Only for those who see the names of files"),
    via: Type.Optional(Type.Enum(ORIGIN_WAYS, { description: "Why it was copied from the peer" })),
  } satisfies Record<keyof FileOrigin, TSchema>,
  { description: "How the file came into the collection" },
);
