/** Types that the scripts in pages share. */

/** A script element with the `data-` attributes that the server gives it. */
type ScriptWith<Data> = HTMLScriptElement & { readonly dataset: Data };

/** A value that passes through a patched browser API. Archived scripts may pass anything. */
// biome-ignore lint/suspicious/noExplicitAny: the APIs are patched by name, so their signatures are unknown
type Patched = any;
type PatchedMethod = (this: Patched, ...args: Patched[]) => Patched;
/** Computes what a patched setter stores. */
type SetterChange = (value: Patched, element: Patched) => unknown;
/** The descriptor of a browser property that has a getter. */
type NativeGetter = PropertyDescriptor & { get: PatchedMethod };

/** `BrowserSettings` of `model/replay/browser-settings.ts`. */
interface CapturingBrowser {
  readonly timeZone?: string;
  readonly language?: string;
  readonly pixelRatio?: number;
}

interface Navigator {
  /** Set where `languages` are those of the capture. The archive's own texts use these. */
  readonly readerLanguages?: readonly string[];
}

/** What `notices.ts` gives to `in-page-notice.js`, by language. */
type NoticeTexts = Readonly<Record<"label" | "hide" | "otherPicture" | "otherData", string>>;
type PageNotice = { readonly lines: Readonly<Record<string, readonly string[]>>; readonly archive?: string };
