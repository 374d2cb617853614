/**
 * Reads and writes compound files, the containers of office files from before 2007 (Microsoft's specification MS-CFB).
 * A sector belongs to one stream and an entry to one storage, so time and memory are bounded by the size of the file. Pure.
 */

/** Offsets in the header. */
const HEADER = {
  sectorShift: 0x1e,
  directoryCount: 0x28,
  tableCount: 0x2c,
  directory: 0x30,
  minStreamBytes: 0x38,
  miniTable: 0x3c,
  moreTables: 0x44,
  tables: 0x4c,
  end: 512,
} as const;
/** Offsets in an entry of the directory. */
const ENTRY = {
  nameBytes: 0x40,
  type: 0x42,
  colour: 0x43,
  left: 0x44,
  right: 0x48,
  child: 0x4c,
  start: 0x74,
  size: 0x78,
  end: 128,
} as const;
const TYPE = { storage: 1, stream: 2, root: 5 } as const;
/** Numbers that stand for no sector or entry. */
const MARK = { table: 0xffff_fffd, end: 0xffff_fffe, none: 0xffff_ffff } as const;
const NUMBER_BYTES = 4;
const MINI_SECTOR_BYTES = 64;
/** Smaller streams are in mini sectors, which lie within the stream of the root entry. */
const MIN_STREAM_BYTES = 4_096;

interface Body {
  readonly bytes: Buffer;
  readonly sectorBytes: number;
}

/** A folder in a compound file. Names are in upper case. */
export interface Storage {
  /** Each function reads a copy of its stream, as far as the file has it. */
  readonly streams: Map<string, () => Buffer>;
  readonly storages: Map<string, Storage>;
}

/**
 * @param onDamage - called if an entry is missing, or a stream that is read is incomplete
 * @throws if the header is invalid
 */
export function openCompoundFile(file: Buffer, onDamage: () => void): Storage {
  const sectorBytes = file.length < HEADER.end ? 0 : 2 ** file.readUInt16LE(HEADER.sectorShift);
  if (sectorBytes !== 512 && sectorBytes !== 4_096) throw new Error("its header is damaged");
  const body = { bytes: file.subarray(sectorBytes), sectorBytes };
  const chain = chainsIn(body, tableOf(file, body));
  const directory = chain(file.readUInt32LE(HEADER.directory), "directory");
  if (directory.length < ENTRY.end) throw new Error("its directory is missing");
  const miniBytes = chain(directory.readUInt32LE(ENTRY.start), "root", directory.readUInt32LE(ENTRY.size));
  const miniTable = chain(file.readUInt32LE(HEADER.miniTable), "table");
  const miniChain = chainsIn({ bytes: miniBytes, sectorBytes: MINI_SECTOR_BYTES }, miniTable);
  const read = (entry: Buffer): Buffer => {
    const size = entry.readUInt32LE(ENTRY.size);
    const bytes = (size < MIN_STREAM_BYTES ? miniChain : chain)(entry.readUInt32LE(ENTRY.start), entry, size);
    if (bytes.length < size) onDamage();
    return bytes.subarray(0, size);
  };
  return rootOf(directory, read, onDamage);
}

/** Empty beyond the end, and so for the numbers that end a chain. */
function sectorOf({ bytes, sectorBytes }: Body, sector: number): Buffer {
  return bytes.subarray(sector * sectorBytes, (sector + 1) * sectorBytes);
}

