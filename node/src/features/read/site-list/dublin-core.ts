/**
 * Writes the descriptions of sites as simple Dublin Core. Its schema has no element for several records, so they are
 * wrapped as an OAI-PMH list, which the tools of libraries import. Pure.
 *
 * @see https://www.openarchives.org/OAI/openarchivesprotocol.html#dublincore
 */
import type { ListedSite } from "../../../archive/services/site-list.ts";
import { addressOfSite } from "../../../contract/collections/site-address.ts";
import { dashedDay } from "../../../model/captures/timestamp.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import { collectionPath } from "../../../web/ui/paths.ts";
import { xmlText } from "../../../web/ui/xml.ts";
import { dublinCorePath, sitePath } from "./paths.ts";
import { siteTitle } from "./site-items.ts";

export interface Catalogue {
  readonly collection: string;
  /** The start of this archive's absolute links, such as `https://archive.example.org`. Paths are appended to it. */
  readonly origin: string;
  readonly created: Date;
}

const OAI = "http://www.openarchives.org/OAI/2.0/";
const RECORDS_PER_PART = 100;

export async function* dublinCore(sites: readonly ListedSite[], catalogue: Catalogue): AsyncGenerator<string, void> {
  const { collection, origin, created } = catalogue;
  yield xmlText(html`<?xml version="1.0" encoding="UTF-8"?>
<OAI-PMH xmlns="${OAI}" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="${OAI} ${OAI}OAI-PMH.xsd">
<responseDate>${created.toISOString().slice(0, 19)}Z</responseDate>
<request verb="ListRecords" metadataPrefix="oai_dc">${origin + dublinCorePath(collection)}</request>
`);
  // The OAI-PMH schema does not allow an empty `ListRecords`, so an export without sites has the error `noRecordsMatch`.
  if (sites.length === 0) yield '<error code="noRecordsMatch">The collection lists no described site.</error>\n';
  else {
    yield "<ListRecords>\n";
    for (let at = 0; at < sites.length; at += RECORDS_PER_PART)
      yield xmlText(html`${sites.slice(at, at + RECORDS_PER_PART).map((site) => record(site, catalogue))}`);
    yield "</ListRecords>\n";
  }
  yield "</OAI-PMH>\n";
}

function record(site: ListedSite, { collection, origin, created }: Catalogue): Html {
  const link = origin + sitePath(collection, addressOfSite(site));
  const days = new Set([site.first, site.last].map(dashedDay));
  const related = [site.continuesAt ?? [], site.continues ?? []].flat();
  const fields = {
    title: siteTitle(site),
    creator: site.creator,
    subject: site.subjects,
    description: site.description,
    date: [...days].join("/"),
    type: "InteractiveResource",
    identifier: link,
    source: site.front.url,
    language: site.language,
    relation: [collectionPath(collection), ...related.map((one) => sitePath(one.collection, one.address))].map(
      (path) => origin + path,
    ),
    rights: site.rights,
  };
  const elements = Object.entries(fields).flatMap(([name, values]) =>
    [values].flat().flatMap((value) => (value ? html`<dc:${name}>${value}</dc:${name}>\n` : [])),
  );
  return html`<record>
<header><identifier>${link}</identifier><datestamp>${created.toISOString().slice(0, 10)}</datestamp></header>
<metadata>
<oai_dc:dc xmlns:oai_dc="${OAI}oai_dc/" xmlns:dc="http://purl.org/dc/elements/1.1/" xsi:schemaLocation="${OAI}oai_dc/ ${OAI}oai_dc.xsd">
${elements}</oai_dc:dc>
</metadata>
</record>
`;
}
