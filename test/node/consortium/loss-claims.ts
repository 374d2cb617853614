/** Compares the disks, pages and states of a group that loses members with its model. Each function returns the differences. */
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { archiveName, isCopyOf, type LossGroup, preservedFile, titleOf } from "./loss-group.ts";
import { FOUNDER, type Preserved, pagesOf, UNGROUPED, WITNESS } from "./loss-model.ts";

type Differences = Promise<readonly string[]>;
type Claim = (group: LossGroup, at: number, collection: Preserved) => Differences;

async function atEach(group: LossGroup, check: (group: LossGroup, at: number) => Differences): Differences {
  const all = group.model.present.map(async (at) =>
    (await check(group, at)).map((problem) => `archive ${at} ${problem}`),
  );
  return (await Promise.all(all)).flat();
}

const forEachCopy = (group: LossGroup, claim: Claim): Differences =>
  atEach(group, async (_group, at) => {
    const found: string[] = [];
    for (const collection of group.model.collections) found.push(...(await claim(group, at, collection)));
    return found;
  });

const lostFiles: Claim = async (group, at, { name, files }) => {
  const seen = group.seenAt(at, name).files;
  const found: string[] = [];
  for (let file = 0; file < files; file += 1) {
    // A damaged file can go between the two calls that look for it.
    if ((await group.member(at).onDisk(preservedFile(name, file)).catch(String)) === "intact") seen.add(file);
    else if (seen.has(file)) found.push(`has lost file ${file} of ${name}`);
  }
  return found;
};

/** Staff may read a private collection only at its owner. */
const privatePages: Claim = async (group, at, { name, isPublic, owner }) => {
  const audience = at === owner ? "public" : "staff";
  const found: string[] = [];
  for (const local of isPublic ? [] : group.seenAt(at, name).names) {
    const path = `/${local}/2030id_/${preservedFile(name, 0).urls[0]}`;
    if ((await group.member(at).call(audience, path)).status === 200) found.push(`serves the ${audience} ${path}`);
  }
  return found;
};

/** Wrong at any time: a copy is gone, or a private collection is shown. */
export async function lossViolations(group: LossGroup): Differences {
  return [...(await forEachCopy(group, lostFiles)), ...(await forEachCopy(group, privatePages))];
}

async function missingCopies(group: LossGroup): Differences {
  const { model } = group;
  const lost = await forEachCopy(group, lostFiles);
  const short = model.collections.filter(
    (one) => !one.isDamaged && completeAt(group, one).length < model.dueCopies(one),
  );
  return [
    ...lost,
    ...short.map(
      (one) => `${one.name} is at [${completeAt(group, one).join()}], and should have ${model.dueCopies(one)} copies`,
    ),
  ];
}

const completeAt = (group: LossGroup, { name, files }: Preserved): readonly number[] =>
  group.model.present.filter((at) => group.seenAt(at, name).files.size === files);

/** The list of copies and the group's page must both give the model's state. */
async function wrongStates(group: LossGroup, at: number): Differences {
  const { model } = group;
  const rows = await sendNodeCommand(group.member(at).dataDir, "copies-summaries", {});
  const view = await group.view(at);
  const ofGroup = model.collections.flatMap((collection) => {
    const { name, trashed } = collection;
    const seen = group.seenAt(at, name);
    if (trashed === "collection" || (seen.files.size === 0 && seen.names.size === 0)) return [];
    const [row, ...more] = rows.filter((one) => isCopyOf(name, one.collection));
    if (row === undefined || more.length > 0)
      return `must have ${name} once: ${rows.map((one) => one.collection).join()}`;
    seen.names.add(row.collection);
    const placed = view.collections.find(({ local }) => local === row.collection);
    const [states, owner] = [model.statesAt(at, collection), model.ownerAt(at, collection)];
    const isRight =
      [row, placed].every((one) => states.includes(one?.safety?.state ?? "")) &&
      placed?.owner === group.member(owner).nodeId &&
      (placed.verifiedCopies ?? 0) <= completeAt(group, collection).length;
    return isRight
      ? []
      : `must report ${name} of archive ${owner} as ${states.join(" or ")}: ${JSON.stringify({ row, placed })}`;
  });
  const ungrouped = rows.find(({ collection }) => collection === UNGROUPED)?.safety?.state;
  return at !== WITNESS || ungrouped === "single-copy" ? ofGroup : [...ofGroup, `reports ${UNGROUPED} as ${ungrouped}`];
}

async function wrongMembers(group: LossGroup, at: number): Differences {
  const { present, removedAt } = group.model;
  const { state, coordinator, members } = await group.view(at);
  const entryOf = (one: number) => members.find(({ nodeId }) => nodeId === group.member(one).nodeId);
  const isListed = (one: number) => entryOf(one)?.name === archiveName(one) && entryOf(one)?.health === "connected";
  const removed = [...(removedAt[at] ?? [])].filter((one) => removedAt[FOUNDER]?.has(one));
  const isRight =
    state === "Member" &&
    coordinator === group.member(FOUNDER).nodeId &&
    present.every(isListed) &&
    !removed.some(entryOf);
  return isRight ? [] : [`has the wrong members: ${JSON.stringify({ state, coordinator, members })}`];
}

