/** Types of the part used here. Those of the package need the types of a browser. */
declare module "pdfjs-dist/legacy/build/pdf.min.mjs" {
  interface TextItem {
    readonly str: string;
    /** Whether a line ends with it. */
    readonly hasEOL: boolean;
    /** Font height, in page units. */
    readonly height: number;
    /** The last two numbers are its position. */
    readonly transform: readonly [number, number, number, number, number, number];
  }
  interface Annotation {
    readonly subtype: string;
    readonly contentsObj?: { readonly str: string };
    /** Of an attached file. */
    readonly fileId?: string | null;
    readonly fieldValue?: string | readonly string[] | null;
  }
  interface Page {
    getTextContent(): Promise<{ readonly items: readonly TextItem[] }>;
    getAnnotations(): Promise<readonly Annotation[]>;
    /** Two opposite corners. */
    readonly view: readonly [number, number, number, number];
    getOperatorList(options: { readonly annotationMode: number }): Promise<{
      readonly fnArray: readonly number[];
      readonly argsArray: readonly (readonly unknown[] | null)[];
    }>;
    cleanup(): void;
  }
  interface Chapter {
    readonly title: string;
    readonly items: readonly Chapter[];
  }
  interface PdfDocument {
    readonly numPages: number;
    getPage(number: number): Promise<Page>;
    getMetadata(): Promise<{ readonly info: Readonly<Record<string, unknown>> }>;
    getAttachments(): Promise<ReadonlyMap<string, { readonly content?: Uint8Array | null }> | null>;
    getAttachmentContent(id: string): Promise<Uint8Array | null>;
    getOutline(): Promise<readonly Chapter[] | null>;
  }
  interface LoadingTask {
    readonly promise: Promise<PdfDocument>;
    destroy(): Promise<void>;
  }
  export const OPS: Readonly<
    Record<"save" | "restore" | "transform" | "constructPath" | "paintFormXObjectBegin" | "paintFormXObjectEnd", number>
  >;
  export const AnnotationMode: { readonly DISABLE: number };
  export const GlobalWorkerOptions: { workerSrc: string };
  /** Supplies byte ranges of a file on request. */
  export class PDFDataRangeTransport {
    constructor(length: number, initialData: Uint8Array | undefined);
    /** Must be overridden. */
    requestDataRange(begin: number, end: number): void;
    onDataRange(begin: number, chunk: Uint8Array): void;
  }
  export function getDocument(options: {
    readonly data?: Uint8Array;
    readonly range?: PDFDataRangeTransport;
    readonly disableAutoFetch?: boolean;
    readonly disableStream?: boolean;
    readonly verbosity: number;
    readonly cMapUrl: string;
    readonly cMapPacked: boolean;
    readonly useSystemFonts: boolean;
    readonly disableFontFace: boolean;
    readonly maxImageSize: number;
    readonly useWasm: boolean;
  }): LoadingTask;
}
