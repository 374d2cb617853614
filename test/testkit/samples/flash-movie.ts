/** Builds small Flash movies, by the SWF File Format Specification, version 19. */

const u16 = (value: number) => Buffer.from([value & 0xff, value >> 8]);
const text = (value: string) => Buffer.from(`${value}\0`);
const action = (code: number, data: Buffer) => Buffer.concat([Buffer.from([code]), u16(data.length), data]);
const push = (value: string) => action(0x96, Buffer.concat([Buffer.from([0]), text(value)]));

const TAGS = { end: 0, showFrame: 1, setBackgroundColor: 9, doAction: 12 };
const STOP = Buffer.from([0x07]);
const GET_VARIABLE = Buffer.from([0x1c]);
const CALL_METHOD = Buffer.from([0x52]);
/** 200 × 200 pixels, as four numbers of 13 bits in twips. */
const STAGE = bits(`01101${[0, 4_000, 0, 4_000].map((twips) => twips.toString(2).padStart(13, "0")).join("")}`);

function bits(digits: string): Buffer {
  return Buffer.from((digits.match(/.{1,8}/g) ?? []).map((byte) => Number.parseInt(byte.padEnd(8, "0"), 2)));
}

function tag(code: number, ...parts: readonly Buffer[]): Buffer {
  const data = Buffer.concat(parts);
  const length = Buffer.alloc(4);
  length.writeUInt32LE(data.length);
  return Buffer.concat([u16((code << 6) | 0x3f), length, data]);
}

/** `getURL(url, target)`. */
export const getUrl = (url: string, target = ""): Buffer => action(0x83, Buffer.concat([text(url), text(target)]));

/** `loadMovieNum(url, level)`. */
export const loadMovie = (url: string, level: number): Buffer => getUrl(url, `_level${level}`);

/** `flash.external.ExternalInterface.call("report", message)`, which calls that function of the page. */
export const tellPage = (message: string): Buffer =>
  Buffer.concat([
    ...[message, "report", "2", "flash.external.ExternalInterface"].map(push),
    GET_VARIABLE,
    push("call"),
    CALL_METHOD,
  ]);

/** A green movie that runs the actions when it reaches its third frame, and then stops. */
export function flashMovie(...actions: readonly Buffer[]): Buffer {
  const body = Buffer.concat([
    STAGE,
    u16(12 << 8),
    u16(3),
    tag(TAGS.setBackgroundColor, Buffer.from([0, 255, 0])),
    tag(TAGS.showFrame),
    tag(TAGS.showFrame),
    tag(TAGS.doAction, ...actions, STOP, Buffer.from([0])),
    tag(TAGS.showFrame),
    tag(TAGS.end),
  ]);
  const head = Buffer.from("FWS\x08\0\0\0\0", "latin1");
  head.writeUInt32LE(head.length + body.length, 4);
  return Buffer.concat([head, body]);
}
