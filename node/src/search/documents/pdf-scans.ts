/** Tells the scanned pages of a PDF from blank ones, without decoding any picture. */
import type { DocumentDraft } from "./document-draft.ts";

type Pdfjs = typeof import("pdfjs-dist/legacy/build/pdf.min.mjs");
type PdfDocument = Awaited<ReturnType<Pdfjs["getDocument"]>["promise"]>;
type Page = Awaited<ReturnType<PdfDocument["getPage"]>>;

/** Scanners and libraries put a line such as "Digitised by …" on each page. */
const MAX_STAMP_CHARS = 300;
/** Pictures that cover less of a page are taken for logos. */
const MIN_COVERED_SHARE = 0.25;
/** More shapes than a frame has. Letters that were converted to outlines are shapes. */
const MIN_SHAPES = 50;
/** In square points. A smaller scale is a change of units, not a picture. */
const MIN_PICTURE_AREA = 500;

/** @param texts - of the pages that were read */
export async function hasScannedPage(
  document: PdfDocument,
  texts: readonly string[],
  pdfjs: Pdfjs,
  draft: DocumentDraft,
): Promise<boolean> {
  if (texts.every((text) => text.trim() === "")) return true;
  const stamps = texts.map((text) => (text.length > MAX_STAMP_CHARS ? undefined : text.replace(/\P{L}/gu, "")));
  for (const [at, stamp] of stamps.entries()) {
    const hasOwnText = stamp === undefined || (stamp !== "" && stamp !== stamps[at - 1]);
    if (hasOwnText) continue;
    if (draft.isDone() || !draft.admitExtra()) break;
    const isScanned = document.getPage(at + 1).then((page) => isPicture(page, pdfjs));
    if (await isScanned.catch(() => true)) return true;
  }
  return false;
}

/** The library drops pictures from the list. But a picture fills the unit square, so the scale before it is its area. */
async function isPicture(page: Page, { OPS, AnnotationMode }: Pdfjs): Promise<boolean> {
  const { fnArray, argsArray } = await page.getOperatorList({ annotationMode: AnnotationMode.DISABLE });
  page.cleanup();
  const saved: number[] = [];
  const areas: number[] = [];
  let area = 1;
  for (const [at, operator] of fnArray.entries()) {
    if ([OPS.save, OPS.paintFormXObjectBegin].includes(operator)) saved.push(area);
    if ([OPS.restore, OPS.paintFormXObjectEnd].includes(operator)) area = saved.pop() ?? 1;
    if (operator === OPS.paintFormXObjectBegin) area *= scaleOf(argsArray[at]?.[0]);
    if (operator !== OPS.transform) continue;
    area *= scaleOf(argsArray[at]);
    areas.push(area);
  }
  const covered = areas.filter((one) => one >= MIN_PICTURE_AREA).reduce((sum, one) => sum + one, 0);
  const shapes = fnArray.filter((operator) => operator === OPS.constructPath).length;
  const [left, bottom, right, top] = page.view;
  return shapes >= MIN_SHAPES || covered >= (right - left) * (top - bottom) * MIN_COVERED_SHARE;
}

/** The factor by which a matrix changes areas. */
function scaleOf(matrix: unknown): number {
  const [a = 1, b = 0, c = 0, d = 1] = (matrix ?? []) as Iterable<number>;
  return Math.abs(a * d - b * c);
}
