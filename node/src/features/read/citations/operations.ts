/** The operations that cite a capture and check a citation. They see what their caller may read. */

import Type from "typebox";
import { ALL_ARCHIVES } from "../../../contract/collections/replay-path.ts";
import { OperationError } from "../../../operations/errors.ts";
import { operationsWith } from "../../../operations/operation.ts";
import { periodIn } from "../../../web/requests/typed-date.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import type { Services } from "../../services.ts";
import { citationIn, citationPath, MAX_URL_CHARS } from "./link.ts";
import type { Resolution } from "./resolve.ts";

type Needs = Pick<Services, "access" | "logger" | "pages" | "readerFor" | "services" | "webUrl">;
const operation = operationsWith<Needs>();

const text = (description: string) => Type.String({ description });
const CitationSchema = Type.Object({
  url: text("URL of the capture"),
  timestamp: text("Its time, 14 digits"),
  digest: text("Digest of its content"),
  heldBy: Type.Optional(text("Node id of the peer that has it; absent: this archive")),
  isRestricted: Type.Boolean({ description: "Anonymous readers may be unable to see it" }),
  title: text("Title of the page"),
  link: text("The permanent link"),
  apa: text("The reference in APA style"),
  chicago: text("The reference in Chicago style"),
  bibtex: text("The reference as BibTeX"),
  ris: text("The reference as RIS"),
});

const NEWEST = "99991231235959";
const CITING = { output: CitationSchema, role: "reader", in: "any-collection", audit: "read-only" } as const;

const refused = (message: string): OperationError => new OperationError("REFUSED", { message });

export const CITATION_OPERATIONS = {
  cite: operation({
    summary: "The permanent link and the references of a capture",
    input: Type.Object({
      url: Type.String({ minLength: 1, maxLength: MAX_URL_CHARS, description: "URL of the page" }),
      collection: Type.Optional(Type.String({ maxLength: 1_024, description: "Absent: all that the caller may read" })),
      time: Type.Optional(Type.String({ maxLength: 1_024, description: "The nearest capture is cited. Absent: now" })),
    }),
    ...CITING,
    run: async (needs, { url, collection = ALL_ARCHIVES, time }, { caller, signal, webUrl }) => {
      const view = needs.readerFor(caller).view(collection);
      const wanted = periodIn("time", time)?.from ?? NEWEST;
      const nearest = await view.bestLocal(url, wanted, signal);
      if (nearest === undefined) throw refused("this archive shows no capture of that URL");
      const { findShown } = await import("./resolve.ts");
      return citationOf(needs, webUrl ?? needs.webUrl(), await findShown({ ...needs, signal }, view, nearest));
    },
  }),
  "cite-verify": operation({
    summary: "Check that this archive or a peer has the capture of a permanent link",
    input: Type.Object({ link: text("A permanent link of any archive. It is never requested") }),
    ...CITING,
    run: async (needs, { link }, { caller, signal, webUrl }) => {
      const cited = citationIn(link);
      if (cited === undefined) throw refused(catalog("citations").en.invalid);
      const { resolveCitation } = await import("./resolve.ts");
      const all = needs.readerFor(caller).view(ALL_ARCHIVES);
      return citationOf(needs, webUrl ?? needs.webUrl(), await resolveCitation({ ...needs, signal }, all, cited));
    },
  }),
};

async function citationOf({ services }: Needs, webUrl: string, found: Resolution) {
  if (found.kind !== "found") throw refused(catalog("citations").en.problems[found.kind].text);
  const { plainReferences, referencesOf } = await import("./references.ts");
  const { shownAppearance } = await import("../../../web/ui/appearance.ts");
  const { url, timestamp, digest, heldBy, isRestricted } = found.copy;
  const fields = services.settings.list("appearance");
  const { name, isNamed } = shownAppearance(fields, services.settings.list("translations"));
  const cited = { ...found.copy, archive: isNamed ? name.en : undefined, link: webUrl + citationPath(found.copy) };
  return { url, timestamp, digest, heldBy, isRestricted, ...plainReferences(referencesOf(cited, "en")) };
}
