/**
 * Runs PDFium as WebAssembly. Each document gets its own instance, so a crafted one cannot read or corrupt another. The
 * package's JavaScript is not used: the instance gets no system calls, and its memory has a hard limit.
 */
import { readFileSync } from "node:fs";
import { perThread } from "../../platform/threads/this-thread.ts";
import { DocumentError } from "./errors.ts";

const MIB = 1_024 * 1_024;
/** Leaves room for the file and its text within the limit of the thread. */
const MAX_MEMORY_BYTES = 320 * MIB;
const WASM_PAGE_BYTES = 65_536;
const GROWTH_BYTES = 8 * MIB;
const COPIES_PER_TIME_CHECK = 64;
const ENOSYS = 52;
const MAX_STRING_BYTES = 2 * MIB;
/** `(module (func (export "f") (import "e" "f") (param i32 i32 i32 i32) (result i32)))`: tables take no JavaScript functions. */
const CALLBACK_MODULE = "0061736d0100000001090160047f7f7f7f017f02070101650166000007050101660000";

type Call = (...args: number[]) => number;
/** The functions are described in the headers of PDFium's folder `public`. */
type FunctionName =
  | `FPDF_${"InitLibrary" | "LoadCustomDocument" | "CloseDocument" | "GetLastError" | "GetMetaText"}`
  | `FPDF_${"GetPageCount" | "LoadPage" | "ClosePage" | "GetPageWidthF" | "GetPageHeightF"}`
  | `FPDFText_${"LoadPage" | "ClosePage" | "CountChars" | "IsGenerated" | "IsHyphen"}`
  | `FPDFText_Get${"Unicode" | "TextObject" | "FontSize" | "Matrix" | "CharOrigin" | "LooseCharBox"}`
  | `FPDFPage_${"CountObjects" | "GetObject" | "GetAnnotCount" | "GetAnnot" | "CloseAnnot"}`
  | `FPDFPageObj${"_GetType" | "_GetMatrix" | "_CountMarks" | "_GetMark" | "Mark_GetParamValueType"}`
  | `FPDFFormObj_${"CountObjects" | "GetObject"}`
  | `FPDFAnnot_Get${"Subtype" | "StringValue" | "FileAttachment" | "FormFieldValue" | "OptionCount" | "OptionLabel"}`
  | `FPDFBookmark_Get${"FirstChild" | "NextSibling" | "Title" | "Action"}`
  | `FPDFAction_Get${"URIPath" | "FilePath"}`
  | `FPDFLink_${"Enumerate" | "GetAction" | "LoadWebLinks" | "CountWebLinks" | "GetURL" | "GetTextRange" | "CloseWebLinks"}`
  | `FPDFDoc_GetAttachment${"" | "Count"}`
  | `FPDFDOC_${"Init" | "Exit"}FormFillEnvironment`
  | "FPDFAnnot_IsOptionSelected"
  | "FPDFAttachment_GetFile"
  | "FPDFCatalog_GetLanguage"
  | "PDFiumExt_OpenFormFillInfo"
  | `emscripten_stack_${"init" | "get_current"}`
  | "_emscripten_stack_restore"
  | "__wasm_call_ctors"
  | "setThrew"
  | "malloc"
  | "free";

interface Exports extends Readonly<Record<FunctionName, Call>> {
  readonly memory: { readonly buffer: ArrayBuffer; grow(pages: number): number };
  readonly __indirect_function_table: { get(index: number): Call; grow(by: number, value: unknown): number };
}

/** TypeScript has these types only for browsers. */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object, imports: object) => { readonly exports: unknown };
};

const modules = perThread(() => ({
  library: new WebAssembly.Module(readFileSync(new URL(import.meta.resolve("@embedpdf/pdfium/pdfium.wasm")))),
  callback: new WebAssembly.Module(Buffer.from(CALLBACK_MODULE, "hex")),
}));

const LONG_JUMP = new Error("longjmp");

function abort(): never {
  throw new Error("the PDF library gave up");
}

/** After a call has thrown, the instance may be in any state. */
export class Pdfium {
  readonly api: Exports;
  /** The address of 32 bytes for the results of calls. */
  readonly out: number;
  /** The whole memory. Any call may replace it. */
  bytes: Buffer;
  readonly #names = new Map<string, number>();
  #isLate = (): boolean => false;
  #copies = 0;

