/** Tells the scanned pages of a PDF from blank ones, without decoding any picture. */
import type { Pdfium } from "./pdfium.ts";

/** Scanners and libraries put a line such as "Digitised by …" on each page. */
const MAX_STAMP_CHARS = 300;
/** Pictures that cover less of a page are taken for logos. */
const MIN_COVERED_SHARE = 0.25;
/** More shapes than a frame has. Letters that were converted to outlines are shapes. */
const MIN_SHAPES = 50;
const OBJECT = { path: 2, image: 3, form: 5 } as const;

const stampOf = (text: string) => (text.length > MAX_STAMP_CHARS ? undefined : text.replace(/\P{L}/gu, ""));

/** Whether a page has words other than the stamp of the page before. */
export function hasOwnText(text: string, textBefore: string): boolean {
  const stamp = stampOf(text);
  return stamp === undefined || (stamp !== "" && stamp !== stampOf(textBefore));
}

export function isPicture(pdfium: Pdfium, page: number): boolean {
  const { api } = pdfium;
  let shapes = 0;
  let covered = 0;
  const visit = (object: number, outerScale: number): void => {
    const type = api.FPDFPageObj_GetType(object);
    if (type === OBJECT.path) shapes += 1;
    if (type !== OBJECT.image && type !== OBJECT.form) return;
    api.FPDFPageObj_GetMatrix(object, pdfium.out);
    const scale = outerScale * Math.abs(pdfium.float(0) * pdfium.float(3) - pdfium.float(1) * pdfium.float(2));
    // A picture fills the unit square.
    if (type === OBJECT.image) covered += scale;
    for (let at = 0; at < api.FPDFFormObj_CountObjects(object); at += 1)
      visit(api.FPDFFormObj_GetObject(object, at), scale);
  };
  for (let at = 0; at < api.FPDFPage_CountObjects(page); at += 1) visit(api.FPDFPage_GetObject(page, at), 1);
  const area = api.FPDF_GetPageWidthF(page) * api.FPDF_GetPageHeightF(page);
  return shapes >= MIN_SHAPES || covered >= area * MIN_COVERED_SHARE;
}
