/**
 * Reads the streams of a compound file, the container of office files from before 2007 (Microsoft's specification MS-CFB).
 * No sector or entry is visited twice, so time and memory are bounded by the size of the file. Pure.
 */

/** Offsets in the header. */
const HEADER = {
  sectorShift: 0x1e,
  directory: 0x30,
  miniTable: 0x3c,
  moreTables: 0x44,
  tables: 0x4c,
  end: 512,
} as const;
/** Offsets in an entry of the directory. */
const ENTRY = {
  nameBytes: 0x40,
  type: 0x42,
  left: 0x44,
  right: 0x48,
  child: 0x4c,
  start: 0x74,
  size: 0x78,
  end: 128,
} as const;
const STREAM = 2;
const NUMBER_BYTES = 4;
const MINI_SECTOR_BYTES = 64;
/** Smaller streams are in mini sectors, which lie within the stream of the root entry. */
const MIN_STREAM_BYTES = 4_096;

interface Sectors {
  readonly bytes: Buffer;
  readonly sectorBytes: number;
  /** For each sector, the number of the next one in its stream. */
  readonly table: Buffer;
}

/**
 * @returns reads a copy of a stream at the top level, as far as the file has it; names ignore case
 * @throws if the header is invalid
 */
export function openCompoundFile(file: Buffer): (name: string) => Buffer | undefined {
  const sectorBytes = file.length < HEADER.end ? 0 : 2 ** file.readUInt16LE(HEADER.sectorShift);
  if (sectorBytes !== 512 && sectorBytes !== 4_096) throw new Error("its header is damaged");
  const body = { bytes: file.subarray(sectorBytes), sectorBytes };
  const sectors = { ...body, table: tableOf(file, body) };
  const directory = chainOf(sectors, file.readUInt32LE(HEADER.directory));
  if (directory.length < ENTRY.end) throw new Error("its directory is missing");
  const streams = streamsIn(directory);
  const miniSectors = (): Sectors => ({
    bytes: chainOf(sectors, directory.readUInt32LE(ENTRY.start)),
    sectorBytes: MINI_SECTOR_BYTES,
    table: chainOf(sectors, file.readUInt32LE(HEADER.miniTable)),
  });
  return (name) => {
    const entry = streams.get(name.toUpperCase());
    if (entry === undefined) return undefined;
    const size = entry.readUInt32LE(ENTRY.size);
    const holder = size < MIN_STREAM_BYTES ? miniSectors() : sectors;
    return chainOf(holder, entry.readUInt32LE(ENTRY.start)).subarray(0, size);
  };
}

/** Empty beyond the end, and so for the numbers that end a chain. */
function sectorOf({ bytes, sectorBytes }: Omit<Sectors, "table">, sector: number): Buffer {
  return bytes.subarray(sector * sectorBytes, (sector + 1) * sectorBytes);
}

/** The header lists the first sectors of the table. Each further list ends with the sector of the next one. */
function tableOf(file: Buffer, body: Omit<Sectors, "table">): Buffer {
  const { bytes, sectorBytes } = body;
  const count = Math.ceil((bytes.length * NUMBER_BYTES) / sectorBytes ** 2);
  const table = Buffer.alloc(count * sectorBytes, 0xff);
  let list = file.subarray(HEADER.tables, HEADER.end);
  let next = file.readUInt32LE(HEADER.moreTables);
  for (let at = 0; at < count; at += 1) {
    if (list.length === 0) {
      const further = sectorOf(body, next);
      if (further.length < sectorBytes) break;
      list = further.subarray(0, -NUMBER_BYTES);
      next = further.readUInt32LE(list.length);
    }
    sectorOf(body, list.readUInt32LE(0)).copy(table, at * sectorBytes);
    list = list.subarray(NUMBER_BYTES);
  }
  return table;
}

function chainOf(sectors: Sectors, start: number): Buffer {
  const { bytes, sectorBytes, table } = sectors;
  const chain = new Set<number>();
  for (let sector = start; sector * sectorBytes < bytes.length && !chain.has(sector); ) {
    chain.add(sector);
    if ((sector + 1) * NUMBER_BYTES > table.length) break;
    sector = table.readUInt32LE(sector * NUMBER_BYTES);
  }
  const joined = Buffer.alloc(chain.size * sectorBytes);
  let length = 0;
  for (const sector of chain) length += sectorOf(sectors, sector).copy(joined, length);
  return joined.subarray(0, length);
}

/** The children of the root entry are a binary tree. Those of embedded objects have the same names. */
function streamsIn(directory: Buffer): ReadonlyMap<string, Buffer> {
  const streams = new Map<string, Buffer>();
  const children = new Set([directory.readUInt32LE(ENTRY.child)]);
  for (const child of children) {
    const entry = directory.subarray(child * ENTRY.end, (child + 1) * ENTRY.end);
    if (entry.length < ENTRY.end) continue;
    children.add(entry.readUInt32LE(ENTRY.left)).add(entry.readUInt32LE(ENTRY.right));
    const [name = ""] = entry.toString("utf16le", 0, ENTRY.nameBytes).split("\0", 1);
    if (entry[ENTRY.type] === STREAM) streams.set(name.toUpperCase(), entry);
  }
  return streams;
}