  constructor() {
    const provided: Readonly<Record<string, (...args: number[]) => unknown>> = {
      emscripten_resize_heap: (size) => this.#grow(size >>> 0),
      _emscripten_memcpy_js: (to, from, length) => {
        this.#checkTime();
        this.bytes.copyWithin(to, from, from + length);
      },
      _emscripten_throw_longjmp: () => {
        throw LONG_JUMP;
      },
      emscripten_date_now: () => 0,
      _abort_js: abort,
      __assert_fail: abort,
    };
    const invoke: Call = (index, ...args) => this.#invoke(index, args);
    const envCall = (name: string) => provided[name] ?? (name.startsWith("invoke_") ? invoke : () => -ENOSYS);
    const { exports } = new WebAssembly.Instance(modules().library, {
      env: new Proxy({}, { get: (_all, name: string) => envCall(name) }),
      wasi_snapshot_preview1: new Proxy({}, { get: () => () => ENOSYS }),
    });
    this.api = exports as Exports;
    this.bytes = Buffer.from(this.api.memory.buffer);
    this.api.emscripten_stack_init();
    this.api.__wasm_call_ctors();
    this.api.FPDF_InitLibrary();
    this.out = this.api.malloc(32);
  }

  /**
   * @param read - fills the buffer, and returns whether it could
   * @returns the address of a `FPDF_FILEACCESS`
   */
  fileAccess(sizeBytes: number, read: (into: Buffer, position: number) => boolean): number {
    const f: Call = (_file, position, to, length) => Number(read(this.bytes.subarray(to, to + length), position >>> 0));
    const callback = new WebAssembly.Instance(modules().callback, { e: { f } }).exports as { readonly f: Call };
    const address = this.api.malloc(12);
    this.bytes.writeUInt32LE(sizeBytes, address);
    this.bytes.writeUInt32LE(this.api.__indirect_function_table.grow(1, callback.f), address + 4);
    return address;
  }

  /** The address of a constant ASCII string. */
  name(text: string): number {
    const known = this.#names.get(text);
    if (known !== undefined) return known;
    const address = this.api.malloc(text.length + 1);
    this.bytes.write(`${text}\0`, address, "latin1");
    this.#names.set(text, address);
    return address;
  }

  /** Calls a function whose last two parameters are a buffer for UTF-16 and its size. */
  string(get: Call, ...args: number[]): string {
    return this.#text("utf16le", get, args);
  }

  /** The same for UTF-8. */
  byteString(get: Call, ...args: number[]): string {
    return this.#text("utf8", get, args);
  }

  #text(encoding: "utf16le" | "utf8", get: Call, args: readonly number[]): string {
    const size = get(...args, 0, 0);
    const length = size - (encoding === "utf8" ? 1 : 2);
    if (length <= 0) return "";
    const address = this.api.malloc(size);
    get(...args, address, size);
    const text = this.bytes.toString(encoding, address, address + Math.min(length, MAX_STRING_BYTES));
    this.api.free(address);
    return text;
  }

  /** One of the `float` values at {@link out}. */
  float(index: number): number {
    return this.bytes.readFloatLE(this.out + index * 4);
  }

  /** Makes long calls throw, before the thread is terminated with all its text. This works only while they copy memory. */
  stopWhen(isLate: () => boolean): void {
    this.#isLate = isLate;
    this.#copies = 0;
  }

  #checkTime(): void {
    this.#copies += 1;
    if (this.#copies % COPIES_PER_TIME_CHECK === 0 && this.#isLate())
      throw new DocumentError("TOO_MUCH", { reason: "it takes too much processor time", omission: "too-slow" });
  }

  #grow(sizeBytes: number): boolean {
    if (sizeBytes > MAX_MEMORY_BYTES)
      throw new DocumentError("TOO_MUCH", { reason: `it takes more than ${MAX_MEMORY_BYTES / MIB} MiB of memory` });
    const added = Math.min(sizeBytes + GROWTH_BYTES, MAX_MEMORY_BYTES) - this.bytes.length;
    this.api.memory.grow(Math.ceil(added / WASM_PAGE_BYTES));
    this.bytes = Buffer.from(this.api.memory.buffer);
    return true;
  }

  /** Emscripten's form of `setjmp`, with which FreeType leaves a corrupt font. */
  #invoke(index: number, args: readonly number[]): number {
    const stack = this.api.emscripten_stack_get_current();
    try {
      return this.api.__indirect_function_table.get(index)(...args);
    } catch (error) {
      if (error !== LONG_JUMP) throw error;
      this.api._emscripten_stack_restore(stack);
      this.api.setThrew(1, 0);
      return 0;
    }
  }
}
