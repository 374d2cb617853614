/** The class of an indexed text: that of its record, refined by the title and length that the index stores. Pure. */
import { classOf, isHtml, type RecordClass } from "../../archive/captures/record-class.ts";
import { fileName } from "../text/file-name.ts";

/** Notes are not indexed. */
export type TextClass = Exclude<RecordClass, "note">;

export interface ClassifiedText {
  readonly url: string;
  /** The type that the content really has. */
  readonly mime: string;
  readonly title: string;
  readonly bodyWords: number;
}

/** The titles of error pages and checks for bots that servers send with the status 200. */
const ERROR_TITLE =
  /^(?:(?:error )?404(?: error)?|(?:404:? )?(?:page |file )?not found|seite nicht gefunden|page (?:introuvable|non trouvée)|página no encontrada|access denied|just a moment|one moment, please|attention required|checking your browser|making sure you['’]re not a bot|are you a (?:robot|human)|pardon our interruption|(?:bot|human) verification|client challenge|ddos-guard)[.…!?]*$/i;
/** Between the title of a page and the name of its site. */
const SEPARATOR = / [-|–—·] /;
/** A longer text is an article with such a title. */
const MAX_ERROR_WORDS = 300;

export function textClassOf({ url, mime, title, bodyWords }: ClassifiedText, status = 200): TextClass {
  const ofRecord = classOf({ type: "response", url, mime, status });
  if (ofRecord !== "page") return ofRecord === "error" ? "error" : "resource";
  if (!isHtml(mime) && mime !== "text/plain") return "page";
  // The frames and beacons of trackers have neither text nor title.
  if (bodyWords === 0 && title === fileName(url)) return "resource";
  const isShortPage = bodyWords <= MAX_ERROR_WORDS && isHtml(mime);
  return isShortPage && title.split(SEPARATOR).some((part) => ERROR_TITLE.test(part)) ? "error" : "page";
}
