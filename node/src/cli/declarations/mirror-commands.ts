/** Declares the commands for mirrors. */
import { DATA, type Declarations, JSON_OUTPUT } from "./declaration.ts";

const SETTINGS = {
  "--site HOST...": "Copy only files with captures of this site or its subdomains.",
  "--from DATE": "Copy only files with captures from this year, month or day on.",
  "--to DATE": "Copy only files with captures up to this year, month or day.",
  "--access LEVEL": "A stricter access level than the owner's: `Federation` or `Private`.",
  "--embargo TIME": "A longer embargo than the owner's, such as `30d`.",
  "--exclude URL...": "Hide this URL, prefix or host here, in addition to the owner's exclusions.",
  "--rule RULE...": "A visibility rule that applies in addition to the owner's.",
  "--consent KIND...": "Accept these changes in advance: `deletions`, `fewerCopies`, `opening`, `custodians`.",
  "--bandwidth SIZE": "Bytes per second, such as `10Mi`.",
} as const;

export const MIRROR_COMMANDS = {
  "mirror offers": {
    description: "Lists the collections that a peer lets this archive mirror. Needs a running node.",
    operands: ["PEER"],
    options: { ...DATA, ...JSON_OUTPUT },
  },
  "mirror add": {
    description:
      "Keeps a read-only copy of a peer's collection under the local name `NAME`, with its description and rules. Needs a running node.",
    operands: ["NAME"],
    options: {
      ...DATA,
      "--peer ID": { required: "The owner: its node id or name." },
      "--collection THEIRS": "The owner's name for the collection. Default: `NAME`.",
      "--divided": "Divide the files among the holders by the owner's numbers of copies, instead of copying all.",
      "--index-only": "Keep only the captures and texts, and replay from the holders. This cannot change later.",
      "--take-over": "Turn the existing collection `NAME` into the mirror, without copying its files again.",
      ...SETTINGS,
    },
  },
  "mirror set": {
    description: "Changes the given options of a mirror. An empty value restores the default.",
    operands: ["NAME"],
    options: {
      ...DATA,
      "--divided BOOLEAN": "`true`: divide the files among the holders.",
      "--suspend BOOLEAN": "`true`: copy no files. Rules and withdrawals still apply.",
      ...SETTINGS,
    },
  },
  "mirror list": {
    description: "Lists mirrors with their state and size.",
    options: { ...DATA, ...JSON_OUTPUT },
  },
  "mirror show": {
    description: "Prints the state and options of a mirror, and the changes that wait for consent.",
    operands: ["NAME"],
    options: { ...DATA, ...JSON_OUTPUT },
  },
  "mirror consent": {
    description: "Accepts a change of the owner. `ID` is from `mirror show`.",
    operands: ["NAME", "ID"],
    options: DATA,
  },
  "mirror decline": {
    description:
      "Declines a change of the owner, such as a deletion, and tells the owner. You can still consent later.",
    operands: ["NAME", "ID"],
    options: DATA,
  },
  "mirror adopt": {
    description: "Makes a mirror whose owner is lost a collection of this archive, with its rules and description.",
    operands: ["NAME"],
    options: DATA,
  },
  "mirror remove": {
    description: "Stops copying. The files stay read-only, and the owner's restrictions still apply to them.",
    operands: ["NAME"],
    options: { ...DATA, "--delete-files": "Also delete the files. This cannot be undone." },
  },
} as const satisfies Declarations;
