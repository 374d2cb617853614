/**
 * RTF, and office files from before 2007: any input yields text or a typed error. Most changes to a compound file only break
 * its sectors. So an input can also be one stream, whose first byte says into which file it is put.
 */
import { compoundFile, packaged, rtfWithObject, sampleStreams } from "../../testkit/samples/compound-files.ts";
import { officeSample } from "../../testkit/samples/office-samples.ts";
import { type FuzzTarget, plainSeeds } from "../target.ts";
import { office } from "./office.ts";

/** Its header has the version, and the range of the text. */
const WORD_95 = Buffer.concat([Buffer.alloc(0x80), Buffer.from("Early\x1f text\r\x13field\x15")]);
WORD_95.writeUInt16LE(104, 2);
WORD_95.writeUInt32LE(0x80, 0x18);
WORD_95.writeUInt32LE(WORD_95.length, 0x1c);

const FILES: readonly Readonly<Record<string, Buffer>>[] = [
  sampleStreams("letter.doc", "WordDocument", "1Table"),
  sampleStreams("sheet.xls", "Workbook"),
  sampleStreams("slides.ppt", "PowerPoint Document", "Current User"),
  sampleStreams("objects.xls", "Workbook"),
  sampleStreams("objects.ppt", "PowerPoint Document", "Current User"),
  { WordDocument: WORD_95, "ObjectPool/_1/\u0001Ole10Native": packaged("attached") },
  { Package: Buffer.from(String.raw`{\rtf1 wrapped}`) },
];
const STREAMS = FILES.flatMap((file) => Object.entries(file).map(([name, bytes]) => ({ file, name, bytes })));

const RTF = [
  String.raw`{\rtf1\ansi\ansicpg1252{\fonttbl{\f0\fcharset204 A;}}{\stylesheet{\s1 heading 1;}}{\s1 Title\par}\uc1\u8364?\'e4{\header top}{\*\annotation note}}`,
  String.raw`{\rtf1\trowd\cellx100\cellx200\intbl a\cell b\cell\row{\field{\*\fldinst HYPERLINK "x"}{\fldrslt link}}{\footnote f}{\pict\pngblip\bin2 ab}{\shp{\shptxt box}}}`,
];

function fileOf(bytes: Uint8Array): Uint8Array {
  const stream = STREAMS[bytes[0] ?? STREAMS.length];
  return stream === undefined ? bytes : compoundFile({ ...stream.file, [stream.name]: Buffer.from(bytes.subarray(1)) });
}

export const legacy: FuzzTarget = {
  watched: /\/node\/src\//,
  seeds: () =>
    plainSeeds([
      ...RTF,
      ...[false, true].map((isBinary) => rtfWithObject(packaged("<html>attached"), { isBinary })),
      ...["objects.doc", "objects.xls"].map(officeSample),
      ...FILES.map(compoundFile),
      ...STREAMS.map(({ bytes }, at) => Buffer.concat([Buffer.of(at), bytes])),
    ]),
  words: [
    ..."{ } {\\* \\u \\uc \\bin \\' \\par \\cell \\row \\nestcell \\itap \\ilvl \\cellx {\\footnote {\\header".split(
      " ",
    ),
    "{\\objdata ",
    Buffer.alloc(4),
    Buffer.alloc(4, 0xff),
    Buffer.of(1, 0, 0, 0),
    Buffer.of(0xfe, 0xff, 0xff, 0xff),
    Buffer.of(0xff, 0xff, 0xff, 0x7f),
  ],
  maxCpuMs: office.maxCpuMs,
  exercise: (bytes, folder) => office.exercise(fileOf(bytes), folder),
};
