/** Extracts the text of office documents: ZIP files that contain XML (Office Open XML and OpenDocument). */
import type { DocumentDraft } from "./document-draft.ts";
import { type DocumentProperties, usefulTitle } from "./document-text.ts";
import { encrypted } from "./errors.ts";
import { openDocumentVisitor, openXmlVisitor } from "./office-markup.ts";
import { visitXml } from "./visit-xml.ts";
import type { ZipParts } from "./zip-parts.ts";

const DRAWN = /^(?:word|ppt|xl)\/(?:diagrams\/data|charts\/chart|drawings\/)[^/]*\.xml$/;
/** The parts that contain text, by application and in the order in which they are read. A file has those of only one. */
const TEXTS = [
  [/^word\/document\d*\.xml$/, /^word\/(?:comments|endnotes|footnotes|header|footer)\d*\.xml$/, DRAWN],
  [
    /^ppt\/slides\/[^/]+\.xml$/,
    /^ppt\/(?:notesSlides|comments)\/[^/]+\.xml$/,
    DRAWN,
    /^ppt\/(?:slideMasters|slideLayouts)\/[^/]+\.xml$/,
  ],
  // Sheets come last, because their numbers may exceed the limit.
  [
    /^xl\/(?:sharedStrings|workbook)\.xml$/,
    /^xl\/(?:comments[^/]*|(?:threadedC|c)omments\/[^/]+)\.xml$/,
    DRAWN,
    /^xl\/worksheets\/[^/]+\.xml$/,
  ],
  [/^content\.xml$/, /^styles\.xml$/, /.\/content\.xml$/],
] as const;
/** Parts that give pages their layout. Their placeholders hold prompts such as "Click to add a title". */
const LAYOUTS = /^(?:styles\.xml$|ppt\/slide(?:Masters|Layouts)\/)/;
/** Report generators also insert whole files into the text (`altChunk`). */
const EMBEDDED =
  /^(?:(?:word|ppt|xl)\/embeddings\/[^/]+|(?:word\/)?[^/]+\.(?:docx|rtf|[mx]?html?|mht|txt|dat)|Object \d+)$/;
const PROPERTIES = /^(?:docProps\/core|meta)\.xml$/;

/**
 * @returns `undefined` for a ZIP file of another kind
 * @throws when it is encrypted, or none of its text can be read
 */
export async function officeText(zip: ZipParts, draft: DocumentDraft): Promise<DocumentProperties | undefined> {
  const texts = TEXTS.find(([main]) => zip.names.some((name) => main.test(name)));
  if (texts === undefined) return undefined;
  const isOpenDocument = texts === TEXTS.at(-1);
  if (isOpenDocument && (await zip.text("META-INF/manifest.xml")).includes(":encryption-data")) throw encrypted();
  for (const name of texts.flatMap((parts) => zip.names.filter((part) => parts.test(part)).toSorted(byNumber))) {
    if (draft.isDone()) break;
    const visitor = (isOpenDocument ? openDocumentVisitor : openXmlVisitor)(draft, LAYOUTS.test(name));
    const xml = await zip.text(name).catch((error: unknown) => {
      if (draft.isEmpty) throw error;
      draft.omit("damaged");
      return "";
    });
    visitXml(xml, visitor);
    visitor.end();
  }
  for (const name of zip.names.filter((part) => EMBEDDED.test(part))) await draft.addEmbedded(() => zip.bytes(name));
  return propertiesOf(zip, draft);
}

/** Sorts slide 10 after slide 9. */
function byNumber(one: string, other: string): number {
  return one.localeCompare(other, "en", { numeric: true });
}

async function propertiesOf(zip: ZipParts, { limits }: DocumentDraft): Promise<DocumentProperties> {
  const { titleChars, isLate } = limits;
  const found: { title?: string; language?: string } = {};
  const name = zip.names.find((part) => PROPERTIES.test(part));
  let open = "";
  visitXml(name === undefined ? "" : await zip.text(name), {
    open: (element) => {
      open = element;
    },
    close: () => {
      open = "";
    },
    text: (text) => {
      if (open === "title" || open === "language") found[open] = ((found[open] ?? "") + text).slice(0, titleChars);
    },
    isDone: isLate,
  });
  return { title: usefulTitle(found.title, titleChars), language: found.language };
}