/** The header lists the first sectors of the table. Each further list ends with the sector of the next one. */
function tableOf(file: Buffer, body: Body): Buffer {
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

/** @param table - for each sector, the number of the next one in its stream */
function chainsIn(body: Body, table: Buffer): (start: number, owner: Buffer | string, sizeBytes?: number) => Buffer {
  const { bytes, sectorBytes } = body;
  const owners = new Map<number, Buffer | string>();
  return (start, owner, sizeBytes = bytes.length) => {
    const chain = new Set<number>();
    const isFree = (sector: number): boolean =>
      sector * sectorBytes < bytes.length && !chain.has(sector) && (owners.get(sector) ?? owner) === owner;
    for (let sector = start; chain.size * sectorBytes < sizeBytes && isFree(sector);) {
      chain.add(sector);
      owners.set(sector, owner);
      if ((sector + 1) * NUMBER_BYTES > table.length) break;
      sector = table.readUInt32LE(sector * NUMBER_BYTES);
    }
    const joined = Buffer.alloc(chain.size * sectorBytes);
    let length = 0;
    for (const sector of chain) length += sectorOf(body, sector).copy(joined, length);
    return joined.subarray(0, length);
  };
}

/** The children of each storage are a binary tree. */
function rootOf(directory: Buffer, read: (entry: Buffer) => Buffer, onDamage: () => void): Storage {
  const parents = new Map<number, Storage>();
  const follow = (child: number, parent: Storage): void => {
    if (parents.has(child)) onDamage();
    else if (child !== MARK.none) parents.set(child, parent);
  };
  const storageOf = (entry: Buffer): Storage => {
    const storage: Storage = { streams: new Map(), storages: new Map() };
    follow(entry.readUInt32LE(ENTRY.child), storage);
    return storage;
  };
  const root = storageOf(directory);
  for (const [child, parent] of parents) {
    const entry = directory.subarray(child * ENTRY.end, (child + 1) * ENTRY.end);
    if (entry.length < ENTRY.end) {
      onDamage();
      continue;
    }
    for (const side of [ENTRY.left, ENTRY.right]) follow(entry.readUInt32LE(side), parent);
    const [name = ""] = entry.toString("utf16le", 0, ENTRY.nameBytes).toUpperCase().split("\0", 1);
    if (entry[ENTRY.type] === TYPE.stream) parent.streams.set(name, () => read(entry));
    else if (entry[ENTRY.type] === TYPE.storage) parent.storages.set(name, storageOf(entry));
    else onDamage();
  }
  return root;
}

/** The signature, no class, version 4, the byte order, and the sizes of sectors and mini sectors. */
const HEADER_START = `d0cf11e0a1b11ae1${"00".repeat(16)}3e000400feff0c000600`;
const SECTOR_BYTES = 4_096;

/**
 * A file with at most 31 streams and 400 MiB, so that it needs one sector for the directory and one list of tables.
 * Zeros are appended to small streams, so that it needs no mini sectors.
 *
 * @param streams - by names in upper case
 */
export function writeCompoundFile(streams: Readonly<Record<string, Buffer>>): Buffer {
  const sorted = Object.entries(streams).toSorted(([a], [b]) => a.length - b.length || (a < b ? -1 : 1));
  const sectorsOf = ({ length }: Buffer): number => Math.max(1, Math.ceil(length / SECTOR_BYTES));
  const count = sorted.reduce((sum, [, bytes]) => sum + sectorsOf(bytes), 1);
  const tables = Math.ceil(count / (SECTOR_BYTES / NUMBER_BYTES - 1));
  const file = Buffer.alloc((1 + tables + count) * SECTOR_BYTES);
  const from = (sector: number): Buffer => file.subarray((1 + sector) * SECTOR_BYTES);
  const table = from(0).fill(0xff, 0, tables * SECTOR_BYTES);
  writeHeader(file, tables);
  for (let at = 0; at <= tables; at += 1) table.writeUInt32LE(at < tables ? MARK.table : MARK.end, at * NUMBER_BYTES);
  const addEntry = (at: number, name: string, start: number, size: number): void => {
    const entry = from(tables)
      .subarray(at * ENTRY.end)
      .fill(0xff, ENTRY.left, ENTRY.child + NUMBER_BYTES);
    entry.writeUInt16LE(entry.write(`${name}\0`, "utf16le"), ENTRY.nameBytes);
    entry[ENTRY.type] = at === 0 ? TYPE.root : TYPE.stream;
    entry[ENTRY.colour] = 1;
    if (at < sorted.length) entry.writeUInt32LE(at + 1, at === 0 ? ENTRY.child : ENTRY.right);
    entry.writeUInt32LE(start, ENTRY.start);
    entry.writeUInt32LE(size, ENTRY.size);
  };
  addEntry(0, "Root Entry", MARK.end, 0);
  let sector = tables + 1;
  for (const [at, [name, bytes]] of sorted.entries()) {
    addEntry(at + 1, name, sector, Math.max(bytes.length, MIN_STREAM_BYTES));
    bytes.copy(from(sector));
    for (const end = sector + sectorsOf(bytes); sector < end; sector += 1) {
      table.writeUInt32LE(sector + 1 < end ? sector + 1 : MARK.end, sector * NUMBER_BYTES);
    }
  }
  return file;
}

/** The sectors of the table come first, and then the directory. */
function writeHeader(file: Buffer, tables: number): void {
  file.fill(0xff, HEADER.tables, HEADER.end).write(HEADER_START, "hex");
  file.writeUInt32LE(1, HEADER.directoryCount);
  file.writeUInt32LE(tables, HEADER.tableCount);
  file.writeUInt32LE(tables, HEADER.directory);
  file.writeUInt32LE(MIN_STREAM_BYTES, HEADER.minStreamBytes);
  file.writeUInt32LE(MARK.end, HEADER.miniTable);
  file.writeUInt32LE(MARK.end, HEADER.moreTables);
  for (let at = 0; at < tables; at += 1) file.writeUInt32LE(at, HEADER.tables + at * NUMBER_BYTES);
}