/** A sound group has no problem, and a collection that is not safe is a problem at its owner or, without one, at its holders. */
async function wrongProblems(group: LossGroup, at: number): Differences {
  const { model } = group;
  const { problems } = await sendNodeCommand(group.member(at).dataDir, "status", {});
  // Holders are told which files are in the owner's trash.
  const isExpected = ({ code, subject }: (typeof problems)[number]) =>
    model.collections.some(
      ({ name, trashed }) =>
        trashed !== undefined && trashed !== "collection" && subject.includes(name) && code === "consent-needed",
    );
  if (model.isSound)
    return problems
      .filter((one) => !isExpected(one))
      .map(({ code, subject, message }) => `reports ${code} of ${subject}: ${message}`);
  const isAlarming = (one: Preserved) =>
    model
      .statesAt(at, one)
      .every((state) => (at === one.owner ? ["damaged", "at-risk"] : ["orphaned"]).includes(state));
  return problems.length === 0 && model.collections.some(isAlarming) ? ["reports no problem"] : [];
}

/** Every name under which the archive had the collection still leads to its pages, and to none that is hidden. */
const wrongPages: Claim = async (group, at, collection) => {
  const { name, isPublic, owner } = collection;
  if (!isPublic && at !== owner) return [];
  const { names, files } = group.seenAt(at, name);
  const pages = pagesOf(collection).filter(({ file, isHidden }) => isHidden || files.has(file));
  const found: string[] = [];
  for (const { file, page, isHidden, local } of [...names].flatMap((local) =>
    pages.map((one) => ({ ...one, local })),
  )) {
    const { urls, word } = preservedFile(name, file);
    const path = `/${local}/2030id_/${urls[page]}`;
    const { status, body } = await group.member(at).call(isPublic ? "public" : "staff", path);
    const isRight = isHidden ? status >= 400 && status < 500 : String(body).includes(`${word} on ${urls[page]}`);
    if (!isRight) found.push(`returns ${status} for ${path}`);
  }
  return found;
};

/** Nobody can read a private collection at a holder, so the version in force there shows whether a takedown has arrived. */
const outdatedRules: Claim = async (group, at, collection) => {
  const { name, owner, trashed } = collection;
  const [local, atOwner] = [at, owner].map((one) => [...group.seenAt(one, name).names].at(-1));
  const isFollowing = at !== owner && !group.model.absent.has(group.model.ownerAt(at, collection));
  if (!isFollowing || local === undefined || atOwner === undefined || trashed === "collection") return [];
  const { rulesVersion = Infinity } = await sendNodeCommand(group.member(owner).dataDir, "collection-holders", {
    name: atOwner,
  });
  const { status } = await sendNodeCommand(group.member(at).dataDir, "mirror-show", { name: local });
  const isRight =
    (status.version ?? 0) >= rulesVersion &&
    status.pending.every(({ kind }) => kind === "deletions" && trashed !== undefined);
  return isRight ? [] : [`must apply version ${rulesVersion} of ${name} without consent: ${JSON.stringify(status)}`];
};

const lostReferences: Claim = async (group, at, { name, isPublic, owner, trashed, isDamaged }) => {
  const { dataDir } = group.member(at);
  const local = [...group.seenAt(at, name).names].at(-1);
  if (local === undefined || trashed !== undefined || isDamaged || (!isPublic && at !== owner)) return [];
  const url = preservedFile(name, 0).urls[0] ?? "";
  const link = group.citations.get(name) ?? (await sendNodeCommand(dataDir, "cite", { url })).link;
  group.citations.set(name, link);
  const { body } = await group.member(at).call("staff", `/${local}/`);
  return [
    ...(await sendNodeCommand(dataDir, "cite-verify", { link }).then(
      () => [],
      (error: unknown) => [`cannot verify ${link}: ${String(error)}`],
    )),
    ...(String(body).includes(titleOf(name)) ? [] : [`lacks the title of ${local}`]),
  ];
};

/** What must become true after each stage without any further command. The cheaper checks come first. */
export async function unsettledLosses(group: LossGroup): Differences {
  for (const check of [
    () => missingCopies(group),
    () => atEach(group, wrongMembers),
    () => atEach(group, wrongStates),
    () => forEachCopy(group, outdatedRules),
    () => atEach(group, wrongProblems),
    () => forEachCopy(group, wrongPages),
    () => forEachCopy(group, lostReferences),
  ]) {
    const found = await check();
    if (found.length > 0) return found;
  }
  return [];
}
