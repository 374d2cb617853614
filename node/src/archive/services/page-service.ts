/** The interface for showing captures in a browser. It is a part of `archive.ts`. */
import type { Purpose } from "../../contract/collections/replay-path.ts";
import type { SiteView } from "../../model/replay/site-host.ts";
import type { RawCapture } from "./raw-capture-service.ts";

/** The parts of an archived page's request that identify the recorded response. */
export interface PageRequest {
  readonly method: string;
  readonly contentType: string | undefined;
  readonly body: Uint8Array | undefined;
}

type Notice =
  | "label"
  | "hide"
  | "otherPicture"
  | "otherData"
  | "otherUrl"
  | "otherRequest"
  | "trial"
  | "truncated"
  | "unreadable"
  | "variant";
export type NoticeTexts = Readonly<Record<Notice, string>>;

/** The texts of toolbars and notices. Caches share archived pages, so each has all languages, and its script chooses. */
export interface ReplayTexts {
  /** The first language is the default. */
  readonly byTag: Readonly<Record<string, NoticeTexts>>;
  readonly digest: string;
}

/** What the toolbar of a page on its own host shows. The page's scripts can read it. */
export interface SiteToolbar {
  /** Of this archive, by language. */
  readonly name: Readonly<Record<string, string>>;
  /** A background for white text. */
  readonly color: string;
  /** Name of the Memento or CDX archive that sends the page. */
  readonly holder: string | undefined;
  /** It is known that there is no earlier capture. */
  readonly isFirst: boolean;
  readonly isLast: boolean;
  readonly isTrial?: boolean | undefined;
  /** Time of the last working capture, if this one is an error. */
  readonly workedAt?: string | undefined;
}

export type Compression = "br" | "gzip";

/** What the request's `Accept-Encoding` means for one capture. */
export interface CodingChoice {
  /** The client cannot decode the recorded content coding. */
  readonly rejectsRecorded: boolean;
  /** The preferred one; the client also accepts gzip. Absent: the archive compresses nothing. */
  readonly compression?: Compression;
}

export interface PageService {
  /** Identifies the code that rewrites pages, so that an upgrade changes their validators. */
  readonly build: string;

  /**
   * The URL under which the response to a request is indexed. For a form, the submitted data is appended as a query.
   */
  requestUrl(url: string, request: PageRequest): string;

  /**
   * What an HTML page says about itself. It is empty for other captures.
   *
   * @param start - the first bytes of the body as it was recorded
   */
  describe(headers: RawCapture["headers"], start: Uint8Array): Promise<PageDescription>;

  /**
   * Rewrites a capture so that its URLs point into the archive. Consumes or disposes of the given capture.
   *
   * @param signal - aborts the rewriting; the body remains readable afterwards
   */
  browsable(
    capture: RawCapture,
    options: {
      readonly collection: string;
      readonly purpose: Purpose;
      /** Precedes the paths of the archive. */
      readonly pathPrefix?: string;
      /** What the browser asked for. */
      readonly requested?: { readonly timestamp: string; readonly url: string };
      /** Set for a page on its own host; absent: all URLs are rewritten to paths of the archive. */
      readonly site?: SiteView;
      readonly texts: ReplayTexts;
      readonly toolbar?: SiteToolbar | undefined;
      readonly coding?: CodingChoice | undefined;
    },
    signal: AbortSignal,
  ): Promise<RawCapture>;
}

export interface Author {
  readonly name: string;
  /** `undefined`: the page does not say. */
  readonly kind: "person" | "organisation" | undefined;
}

/** What a page declares. All of it is untrusted. */
export interface Byline {
  readonly authors: readonly Author[];
  /** `2014`, `2014-05` or `2014-05-06`. */
  readonly published: string | undefined;
}

export interface PageDescription extends Byline {
  /** Untrusted; may be empty. */
  readonly title: string;
}
