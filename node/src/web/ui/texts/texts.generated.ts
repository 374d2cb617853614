/** Generated from `en.arb` by `npm run generate`. */
import type { Html, Part } from "../html.ts";

export interface Texts {
  readonly about: {
    readonly title: string;
    readonly claims: string;
    readonly claimsHint: string;
    readonly address: string;
    readonly captured: string;
    readonly software: string;
    readonly noSoftware: string;
    readonly status: string;
    readonly contentType: string;
    readonly contentEncoding: string;
    readonly location: string;
    readonly size: string;
    readonly knows: string;
    readonly arrivals: {
      readonly crawl: string;
      readonly upload: string;
      readonly source: string;
      readonly peer: string;
      readonly "other-archive": string;
      readonly restore: string;
      readonly unknown: string;
    };
    readonly fromPartner: (name: string) => string;
    readonly heldHere: (date: string) => string;
    readonly attest: string;
    readonly same: (names: string, count: number, date: string) => string;
    readonly different: (names: string, count: number, date: string) => string;
    readonly variant: (names: string, count: number) => string;
    readonly nobody: string;
    readonly gap: (date: string, days: number) => string;
    readonly futureGap: (date: string, days: number) => string;
    readonly states: {
      readonly missing: (names: string, count: number) => string;
      readonly unreadable: (names: string, count: number) => string;
      readonly unable: (names: string, count: number) => string;
      readonly silent: (names: string, count: number) => string;
    };
    readonly unnamed: (count: number) => string;
    readonly meaning: string;
    readonly download: string;
    readonly downloadHint: string;
    readonly open: string;
    readonly cite: string;
    readonly elsewhere: (holder: Part) => Html;
    readonly problems: {
      readonly absent: string;
      readonly unreadable: string;
    };
    readonly summary: {
      readonly title: string;
      readonly issued: (archive: Part, time: Part) => Html;
      readonly signers: string;
      readonly check: string;
    };
  };
  readonly addresses: {
    readonly heading: (prefix: Part) => Html;
    readonly showAll: string;
    readonly showPages: string;
    readonly endsAfter: (captures: string) => string;
    readonly empty: string;
    readonly ownOnly: string;
    readonly searchAll: string;
    readonly table: string;
    readonly captures: (captures: number) => string;
    readonly columns: {
      readonly url: string;
      readonly type: string;
      readonly captures: string;
      readonly first: string;
      readonly last: string;
    };
    readonly paging: string;
    readonly first: string;
    readonly next: string;
  };
  readonly appearance: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly sections: {
      readonly texts: {
        readonly title: string;
        readonly text: string;
      };
      readonly design: {
        readonly title: string;
        readonly text: string;
      };
      readonly links: {
        readonly title: string;
        readonly text: string;
      };
      readonly searchEngines: {
        readonly title: string;
        readonly text: string;
      };
      readonly thumbnails: {
        readonly title: string;
        readonly text: string;
      };
      readonly caching: {
        readonly title: string;
        readonly text: string;
      };
      readonly limits: {
        readonly title: string;
        readonly text: string;
      };
    };
    readonly labels: {
      readonly name: string;
      readonly germanName: string;
      readonly introduction: string;
      readonly germanIntroduction: string;
      readonly languages: string;
      readonly logo: string;
      readonly accentColor: string;
      readonly searchEngines: string;
      readonly renderThumbnails: string;
      readonly cacheLifetime: string;
      readonly rateLimit: string;
    };
    readonly hints: {
      readonly name: string;
      readonly introduction: string;
      readonly german: string;
      readonly languages: Html;
      readonly translated: string;
      readonly logo: string;
      readonly accentColor: string;
      readonly contact: string;
      readonly searchEngines: (link: string) => Html;
      readonly renderThumbnails: string;
      readonly cacheLifetime: string;
      readonly rateLimit: string;
    };
    readonly modes: {
      readonly None: {
        readonly title: string;
        readonly text: string;
      };
      readonly Descriptions: {
        readonly title: string;
        readonly text: string;
      };
      readonly All: {
        readonly title: string;
        readonly text: string;
      };
      readonly Automatic: {
        readonly title: string;
        readonly text: string;
      };
      readonly Always: {
        readonly title: string;
        readonly text: string;
      };
      readonly Never: {
        readonly title: string;
        readonly text: string;
      };
    };
    readonly currentLogo: string;
    readonly removeLogo: string;
    readonly save: string;
    readonly saved: string;
    readonly notSaved: string;
    readonly otherOwner: string;
    readonly problems: {
      readonly name: string;
      readonly germanName: string;
      readonly languages: string;
      readonly logo: string;
      readonly cacheLifetime: string;
      readonly rateLimit: string;
    };
    readonly badLink: string;
    readonly badValue: string;
    readonly chooseLogoAgain: string;
  };
  readonly archiveCopies: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly introduction: string;
    readonly start: string;
    readonly noArchives: string;
    readonly addArchive: string;
    readonly askAdministrator: string;
    readonly fields: {
      readonly url: string;
      readonly archive: string;
      readonly collection: string;
      readonly scope: string;
      readonly versions: string;
      readonly from: string;
      readonly to: string;
      readonly max_captures: string;
      readonly max_size: string;
    };
    readonly hints: {
      readonly url: string;
      readonly period: string;
      readonly captures: string;
    };
    readonly scopes: {
      readonly page: string;
      readonly site: string;
    };
    readonly versions: {
      readonly latest: string;
      readonly all: string;
    };
    readonly submit: string;
    readonly copies: string;
    readonly none: string;
    readonly route: (archive: string, collection: Part) => Html;
    readonly states: {
      readonly waiting: string;
      readonly running: string;
      readonly finished: string;
      readonly limited: string;
      readonly cancelled: string;
      readonly failed: string;
    };
    readonly nothing: string;
    readonly limited: string;
    readonly counts: {
      readonly stored: string;
      readonly received: string;
      readonly held: string;
      readonly excluded: string;
      readonly missing: string;
      readonly failed: string;
      readonly left: string;
    };
    readonly gaps: string;
    readonly view: string;
    readonly cancel: string;
  };
  readonly auditLog: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly title: string;
    readonly download: string;
    readonly empty: string;
    readonly byCommand: string;
    readonly byArchive: string;
    readonly byToken: string;
    readonly actions: {
      readonly upload: string;
      readonly withdraw: string;
      readonly trash: string;
      readonly erase: string;
      readonly "erase-page": string;
      readonly restore: string;
      readonly "reject-withdrawal": string;
      readonly tag: string;
      readonly "make-collection": string;
      readonly "change-collection": string;
      readonly "delete-collection": string;
      readonly "start-crawl": string;
      readonly "stop-crawl": string;
      readonly "pause-crawl": string;
      readonly "resume-crawl": string;
      readonly "continue-crawl": string;
      readonly "retry-crawl": string;
      readonly "retry-crawl-in-browser": string;
      readonly "repeat-crawl": string;
      readonly "schedule-crawl": string;
      readonly "edit-crawl": string;
      readonly "exclude-from-crawl": string;
      readonly "delete-crawl": string;
      readonly "create-campaign": string;
      readonly "change-campaign": string;
      readonly "delete-campaign": string;
      readonly "restore-campaign": string;
      readonly "join-campaign": string;
      readonly "approve-campaign": string;
      readonly "leave-campaign": string;
      readonly "review-capture": string;
      readonly "start-copy": string;
      readonly "cancel-copy": string;
      readonly "save-other-archive": string;
      readonly "remove-other-archive": string;
      readonly "fetch-missing": string;
      readonly "trust-peer": string;
      readonly "block-peer": string;
      readonly "unblock-peer": string;
      readonly "change-peer": string;
      readonly "remove-peer": string;
      readonly "save-group": string;
      readonly "join-group": string;
      readonly "leave-group": string;
      readonly "remove-group": string;
      readonly "approve-member": string;
      readonly "unapprove-member": string;
      readonly "give-up-member": string;
      readonly "remove-member": string;
      readonly "change-coordinator": string;
      readonly "save-policy": string;
      readonly "remove-policy": string;
      readonly "add-mirror": string;
      readonly "change-mirror": string;
      readonly "remove-mirror": string;
      readonly "delete-mirror": string;
      readonly "erase-withdrawn": string;
      readonly "consent-mirror": string;
      readonly "adopt-collection": string;
      readonly "hand-over-collection": string;
      readonly "verify-copies": string;
      readonly "free-copy": string;
      readonly "copies-removed": string;
      readonly "start-backup": string;
      readonly "start-drill": string;
      readonly "file-missing": string;
      readonly "file-damaged": string;
      readonly "file-repaired": string;
      readonly "cancel-backup": string;
      readonly "cancel-restore": string;
      readonly "initialize-folder": string;
      readonly "import-unknown-files": string;
      readonly "repair-journal": string;
      readonly "allow-reads": string;
      readonly "confirm-primary": string;
      readonly "accept-journal": string;
      readonly "dismiss-warning": string;
      readonly "dismiss-unknown-files": string;
      readonly "restore-backup": string;
      readonly "save-session": string;
      readonly "remove-session": string;
      readonly "save-source": string;
      readonly "start-trial": string;
      readonly "keep-trial": string;
      readonly "discard-trial": string;
      readonly "crawl-site": string;
      readonly "stop-site": string;
      readonly "ask-to-hide-site": string;
      readonly "keep-site-visible": string;
      readonly "accept-site": string;
      readonly "crawl-to-sites": string;
      readonly "remove-site": string;
      readonly "describe-site": string;
      readonly "reset-site": string;
      readonly "remove-source": string;
      readonly "save-notification": string;
      readonly "save-watch": string;
      readonly "remove-watch": string;
      readonly "remove-notification": string;
      readonly "add-role": string;
      readonly "remove-role": string;
      readonly "create-invitation": string;
      readonly "revoke-invitation": string;
      readonly "use-invitation": string;
      readonly "accept-invitation": string;
      readonly "save-translation": string;
      readonly "remove-translation": string;
      readonly "change-appearance": string;
      readonly "enable-relay": string;
      readonly "disable-relay": string;
      readonly "create-token": string;
      readonly "revoke-token": string;
      readonly "import-identity": string;
      readonly "export-identity": string;
      readonly "end-logins": string;
      readonly command: string;
    };
  };
  readonly calendar: {
    readonly title: (url: string) => string;
    readonly heading: (url: Part) => Html;
    readonly captures: (captures: number) => string;
    readonly moreThan: (captures: string) => string;
    readonly onDay: (captures: string, place: Part, day: Part) => Html;
    readonly between: (captures: string, place: Part, first: Part, last: Part) => Html;
    readonly cite: string;
    readonly latest: string;
    readonly siblings: string;
    readonly editTags: string;
    readonly withdraw: string;
    readonly years: string;
    readonly truncated: (shown: number, total: number) => string;
    readonly columns: {
      readonly captured: string;
      readonly status: string;
      readonly type: string;
      readonly content: string;
      readonly archive: string;
    };
    readonly shortened: (archive: Part) => Html;
    readonly thisArchive: string;
    readonly unchanged: string;
    readonly changed: string;
    readonly sameText: string;
    readonly changedShare: (share: string) => string;
    readonly words: (added: number, removed: number) => string;
    readonly statusChanged: (before: number, after: number) => string;
    readonly inPart: string;
    readonly unknown: string;
    readonly notMeasured: string;
    readonly measuring: string;
    readonly revisit: string;
    readonly compare: string;
    readonly calendar: string;
    readonly all: string;
    readonly redirect: string;
    readonly error: string;
  };
  readonly campaigns: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly title: string;
    readonly campaign: string;
    readonly anyone: string;
    readonly noLimit: string;
    readonly sites: (amount: number) => string;
    readonly self: string;
    readonly ofSelf: string;
    readonly of: (owner: string) => string;
    readonly states: {
      readonly scheduled: string;
      readonly running: string;
      readonly paused: string;
      readonly blocked: string;
      readonly stopped: string;
      readonly complete: string;
    };
    readonly nothingCaptured: string;
    readonly endedWith: (lacks: string) => string;
    readonly lacks: {
      readonly page: (amount: number) => string;
      readonly cutOff: (amount: number) => string;
      readonly incomplete: (pages: number) => string;
    };
    readonly limits: {
      readonly blocked: string;
      readonly waits: string;
      readonly cutOff: string;
      readonly ofRun: (limits: Part) => Html;
      readonly own: string;
      readonly ofHosts: (urls: number, amount: number) => string;
      readonly raise: (limits: Part) => Html;
      readonly raised: string;
      readonly change: string;
    };
    readonly noPage: string;
    readonly unknown: string;
    readonly ended: {
      readonly deleted: string;
      readonly uninvited: string;
      readonly "owner-untrusted": string;
      readonly unsupported: string;
    };
    readonly siteStates: {
      readonly waiting: string;
      readonly blocked: string;
      readonly crawling: string;
      readonly stored: string;
      readonly done: string;
      readonly refused: string;
    };
    readonly reasons: {
      readonly participants: string;
      readonly approval: string;
      readonly browser: string;
      readonly assignee: string;
      readonly unreachable: string;
      readonly forbidden: string;
    };
    readonly participantStates: {
      readonly invited: string;
      readonly ready: string;
      readonly working: string;
      readonly coordinating: string;
      readonly suspended: string;
      readonly limit: string;
      readonly hindered: string;
      readonly silent: string;
      readonly left: string;
    };
    readonly terms: {
      readonly collection: string;
      readonly scope: string;
      readonly depth: string;
      readonly linked_pages: string;
      readonly exclude: string;
      readonly steps: string;
      readonly interact: string;
      readonly schedule: string;
      readonly time_zone: string;
      readonly limits: string;
      readonly host_limits: string;
      readonly delay_ms: string;
      readonly per_host: string;
    };
    readonly seedsOn: (urls: number, all: number) => string;
    readonly needBrowser: string;
    readonly downloadSeeds: string;
    readonly list: {
      readonly intro: string;
      readonly empty: string;
      readonly done: (done: number, all: number) => string;
      readonly refused: (amount: number) => string;
      readonly invitations: string;
      readonly noInvitations: string;
      readonly asking: string;
      readonly unanswered: (names: string) => string;
      readonly invitedBy: (owner: string) => string;
      readonly review: string;
    };
    readonly omissions: {
      readonly title: string;
      readonly link: string;
      readonly listedBy: (name: string) => string;
      readonly allSites: string;
      readonly ofThisArchive: string;
      readonly queued: string;
      readonly unfinished: (count: string) => string;
      readonly unlisted: (count: string) => string;
      readonly elsewhere: (names: string) => string;
    };
    readonly page: {
      readonly all: string;
      readonly csv: string;
      readonly settings: string;
      readonly ownTerms: string;
      readonly progress: string;
      readonly pages: string;
      readonly size: string;
      readonly failed: (urls: number) => string;
      readonly remaining: string;
      readonly about: (time: string) => string;
      readonly notKnown: string;
      readonly start: string;
      readonly retry: string;
      readonly useBrowser: string;
      readonly participants: string;
      readonly archive: string;
      readonly owner: string;
      readonly state: string;
      readonly capacity: string;
      readonly crawled: string;
      readonly withBrowser: string;
      readonly unapproved: string;
      readonly keepsSites: string;
      readonly heard: (time: Part) => Html;
      readonly sites: string;
      readonly site: string;
      readonly crawler: string;
      readonly expected: string;
      readonly assigned: (name: string) => string;
      readonly assign: string;
      readonly ofGroup: (group: string) => string;
      readonly leftOut: {
        readonly "not-approved": (names: string) => string;
        readonly "too-many": (names: string) => string;
      };
      readonly copies: string;
      readonly find: string;
      readonly any: string;
      readonly onlyProblems: string;
      readonly filter: string;
      readonly noSites: string;
      readonly first: string;
      readonly legend: string;
      readonly ofRun: (time: Part) => Html;
      readonly currentRun: string;
      readonly terms: string;
    };
    readonly approval: {
      readonly title: string;
      readonly sites: (amount: number) => string;
      readonly terms: string;
      readonly happened: (name: string) => string;
      readonly follows: string;
      readonly newRun: string;
      readonly before: string;
      readonly download: string;
      readonly approve: string;
      readonly administrators: string;
    };
    readonly form: {
      readonly title: string;
      readonly nameHint: string;
      readonly seedsHint: (most: number) => string;
      readonly file: string;
      readonly fileHint: (mebibytes: number) => string;
      readonly invite: string;
      readonly group: string;
      readonly groupHint: string;
      readonly inviteHint: string;
      readonly noPeers: Html;
      readonly onlyAdministrators: string;
      readonly more: string;
      readonly hostPages: string;
      readonly hostGigabytes: string;
      readonly limitsHint: string;
      readonly delay: string;
      readonly capacity: string;
      readonly capacityHint: string;
      readonly submit: string;
      readonly submitHint: string;
    };
    readonly settings: {
      readonly back: string;
      readonly seeds: string;
      readonly changeHint: string;
      readonly add: string;
      readonly remove: string;
      readonly result: (added: number, removed: number) => string;
      readonly skipped: (entries: number) => string;
      readonly invited: string;
      readonly nobody: string;
      readonly invite: string;
      readonly uninvite: string;
      readonly single: string;
      readonly sitesHint: string;
      readonly crawledBy: string;
      readonly useBrowser: string;
      readonly noBrowser: string;
      readonly options: string;
      readonly optionsHint: string;
      readonly delete: string;
      readonly deleteConfirm: string;
      readonly leave: string;
      readonly leaveConfirm: string;
      readonly inFile: string;
      readonly inKubernetes: string;
      readonly restricted: string;
    };
    readonly invitation: {
      readonly estimate: string;
      readonly amount: (pages: number, bytes: number) => string;
      readonly measured: (amount: number) => string;
      readonly assumed: string;
      readonly examples: string;
      readonly limitsHint: string;
      readonly takesBrowser: string;
      readonly acceptChanges: string;
      readonly keepAll: string;
      readonly suspend: string;
      readonly networks: string;
      readonly networksHint: string;
      readonly minDelay: string;
      readonly localName: string;
      readonly localCollection: string;
      readonly localHint: string;
      readonly accept: string;
      readonly acceptHint: string;
    };
  };
  readonly charts: {
    readonly title: (collection: string) => string;
    readonly counted: string;
    readonly years: {
      readonly title: string;
      readonly label: string;
    };
    readonly types: {
      readonly title: string;
      readonly label: string;
    };
    readonly hosts: {
      readonly title: string;
      readonly label: string;
    };
    readonly growth: {
      readonly title: string;
      readonly label: string;
    };
    readonly addresses: string;
    readonly size: string;
    readonly bar: string;
    readonly largest: (values: number) => string;
    readonly newestFiles: (files: string) => string;
    readonly incomplete: string;
    readonly empty: string;
  };
  readonly checks: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly title: string;
    readonly captured: (date: Part, collection: Part) => Html;
    readonly aTrial: string;
    readonly open: string;
    readonly comparison: string;
    readonly comparing: string;
    readonly notComparedYet: string;
    readonly compare: string;
    readonly compareAgain: string;
    readonly recorded: string;
    readonly replayed: string;
    readonly comparisonFailed: (reason: Part) => Html;
    readonly textDiffers: (text: number) => string;
    readonly bothDiffer: (picture: number, text: number) => string;
    readonly steps: {
      readonly allWork: (steps: number) => string;
      readonly lacks: (step: number) => string;
      readonly fails: (step: number) => string;
      readonly unmatched: (step: number) => string;
    };
    readonly review: string;
    readonly verdicts: {
      readonly good: string;
      readonly bad: string;
    };
    readonly unreviewed: string;
    readonly noReview: string;
    readonly reviewedBy: (date: Part, author: string) => Html;
    readonly verdict: string;
    readonly note: string;
    readonly saveReview: string;
    readonly missing: string;
    readonly fetching: string;
    readonly noResources: string;
    readonly complete: (resources: number) => string;
    readonly incomplete: (missing: number, resources: number) => string;
    readonly truncated: string;
    readonly opening: string;
    readonly notOpened: string;
    readonly opened: (mode: string) => string;
    readonly openInBrowser: string;
    readonly modes: {
      readonly SiteHosts: string;
      readonly ReplayHost: string;
      readonly Rewriting: string;
    };
    readonly requested: string;
    readonly sent: (method: string) => string;
    readonly referencedBy: (url: string) => string;
    readonly recordedAs: (status: number) => string;
    readonly substituted: string;
    readonly insteadOfError: (status: number, date: Part, clock: string) => Html;
    readonly insteadOfLost: (date: Part, clock: string) => Html;
    readonly insteadOfUrl: (url: string, date: Part) => Html;
    readonly fetchFailed: (reason: Part) => Html;
    readonly notTried: string;
    readonly waiting: string;
    readonly notFound: (reason: Part) => Html;
    readonly fromLiveSite: (date: Part) => Html;
    readonly fromPeer: (peer: string, date: Part) => Html;
    readonly logIn: (link: string) => Html;
    readonly fetchHint: string;
    readonly fetch: string;
    readonly listTitle: string;
    readonly listIntro: string;
    readonly ofOneCrawl: Html;
    readonly filters: {
      readonly all: string;
      readonly unreviewed: string;
      readonly bad: string;
    };
    readonly table: string;
    readonly page: string;
    readonly difference: string;
    readonly modeColumn: string;
    readonly capturedColumn: string;
    readonly capturedIn: (date: Part, collection: string) => Html;
    readonly notCompared: string;
    readonly more: (pages: number) => string;
    readonly empty: string;
  };
  readonly citations: {
    readonly citeTitle: string;
    readonly citedTitle: string;
    readonly requested: string;
    readonly matches: string;
    readonly about: (about: string) => Html;
    readonly address: string;
    readonly captured: string;
    readonly digest: string;
    readonly size: string;
    readonly truncated: (size: string) => string;
    readonly status: string;
    readonly collection: string;
    readonly owner: string;
    readonly heldBy: string;
    readonly here: string;
    readonly open: string;
    readonly openOther: string;
    readonly notShown: string;
    readonly passedOver: string;
    readonly restricted: string;
    readonly maybeRestricted: string;
    readonly link: string;
    readonly linkHint: (form: string) => Html;
    readonly download: (format: string) => string;
    readonly problems: {
      readonly absent: {
        readonly title: string;
        readonly text: string;
      };
      readonly different: {
        readonly title: string;
        readonly text: string;
      };
      readonly unreadable: {
        readonly title: string;
        readonly text: string;
      };
      readonly unconfirmed: {
        readonly title: string;
        readonly text: string;
      };
      readonly redirect: {
        readonly title: string;
        readonly text: string;
      };
      readonly notCitable: {
        readonly title: string;
        readonly text: string;
      };
    };
    readonly instead: string;
    readonly others: {
      readonly otherContent: string;
      readonly sameContent: string;
      readonly otherTimeAndContent: string;
      readonly otherTime: string;
      readonly unconfirmed: string;
      readonly redirect: string;
    };
    readonly searched: (peers: number) => string;
    readonly elsewhere: string;
    readonly allCaptures: string;
    readonly pasteTitle: string;
    readonly pasteText: string;
    readonly pasteLabel: string;
    readonly pasteButton: string;
    readonly pasteHint: string;
    readonly invalid: string;
    readonly medium: string;
    readonly monthAndDay: (month: string, day: number) => string;
    readonly quoted: (title: string, isSentence: boolean) => Html;
    readonly dayAndYear: (day: string, year: string) => string;
    readonly and: string;
    readonly declared: (authors?: Part, date?: string) => Html;
    readonly archivedAt: (date: string, clock: string) => string;
    readonly note: (url: string, time: string, digest: string) => string;
    readonly quotationMarks: string;
  };
  readonly collections: {
    readonly lookUpHeading: string;
    readonly lookUpLabel: string;
    readonly lookUp: string;
    readonly views: string;
    readonly filesAndExports: string;
    readonly describeSites: string;
    readonly noDownloads: string;
    readonly someDownloads: string;
    readonly copies: string;
    readonly statistics: string;
    readonly upload: string;
    readonly withdrawPages: string;
    readonly tags: string;
    readonly settings: string;
    readonly licence: (licence: Part) => Html;
    readonly contact: (contact: Part) => Html;
    readonly noFiles: string;
    readonly noMoreFiles: string;
    readonly files: string;
    readonly downloadAll: string;
    readonly columns: {
      readonly file: string;
      readonly received: string;
      readonly captures: string;
      readonly size: string;
      readonly state: string;
      readonly actions: string;
    };
    readonly origins: {
      readonly upload: string;
      readonly uploadBy: (author: string) => string;
      readonly crawl: (id: string) => string;
      readonly fetched: string;
      readonly source: (name: string) => string;
      readonly inPlace: (name: string) => string;
      readonly peer: {
        readonly policy: (peer: string) => string;
        readonly mirror: (peer: string) => string;
        readonly campaign: (peer: string) => string;
        readonly repair: (peer: string) => string;
      };
      readonly unknown: string;
    };
    readonly mirrorOf: (owner: string) => string;
    readonly darkCopyHeading: string;
    readonly darkCopy: string;
    readonly mirror: string;
    readonly paging: string;
    readonly newest: string;
    readonly older: string;
    readonly states: {
      readonly captured: string;
      readonly searchable: string;
      readonly failed: string;
    };
    readonly damagedParts: (parts: number) => string;
    readonly withdraw: string;
  };
  readonly collectionSettings: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly list: {
      readonly empty: string;
      readonly featured: string;
      readonly edit: string;
      readonly copies: string;
    };
    readonly newCollection: string;
    readonly title: string;
    readonly heading: (collection: Part) => Html;
    readonly saved: string;
    readonly closed: Html;
    readonly closedByEmbargo: string;
    readonly description: {
      readonly heading: string;
      readonly title: string;
      readonly text: string;
      readonly language: string;
      readonly languageHint: string;
      readonly contact: string;
      readonly contactHint: string;
      readonly licence: string;
      readonly licenceHint: string;
      readonly featured: string;
      readonly silent: string;
      readonly save: string;
      readonly declaredHint: string;
      readonly overridden: string;
      readonly restore: string;
    };
    readonly inherited: {
      readonly heading: string;
      readonly text: string;
      readonly happened: (title: string) => string;
      readonly follows: (summary: Part) => Html;
      readonly lift: string;
    };
    readonly publicName: {
      readonly heading: string;
      readonly label: string;
      readonly hint: string;
      readonly save: string;
      readonly isPage: (name: string) => string;
      readonly former: (names: string) => string;
    };
    readonly image: {
      readonly heading: string;
      readonly current: string;
      readonly file: string;
      readonly hint: (size: string, pixels: number) => string;
      readonly saved: string;
      readonly upload: string;
      readonly remove: string;
    };
    readonly access: {
      readonly heading: string;
      readonly name: string;
      readonly nameHint: string;
      readonly readers: string;
      readonly embargo: string;
      readonly fullText: string;
      readonly fullTextStates: {
        readonly on: string;
        readonly off: string;
      };
      readonly fullTextHint: string;
      readonly quota: string;
      readonly quotaHint: string;
      readonly further: string;
      readonly networks: string;
      readonly networksHint: string;
      readonly exclude: string;
      readonly excludeHint: string;
      readonly rules: string;
      readonly rulesHint: Html;
      readonly sentToMirrors: string;
      readonly preview: string;
      readonly create: string;
      readonly save: string;
      readonly summary: (readers: string) => string;
      readonly administratorsOnly: string;
      readonly inKubernetes: (command: string) => Html;
      readonly inFile: Html;
    };
    readonly custody: {
      readonly heading: string;
      readonly group: string;
      readonly noGroup: string;
      readonly groupHint: string;
      readonly copies: string;
      readonly groupCopiesHint: string;
      readonly advanced: string;
      readonly custodians: string;
      readonly custodiansHint: string;
      readonly warning: string;
      readonly noPeers: string;
      readonly untrusted: (name: string) => string;
      readonly holders: string;
      readonly holdersHint: string;
      readonly limited: string;
      readonly everyPeer: string;
      readonly nobody: string;
      readonly minCopies: string;
      readonly targetCopies: string;
      readonly maxCopies: string;
      readonly copiesHint: string;
      readonly save: string;
    };
    readonly check: {
      readonly heading: string;
      readonly url: string;
      readonly date: string;
      readonly dateHint: string;
      readonly submit: string;
      readonly rule: string;
      readonly outcomes: {
        readonly shown: (time: string) => string;
        readonly excluded: (time: string) => string;
        readonly embargo: (time: string) => string;
        readonly withdrawn: (time: string) => string;
      };
      readonly invalid: {
        readonly url: string;
        readonly date: string;
      };
    };
    readonly deletion: {
      readonly title: string;
      readonly link: string;
      readonly heading: (collection: Part) => Html;
      readonly confirm: (name: string) => string;
      readonly mistyped: string;
      readonly submit: string;
      readonly back: string;
      readonly obstacles: {
        readonly declared: string;
        readonly last: string;
      };
      readonly done: (name: string) => string;
      readonly home: string;
    };
    readonly readers: {
      readonly Public: string;
      readonly Federation: string;
      readonly Private: string;
    };
    readonly errors: {
      readonly "name-invalid": () => string;
      readonly "name-reserved": (name: string) => string;
      readonly "name-taken": (name: string) => string;
      readonly "name-deleted": (name: string) => string;
      readonly "public-name-used": (name: string) => string;
      readonly "public-name-limit": () => string;
      readonly "name-has-files": (name: string) => string;
      readonly "rule-action": (line: string) => string;
      readonly "rule-address": (line: string) => string;
      readonly "rule-option": (line: string) => string;
      readonly "rule-date": (line: string) => string;
      readonly "rule-duration": (line: string) => string;
      readonly "rule-periods": (line: string) => string;
      readonly "too-many-rules": (limit: string) => string;
      readonly "custody-unknown-group": () => string;
      readonly "custody-untrusted": () => string;
      readonly "custody-too-many": (max: string) => string;
      readonly "custody-not-a-number": () => string;
      readonly "custody-decreasing": () => string;
      readonly declared: () => string;
      readonly "exclusion-invalid": (line: string) => string;
      readonly "mistyped-encoding": (line: string) => string;
      readonly "mistyped-shortened": (line: string) => string;
      readonly "mistyped-pattern": (line: string) => string;
      readonly "mistyped-several": (line: string) => string;
      readonly "mistyped-host": (line: string) => string;
      readonly "network-invalid": (line: string) => string;
      readonly "too-many-networks": (limit: string) => string;
      readonly "too-many-exclusions": (limit: string) => string;
      readonly "image-type": () => string;
      readonly "image-size": () => string;
    };
  };
  readonly compare: {
    readonly title: string;
    readonly allCaptures: string;
    readonly otherArchives: string;
    readonly incomplete: string;
    readonly onlyOne: string;
    readonly before: string;
    readonly after: string;
    readonly thisArchive: string;
    readonly compare: string;
    readonly open: string;
    readonly cite: string;
    readonly display: string;
    readonly displays: {
      readonly changes: string;
      readonly text: string;
      readonly pages: string;
    };
    readonly text: string;
    readonly pageTitle: string;
    readonly sameText: string;
    readonly notCompared: string;
    readonly sameBeginning: string;
    readonly statusChanged: (before: number, after: number) => string;
    readonly redirects: (time: Part, target?: Part) => Html;
    readonly empty: string;
    readonly cut: string;
    readonly notShown: {
      readonly unavailable: string;
      readonly document: string;
    };
    readonly gaps: {
      readonly "no-text": (time: Part) => Html;
      readonly unreadable: (time: Part) => Html;
      readonly truncated: (time: Part) => Html;
      readonly unavailable: (time: Part) => Html;
    };
    readonly changedShare: (share: string) => string;
    readonly addedWords: (words: number) => string;
    readonly removedWords: (words: number) => string;
    readonly changedLinks: (links: number) => string;
    readonly firstChange: (total: number) => string;
    readonly changeOf: (at: number, total: number) => string;
    readonly previousChange: string;
    readonly nextChange: string;
    readonly unchangedBlocks: (blocks: number) => string;
    readonly pending: string;
    readonly continue: string;
    readonly phrase: {
      readonly title: string;
      readonly label: string;
      readonly placeholder: string;
      readonly submit: string;
      readonly hint: string;
      readonly disappeared: (before: Part, after: Part) => Html;
      readonly appeared: (before: Part, after: Part) => Html;
      readonly always: string;
      readonly never: string;
      readonly someUnknown: string;
      readonly showChange: string;
      readonly citeLast: string;
      readonly citeFirst: string;
      readonly periods: string;
      readonly latestOnly: (periods: number) => string;
      readonly captures: (captures: number) => string;
      readonly states: {
        readonly present: string;
        readonly absent: string;
        readonly unknown: string;
        readonly pending: string;
      };
      readonly finished: string;
    };
    readonly steps: {
      readonly titles: {
        readonly previous: string;
        readonly next: string;
        readonly change: string;
        readonly unknown: string;
      };
      readonly none: {
        readonly previous: (time: Part) => Html;
        readonly next: (time: Part) => Html;
        readonly change: (time: Part) => Html;
      };
      readonly unknown: (time: Part) => Html;
      readonly pending: (time: Part) => Html;
      readonly back: string;
    };
  };
  readonly copies: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly title: (collection: string) => string;
    readonly allCollections: string;
    readonly descriptions: {
      readonly omitted: (count: number) => string;
      readonly notHere: (count: number) => string;
    };
    readonly mirrorAt: (owner: string) => string;
    readonly mirrorOf: (collection: string, owner: string) => string;
    readonly reportAsHtml: string;
    readonly reportAsCsv: string;
    readonly files: (count: number) => string;
    readonly safety: {
      readonly states: {
        readonly damaged: string;
        readonly orphaned: string;
        readonly "at-risk": string;
        readonly unknown: string;
        readonly copying: string;
        readonly "single-copy": string;
        readonly safe: string;
        readonly deleted: string;
      };
      readonly advice: {
        readonly damaged: () => string;
        readonly orphaned: (owner: string) => string;
        readonly "adoption-pending": (owner: string) => string;
        readonly copying: () => string;
        readonly "single-copy": () => string;
        readonly "takedown-unconfirmed": (holder: string) => string;
        readonly unreachable: (archive: string) => string;
        readonly "holder-lost": (holder: string) => string;
        readonly "audits-failed": (holder: string) => string;
        readonly "no-approval": (member: string) => string;
        readonly "no-space": (holder?: string) => string;
        readonly "too-few-holders": () => string;
        readonly "no-verified-copy": () => string;
        readonly stalled: () => string;
        readonly deleted: () => string;
        readonly backup: () => string;
      };
    };
    readonly findings: {
      readonly damaged: (count: number) => string;
      readonly belowTarget: (fewest: number, target: number) => string;
      readonly byOwner: string;
      readonly unconfirmed: string;
      readonly unknown: string;
      readonly empty: string;
      readonly enough: (fewest: number) => string;
      readonly tooFew: (atRisk: number, all: number, min: number) => string;
      readonly unattainable: (min: number, holders: number) => string;
    };
    readonly advice: {
      readonly NoMinimum: (settings: string) => Html;
      readonly lowered: (mirror: string) => string;
      readonly ofMirror: string;
    };
    readonly status: {
      readonly heading: string;
      readonly empty: string;
    };
    readonly figures: {
      readonly files: string;
      readonly fewest: string;
      readonly wanted: (min?: number, target?: number) => string;
      readonly atRisk: string;
      readonly holders: string;
      readonly includingThis: string;
    };
    readonly chart: {
      readonly heading: string;
      readonly columns: readonly [string, string, string];
      readonly copies: (count: number) => string;
      readonly tooFew: string;
      readonly onlyClaimed: (count: number) => string;
    };
    readonly indexes: {
      readonly heading: string;
      readonly columns: readonly [string, string];
      readonly hint: string;
      readonly complete: string;
      readonly incomplete: string;
      readonly missing: (count: number) => string;
    };
    readonly holders: {
      readonly heading: string;
      readonly stopped: (holder: string) => string;
      readonly shortages: {
        readonly "collection-quota": string;
        readonly "disk-reserve": string;
      };
      readonly closed: (holder: string) => string;
      readonly tooOld: string;
      readonly askForUpgrade: string;
      readonly uncopied: (files: number) => string;
      readonly onlyCustodians: string;
      readonly nameCustodian: string;
      readonly askForRoom: string;
      readonly columns: readonly [string, string, string, string];
      readonly hint: (days: number) => string;
      readonly self: string;
      readonly owner: string;
      readonly states: {
        readonly current: string;
        readonly reading: string;
        readonly "too-old": string;
        readonly unproven: string;
        readonly unreachable: string;
        readonly refused: string;
        readonly unadmitted: string;
        readonly untrusted: string;
      };
      readonly none: string;
      readonly damaged: (count: number) => string;
      readonly failedAudits: (count: number) => string;
      readonly lastContact: (date: Part) => Html;
      readonly last: (time: Part) => Html;
      readonly allSince: (date: Part) => Html;
    };
    readonly verify: {
      readonly button: string;
      readonly heading: string;
      readonly columns: readonly [string, string, string];
      readonly states: {
        readonly waiting: string;
        readonly running: string;
        readonly done: string;
        readonly failed: string;
      };
      readonly stale: string;
      readonly progress: (checked: number, all: number) => string;
      readonly found: (count: number) => string;
      readonly skipped: (count: number) => string;
    };
    readonly transfers: {
      readonly heading: string;
      readonly policy: (name: string) => string;
      readonly mirror: (name: string) => string;
    };
    readonly atRisk: {
      readonly heading: string;
      readonly columns: readonly [string, string, string, string];
      readonly absent: string;
      readonly fetch: string;
      readonly fetchHint: string;
      readonly reason: string;
      readonly withdraw: string;
      readonly withdrawHint: string;
      readonly nobody: string;
      readonly claimedBy: (names: Part) => Html;
      readonly damagedAt: (names: Part) => Html;
      readonly paging: string;
      readonly first: string;
      readonly next: string;
    };
    readonly overview: {
      readonly heading: string;
      readonly hint: string;
      readonly columns: readonly [string, string];
      readonly self: string;
      readonly mirror: string;
      readonly tooFew: (count: number, all: number) => string;
      readonly enough: (count: number, all: number) => string;
      readonly undecided: (count: number) => string;
      readonly fewest: (count: number, min?: number) => string;
      readonly atRisk: (count: number) => string;
      readonly paging: string;
      readonly previous: string;
      readonly next: string;
    };
    readonly report: {
      readonly title: (collection: string) => string;
      readonly date: string;
      readonly archive: string;
      readonly nodeId: string;
      readonly origin: string;
      readonly software: string;
      readonly moreFiles: string;
      readonly incidents: {
        readonly heading: string;
        readonly columns: readonly [string, string, string];
        readonly events: {
          readonly missing: string;
          readonly damaged: string;
          readonly repaired: string;
        };
        readonly others: (count: string) => string;
        readonly none: string;
        readonly more: string;
      };
      readonly methodHeading: string;
      readonly method: readonly [string, (days: number) => string, string, string];
      readonly limitsHeading: string;
      readonly limits: readonly [string, string, string, string, string, string, string];
      readonly signatureHeading: string;
      readonly signature: string;
    };
  };
  readonly coverage: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly title: string;
    readonly form: {
      readonly introduction: string;
      readonly sites: string;
      readonly sitesHint: string;
      readonly file: string;
      readonly fileHint: (most: number) => string;
      readonly scope: string;
      readonly scopes: {
        readonly trusted: string;
        readonly all: string;
        readonly local: string;
      };
      readonly scopeHint: string;
      readonly others: string;
      readonly othersHint: string;
      readonly submit: string;
      readonly refusals: {
        readonly both: string;
        readonly empty: string;
        readonly tooLong: (most: number, mebibytes: number) => string;
        readonly damaged: (mebibytes: number) => string;
        readonly encoding: string;
        readonly busy: string;
      };
    };
    readonly status: {
      readonly running: (count: number) => string;
      readonly finished: (count: number, time: Part) => Html;
      readonly outdated: (count: number) => string;
    };
    readonly states: {
      readonly held: string;
      readonly old: string;
      readonly missing: string;
      readonly unknown: string;
    };
    readonly unknownNotice: string;
    readonly skipped: {
      readonly count: (count: number) => string;
      readonly line: (line: number) => string;
    };
    readonly actions: {
      readonly crawlGaps: (count: number) => string;
      readonly crawlAll: (count: number) => string;
      readonly stop: string;
      readonly repeat: string;
      readonly another: string;
    };
    readonly filter: {
      readonly show: string;
      readonly groups: {
        readonly all: string;
        readonly gaps: string;
        readonly "not-held": string;
      };
      readonly text: string;
      readonly since: string;
      readonly badDate: string;
      readonly submit: string;
    };
    readonly sites: {
      readonly heading: string;
      readonly columns: readonly [string, string, string];
      readonly none: string;
      readonly range: (first: number, last: number, all: number) => string;
      readonly holding: (pages: number, date: Part, isAtLeast: boolean) => Html;
      readonly incomplete: (count: number) => string;
      readonly csv: string;
      readonly seeds: string;
      readonly previous: string;
      readonly next: string;
    };
    readonly archives: {
      readonly heading: string;
      readonly columns: readonly [string, string, string, string];
      readonly trust: {
        readonly self: string;
        readonly untrusted: string;
      };
      readonly states: {
        readonly asking: string;
        readonly answered: string;
        readonly "start-pages": string;
        readonly failed: string;
        readonly "not-asked": string;
      };
      readonly startPages: (most: number) => string;
      readonly timeMaps: string;
      readonly answered: (done: number, all: number) => string;
      readonly others: (count: number) => string;
    };
  };
  readonly crawls: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly scopes: {
      readonly Page: string;
      readonly Prefix: string;
      readonly Host: string;
      readonly Domain: string;
    };
    readonly states: {
      readonly waiting: string;
      readonly elsewhere: string;
      readonly running: string;
      readonly paused: string;
      readonly finished: string;
      readonly "page-limit": string;
      readonly "byte-limit": string;
      readonly "time-limit": string;
      readonly unreachable: string;
      readonly stopped: string;
    };
    readonly queueLimit: string;
    readonly noUsablePage: string;
    readonly problems: {
      readonly login: string;
      readonly "session-expired": string;
      readonly consent: string;
      readonly "bot-check": string;
      readonly forbidden: string;
      readonly "rate-limited": string;
      readonly "not-found": string;
      readonly error: string;
      readonly empty: string;
      readonly "needs-scripts": string;
      readonly "redirect-loop": string;
      readonly unreachable: string;
      readonly "not-shown": string;
      readonly robots: string;
      readonly pattern: string;
      readonly "host-limit": string;
      readonly "no-url": string;
      readonly "not-stored": string;
    };
    readonly traps: {
      readonly "session-ids": string;
      readonly "endless-series": string;
      readonly "repeating-path": string;
    };
    readonly omissions: {
      readonly depth: string;
      readonly "list-entries": string;
      readonly "list-unread": string;
      readonly "page-links": string;
      readonly stream: string;
      readonly "page-unread": string;
      readonly "long-url": string;
      readonly nesting: string;
      readonly "queue-full": string;
      readonly "too-large": string;
      readonly downloads: string;
      readonly truncated: string;
      readonly "rate-limited": string;
      readonly loading: string;
      readonly scrolling: string;
      readonly controls: string;
      readonly "similar-controls": string;
      readonly combinations: string;
      readonly "failed-request": string;
      readonly robots: string;
      readonly "held-request": string;
      readonly "held-control": string;
      readonly form: string;
      readonly "held-view": string;
      readonly "consent-banner": string;
      readonly connection: string;
      readonly step: string;
      readonly "step-prefix": string;
      readonly "endless-response": string;
      readonly search: string;
    };
    readonly junk: (pages: number) => string;
    readonly notFollowed: (links: number) => string;
    readonly seeds: (urls: number) => string;
    readonly sitesLeft: (sites: number) => string;
    readonly obstacles: {
      readonly collection: (name: string) => string;
      readonly quota: (name: string) => string;
      readonly session: (name: string) => string;
      readonly seeds: (file: string) => string;
      readonly pattern: (problem: string) => string;
      readonly proxy: (url: string) => string;
      readonly login: (name: string) => string;
      readonly encoding: (problem: string) => string;
      readonly credentials: (none: string) => string;
      readonly browser: (none: string) => string;
    };
    readonly suspended: string;
    readonly pausing: string;
    readonly scheduled: string;
    readonly schedulePaused: string;
    readonly pages: (pages: number) => string;
    readonly failed: (urls: number) => string;
    readonly errorResponses: (urls: number) => string;
    readonly seedsWithoutPage: (seeds: number) => string;
    readonly incomplete: (urls: number) => string;
    readonly excluded: (urls: number) => string;
    readonly moreSeeds: (seeds: number) => string;
    readonly nextRun: (time: Part) => Html;
    readonly none: string;
    readonly form: {
      readonly url: string;
      readonly seeds: string;
      readonly seedsHint: (most: number) => string;
      readonly title: string;
      readonly titleHint: string;
      readonly limitOptions: string;
      readonly browserOptions: string;
      readonly ignoreRobots: string;
      readonly ignoreRobotsHint: string;
      readonly scope: string;
      readonly collection: string;
      readonly session: string;
      readonly sessionHint: string;
      readonly browser: string;
      readonly linkedPages: string;
      readonly publish: string;
      readonly skipControls: string;
      readonly readOnlyPosts: string;
      readonly steps: string;
      readonly stepsHint: Html;
      readonly readOnlyPostsHint: string;
      readonly private: string;
      readonly ownProxy: string;
      readonly proxy: string;
      readonly proxyHint: string;
      readonly proxyUsername: string;
      readonly proxyPassword: string;
      readonly proxyPasswordHint: string;
      readonly exclude: string;
      readonly excludeHint: Html;
      readonly depth: string;
      readonly depthHint: string;
      readonly pages: string;
      readonly gigabytes: string;
      readonly hours: string;
      readonly schedule: string;
      readonly schedules: {
        readonly none: string;
        readonly daily: string;
        readonly weekly: string;
        readonly monthly: string;
        readonly custom: string;
      };
      readonly cron: string;
      readonly cronHint: Html;
      readonly timeZone: string;
      readonly timeZoneHint: string;
      readonly refused: (reason: Part) => Html;
    };
    readonly save: {
      readonly title: string;
      readonly submit: string;
      readonly more: Html;
      readonly bookmarklet: string;
      readonly drag: (link: string) => Html;
      readonly address: string;
    };
    readonly create: {
      readonly title: string;
      readonly campaign: Html;
      readonly preview: string;
      readonly submit: string;
      readonly submitHint: string;
    };
    readonly edit: {
      readonly title: string;
      readonly submit: string;
      readonly submitHint: string;
      readonly accept: string;
      readonly back: string;
      readonly effects: string;
      readonly running: readonly [string, string];
      readonly paused: readonly [string, string];
      readonly ended: readonly [string, string];
    };
    readonly urlList: {
      readonly title: string;
      readonly understood: (urls: number) => string;
      readonly withoutScheme: string;
      readonly httpsOnly: string;
      readonly skipped: string;
      readonly line: (line: number) => string;
      readonly reasons: {
        readonly header: string;
        readonly "no-url": string;
        readonly "not-web": string;
        readonly password: string;
        readonly private: string;
        readonly "too-long": string;
        readonly ambiguous: string;
        readonly column: string;
        readonly binary: string;
        readonly hidden: string;
      };
      readonly accept: string;
    };
    readonly preview: {
      readonly title: string;
      readonly intro: (shown: number, all: number) => string;
      readonly redirected: (url: string) => string;
      readonly failed: (reason: Part) => Html;
      readonly empty: string;
      readonly groups: {
        readonly followed: string;
        readonly resources: string;
        readonly outside: string;
        readonly pattern: string;
        readonly robots: string;
      };
    };
    readonly list: {
      readonly title: string;
      readonly sessions: string;
      readonly running: (crawls: number) => string;
      readonly empty: string;
      readonly sites: string;
      readonly sitesRunning: (sites: number) => string;
      readonly started: string;
      readonly configured: string;
    };
    readonly results: {
      readonly seeds: string;
      readonly runs: string;
      readonly allSeeds: string;
      readonly onlyProblems: string;
      readonly csv: string;
      readonly noSeeds: string;
      readonly noRuns: string;
      readonly kept: (runs: number) => string;
      readonly begun: string;
      readonly ended: string;
      readonly replaced: string;
      readonly result: string;
      readonly pages: string;
      readonly size: string;
      readonly problems: string;
      readonly open: string;
      readonly kinds: {
        readonly stored: string;
        readonly unreachable: string;
        readonly forbidden: string;
        readonly robots: string;
        readonly limited: string;
        readonly interrupted: string;
        readonly skipped: string;
      };
      readonly noTurn: string;
      readonly resourceError: string;
      readonly otherHost: string;
      readonly cutShort: string;
      readonly continue: string;
      readonly continueWithSkipped: string;
      readonly fetchSkipped: string;
      readonly continuesPages: (pages: number) => string;
      readonly continuesJunk: string;
      readonly continuesHosts: string;
      readonly beyondHostLimit: string;
      readonly continuesQueue: string;
      readonly retry: (urls: number) => string;
      readonly retryInBrowser: (pages: number) => string;
    };
    readonly crawl: {
      readonly title: string;
      readonly archiving: string;
      readonly archived: string;
      readonly archivedWithProblems: string;
      readonly notArchived: string;
      readonly begun: (time: Part) => Html;
      readonly ended: (time: Part) => Html;
      readonly pause: string;
      readonly pauseSchedule: string;
      readonly resume: string;
      readonly stop: string;
      readonly repeat: string;
      readonly repeatChanges: string;
      readonly runNow: string;
      readonly delete: string;
      readonly deleteHint: string;
      readonly open: string;
      readonly missing: string;
      readonly csv: string;
      readonly excludedUrls: string;
      readonly refresh: string;
      readonly all: string;
      readonly summary: string;
      readonly leftOut: string;
      readonly affected: (urls: number) => string;
      readonly withoutLoss: string;
      readonly names: (count: number) => string;
      readonly example: (url: string) => string;
      readonly lists: {
        readonly fetched: string;
        readonly problems: string;
        readonly incomplete: string;
        readonly queued: string;
        readonly excluded: string;
      };
      readonly showAll: (list: string) => string;
      readonly nextPage: string;
      readonly overview: string;
      readonly noLists: string;
      readonly settings: string;
      readonly limits: string;
      readonly allLimits: (pages: number, bytes: number, duration: string) => string;
      readonly publish: string;
      readonly isPublished: string;
      readonly browser: string;
      readonly linkedPages: string;
      readonly withoutControls: string;
      readonly yes: string;
      readonly no: string;
      readonly saveExclusions: string;
      readonly exclusionsHint: string;
      readonly saveSchedule: string;
      readonly restricted: string;
      readonly inKubernetes: (command: string) => Html;
      readonly inFile: Html;
      readonly excerpt: string;
    };
  };
  readonly crawlSessions: {
    readonly title: string;
    readonly intro: Html;
    readonly conditions: {
      readonly usable: string;
      readonly expired: string;
      readonly refused: string;
      readonly locked: string;
    };
    readonly saved: (date: Part) => Html;
    readonly delete: string;
    readonly add: string;
    readonly how: string;
    readonly name: string;
    readonly cookies: string;
    readonly site: string;
    readonly submit: string;
  };
  readonly decisions: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly none: string;
    readonly waiting: (all: number) => string;
    readonly showAll: (all: number) => string;
    readonly warnings: {
      readonly dismiss: string;
      readonly "restore-in-doubt": {
        readonly subject: string;
        readonly happened: string;
        readonly follows: string;
      };
      readonly "volume-lost": {
        readonly subject: string;
        readonly happened: string;
        readonly follows: string;
      };
      readonly "identity-replaced": {
        readonly subject: string;
        readonly happened: string;
        readonly follows: string;
      };
    };
    readonly review: string;
    readonly details: string;
    readonly done: string;
    readonly outdated: string;
    readonly refused: (reason: Part) => Html;
    readonly incomplete: (reason: Part) => Html;
  };
  readonly encoding: {
    readonly label: string;
    readonly hint: string;
    readonly check: string;
    readonly names: {
      readonly western: string;
      readonly mac: string;
      readonly central: string;
      readonly baltic: string;
      readonly cyrillic: string;
      readonly greek: string;
      readonly turkish: string;
      readonly hebrew: string;
      readonly arabic: string;
      readonly vietnamese: string;
      readonly thai: string;
      readonly japanese: string;
      readonly simplified: string;
      readonly traditional: string;
      readonly korean: string;
      readonly wide: string;
    };
  };
  readonly entries: {
    readonly name: string;
    readonly nameHint: string;
    readonly edit: string;
    readonly remove: string;
    readonly save: string;
    readonly cancel: string;
    readonly notSaved: (reason: Part) => Html;
    readonly owners: {
      readonly file: (field: Part) => Html;
      readonly operator: (field: Part) => Html;
      readonly peer: string;
      readonly group: string;
    };
  };
  readonly errorPages: {
    readonly logIn: string;
    readonly home: string;
    readonly details: string;
    readonly requestId: (id: string) => Html;
    readonly kinds: {
      readonly invalid: {
        readonly title: string;
        readonly advice: string;
      };
      readonly login: {
        readonly title: string;
        readonly advice: string;
      };
      readonly readOnly: {
        readonly title: string;
        readonly advice: string;
      };
      readonly forbidden: {
        readonly title: string;
        readonly advice: string;
      };
      readonly conflict: {
        readonly title: string;
        readonly advice: string;
      };
      readonly repeated: {
        readonly title: string;
        readonly advice: string;
      };
      readonly form: {
        readonly title: string;
        readonly advice: string;
      };
      readonly notFound: {
        readonly title: string;
        readonly advice: string;
      };
      readonly unanswered: {
        readonly title: string;
        readonly advice: string;
      };
      readonly tooLarge: {
        readonly title: string;
        readonly advice: string;
      };
      readonly busy: {
        readonly title: string;
        readonly advice: string;
      };
      readonly failed: {
        readonly title: string;
        readonly advice: string;
      };
    };
    readonly answered: string;
    readonly notArchived: {
      readonly title: string;
      readonly heading: string;
      readonly text: (url: Part, place: Part) => Html;
      readonly ask: (archive: Part) => Html;
      readonly notHere: (url: Part) => Html;
      readonly nowhere: (url: Part) => Html;
      readonly embargo: (days: number) => string;
      readonly elsewhere: (collection: string) => string;
      readonly notSearched: (words: Part) => Html;
      readonly search: (host: string) => string;
      readonly captures: string;
      readonly everywhere: string;
      readonly host: (host: string) => string;
      readonly live: string;
    };
    readonly withdrawn: {
      readonly title: string;
      readonly heading: string;
      readonly text: (url: Part, date: Part) => Html;
      readonly undated: (url: Part) => Html;
    };
    readonly excluded: {
      readonly title: string;
      readonly heading: string;
      readonly text: (url: Part, place: Part) => Html;
    };
  };
  readonly erasures: {
    readonly name: (id: string) => string;
    readonly unnamedFile: string;
    readonly states: {
      readonly working: string;
      readonly waiting: string;
      readonly incomplete: string;
      readonly complete: string;
      readonly ended: string;
    };
    readonly recover: {
      readonly happened: (title: string) => string;
      readonly follows: string;
      readonly label: string;
    };
    readonly confirm: {
      readonly happened: (address: string) => string;
      readonly follows: (files: string) => string;
      readonly label: string;
    };
    readonly extend: {
      readonly happened: (address: string) => string;
      readonly follows: (files: string) => string;
      readonly label: string;
    };
    readonly skip: {
      readonly happened: (address: string) => string;
      readonly follows: string;
      readonly label: string;
    };
    readonly obstacles: {
      readonly replica: (name: string) => string;
      readonly backup: () => string;
      readonly holder: (name: string) => string;
      readonly damaged: (name: string) => string;
      readonly growing: (name: string) => string;
      readonly "in-place": (name: string) => string;
      readonly freed: (name: string) => string;
      readonly unsupported: (name: string) => string;
      readonly "object-store": (name: string) => string;
      readonly deletions: () => string;
      readonly unmerged: () => string;
      readonly "unknown-files": () => string;
      readonly index: (name: string) => string;
      readonly text: () => string;
      readonly trash: (name: string) => string;
      readonly unconfirmed: (name: string) => string;
      readonly "other-history": (name: string) => string;
      readonly "spare-volume": (name: string) => string;
      readonly unread: (count: string) => string;
      readonly unattributed: (name: string) => string;
      readonly "shorter-version": (name: string) => string;
      readonly "other-collection": (name: string) => string;
      readonly mirror: (name: string) => string;
      readonly crawl: () => string;
      readonly closed: (name: string) => string;
      readonly "copy-missing": (name: string) => string;
      readonly failed: (name: string) => string;
    };
  };
  readonly exports: {
    readonly contents: {
      readonly captures: string;
      readonly texts: string;
      readonly links: string;
    };
    readonly ofCollection: (captures: Part, texts: Part, links: Part) => Html;
    readonly ofSearch: (captures: Part, texts: Part, links: Part) => Html;
    readonly omitted: (archives: string) => string;
    readonly part: {
      readonly title: string;
      readonly site: string;
      readonly prefix: string;
      readonly from: string;
      readonly to: string;
      readonly rows: string;
      readonly after: string;
      readonly compress: string;
      readonly submit: string;
    };
    readonly limit: (rows: string) => string;
  };
  readonly formats: {
    readonly undated: string;
    readonly bytes: string;
    readonly KB: string;
    readonly MB: string;
    readonly GB: string;
    readonly TB: string;
    readonly PB: string;
  };
  readonly groups: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly introduction: string;
    readonly empty: string;
    readonly forbidden: string;
    readonly allGroups: string;
    readonly cancel: string;
    readonly memberCount: (all: number) => string;
    readonly self: string;
    readonly coordinator: string;
    readonly offers: (bytes: number) => string;
    readonly coordinatedBy: (name: Part) => Html;
    readonly usedOf: (used: number, offered: number) => string;
    readonly states: {
      readonly Joining: string;
      readonly Refused: string;
      readonly Leaving: string;
      readonly Left: string;
      readonly Removed: string;
    };
    readonly findings: {
      readonly alone: string;
      readonly invite: string;
      readonly noCollections: string;
      readonly add: string;
      readonly safe: (all: number) => string;
      readonly verified: string;
      readonly atRisk: (some: number, all: number) => string;
      readonly needHelp: (some: number, all: number) => string;
      readonly tooFewMembers: string;
      readonly ownAtRisk: (own: number) => string;
      readonly missing: (bytes: number) => string;
      readonly leaving: (done: number, all: number, bytes: number) => string;
    };
    readonly figures: {
      readonly members: string;
      readonly connected: (all: number) => string;
      readonly collections: string;
      readonly used: string;
      readonly offered: (bytes: number) => string;
      readonly missing: string;
      readonly none: string;
    };
    readonly tasks: {
      readonly heading: string;
      readonly unapproved: (name: Part) => Html;
      readonly approvalHint: string;
      readonly approve: string;
      readonly decline: string;
      readonly approveAll: (all: number) => string;
      readonly removed: (name: Part) => Html;
      readonly removedHint: string;
      readonly confirm: string;
      readonly coordinatorLost: (name: Part) => Html;
      readonly coordinatorHint: string;
      readonly takeOver: string;
      readonly successor: (name: Part) => Html;
      readonly successorHint: string;
      readonly accept: string;
      readonly missingApproval: (by: Part, of: Part) => Html;
      readonly ownApproval: (of: Part) => Html;
      readonly approvalBlocks: (all: number) => string;
      readonly askThem: string;
      readonly released: (name: Part, bytes: number) => Html;
      readonly releasedHint: string;
      readonly unwanted: (name: Part, bytes: number) => Html;
      readonly unwantedHint: string;
      readonly free: string;
      readonly offered: (from: Part, name: Part) => Html;
      readonly offeredHint: string;
      readonly accepted: (name: Part) => Html;
      readonly handingOver: (name: Part, to: Part) => Html;
      readonly handover: {
        readonly blocked: string;
        readonly copying: string;
        readonly offered: string;
        readonly accepted: string;
      };
      readonly cancelHandover: string;
      readonly more: (all: number) => string;
    };
    readonly lost: {
      readonly orphaned: (name: Part, titles: Part) => Html;
      readonly departed: (name: Part, titles: Part) => Html;
      readonly orphanedHint: string;
      readonly restored: (name: Part, titles: Part) => Html;
      readonly restoredHint: string;
      readonly adopted: (by: Part, titles: Part, name: Part) => Html;
      readonly adoptedHint: string;
      readonly unconfirmed: string;
      readonly unconfirmedHint: string;
      readonly incomplete: string;
      readonly contested: string;
      readonly returned: (by: Part, titles: Part) => Html;
      readonly returnedHint: string;
      readonly waiting: (titles: Part) => Html;
      readonly waitingHint: string;
      readonly member: (name: Part) => Html;
      readonly memberHint: string;
      readonly instead: string;
      readonly anyway: string;
      readonly actions: {
        readonly adopt: string;
        readonly "adopt-and-remove": string;
        readonly confirm: string;
        readonly "confirm-and-remove": string;
        readonly yield: string;
      };
      readonly newIdentity: string;
      readonly newIdentityHint: string;
    };
    readonly picture: {
      readonly heading: string;
      readonly label: (all: number) => string;
      readonly gives: (name: Part) => Html;
      readonly takes: string;
      readonly incomplete: string;
      readonly space: string;
      readonly arrow: (owner: string, holder: string, all: number, bytes: number) => string;
      readonly keeps: (all: number, owners: number) => string;
      readonly owns: (all: number, holders: number) => string;
      readonly choose: string;
      readonly show: string;
      readonly unapprove: string;
      readonly remove: string;
      readonly makeCoordinator: string;
    };
    readonly whatIf: {
      readonly heading: (name: Part) => Html;
      readonly unaffected: string;
      readonly repaired: string;
      readonly short: (all: number) => string;
      readonly lost: (all: number) => string;
      readonly missing: (bytes: number) => string;
      readonly remaining: (some: number, wanted: number, isMore: boolean) => string;
      readonly copiedBy: (names: Part) => Html;
      readonly onlyGroup: string;
      readonly allOwn: string;
      readonly outside: {
        readonly lost: string;
        readonly unknown: string;
        readonly backup: string;
        readonly copied: string;
      };
      readonly outcomes: {
        readonly lost: string;
        readonly "no-space": string;
        readonly "no-approval": string;
        readonly "no-member": string;
        readonly repaired: string;
        readonly enough: string;
      };
      readonly brief: {
        readonly unconfirmed: string;
        readonly safe: string;
        readonly short: (all: number) => string;
        readonly lost: (all: number) => string;
      };
      readonly hint: (days: number) => string;
    };
    readonly members: {
      readonly heading: string;
      readonly columns: readonly [string, string, string, string, string];
      readonly health: {
        readonly connected: string;
        readonly away: string;
        readonly lost: string;
        readonly unknown: string;
        readonly blocked: string;
      };
      readonly departures: {
        readonly leaving: string;
        readonly removed: string;
      };
      readonly unapproved: string;
      readonly since: (time: Part) => Html;
      readonly collections: (own: number, kept: number) => string;
    };
    readonly collections: {
      readonly own: string;
      readonly others: string;
      readonly handOverHeading: string;
      readonly newOwner: string;
      readonly handOver: string;
      readonly none: string;
      readonly columns: readonly [string, string, string, string];
      readonly restricted: string;
      readonly unnamed: string;
      readonly divided: string;
      readonly of: (owner: Part) => Html;
      readonly verified: (some: number, wanted: number, isMore: boolean) => string;
      readonly unverified: string;
      readonly reported: (some: number, wanted: number, isMore: boolean) => string;
      readonly missing: (bytes: number) => string;
      readonly evidence: string;
      readonly kept: {
        readonly standby: string;
        readonly copying: string;
        readonly full: string;
        readonly declined: string;
        readonly released: string;
      };
      readonly showAll: (all: number) => string;
      readonly collection: string;
      readonly copies: string;
      readonly place: string;
      readonly placeHint: string;
    };
    readonly fields: {
      readonly name: string;
      readonly localName: string;
      readonly space: string;
      readonly spaceHint: string;
      readonly badSpace: string;
      readonly show: string;
      readonly shown: {
        readonly Unlisted: string;
        readonly Listed: string;
        readonly Hidden: string;
      };
      readonly fullText: string;
      readonly fullTextStates: {
        readonly on: string;
        readonly off: string;
      };
      readonly fullTextHint: string;
      readonly inAdvance: string;
      readonly approveAll: string;
      readonly consent: {
        readonly deletions: string;
        readonly fewerCopies: string;
        readonly opening: string;
        readonly handovers: string;
      };
      readonly consentHint: string;
      readonly site: string;
      readonly siteHint: string;
      readonly grace: string;
      readonly graceHint: string;
      readonly badGrace: string;
    };
    readonly found: {
      readonly heading: string;
      readonly submit: string;
    };
    readonly join: {
      readonly heading: string;
      readonly invitation: string;
      readonly hint: string;
      readonly next: string;
      readonly title: (name: string) => string;
      readonly members: string;
      readonly submit: string;
    };
    readonly invite: {
      readonly heading: string;
      readonly note: string;
      readonly noteHint: string;
      readonly submit: string;
      readonly send: (expiry: Part) => Html;
      readonly open: string;
      readonly ask: (name: Part) => Html;
    };
    readonly settings: {
      readonly heading: string;
      readonly save: string;
    };
    readonly leave: {
      readonly heading: string;
      readonly hint: string;
      readonly collections: string;
      readonly choices: {
        readonly Keep: string;
        readonly Withdraw: string;
      };
      readonly handOver: (name: string) => string;
      readonly deleteCopies: string;
      readonly submit: string;
      readonly stay: string;
      readonly removeHint: string;
      readonly remove: string;
    };
    readonly problems: {
      readonly subject: (name: string) => string;
      readonly open: string;
      readonly notJoined: string;
      readonly decision: string;
      readonly space: string;
      readonly approval: string;
      readonly ownerless: (names: Part) => Html;
      readonly unfollowed: (names: Part) => Html;
      readonly ofOwner: (owner: string) => string;
      readonly noSubstitute: string;
      readonly unrepairable: (collection: string, owner: string) => string;
      readonly tooFew: string;
      readonly orphaned: (collection: string, owner: string, some: number, wanted: number) => string;
    };
  };
  readonly holders: {
    readonly title: string;
    readonly link: string;
    readonly heading: (collection: Part) => Html;
    readonly introduction: string;
    readonly changed: (time: Part) => Html;
    readonly none: string;
    readonly roles: {
      readonly custodian: string;
      readonly holder: string;
      readonly "index-only": string;
      readonly removed: string;
      readonly "not-admitted": string;
    };
    readonly states: {
      readonly confirmed: string;
      readonly closed: string;
      readonly "not-confirmed": string;
    };
    readonly confirmed: (time: Part) => Html;
    readonly shortages: {
      readonly "collection-quota": string;
      readonly "disk-reserve": string;
    };
    readonly pending: (changes: string) => string;
    readonly declined: (changes: string) => string;
    readonly changes: {
      readonly deletions: string;
      readonly fewerCopies: string;
      readonly opening: string;
      readonly custodians: string;
    };
    readonly needHeading: string;
    readonly need: (files: string) => string;
    readonly cut: string;
    readonly chooseCustodians: string;
    readonly addCustodian: string;
    readonly nobody: string;
    readonly custodianHint: string;
    readonly admission: {
      readonly heading: string;
      readonly peer: string;
      readonly hint: string;
      readonly submit: string;
      readonly done: string;
    };
    readonly problems: {
      readonly untrusted: string;
      readonly unsupported: string;
      readonly "not-listed": string;
      readonly restoring: string;
    };
  };
  readonly home: {
    readonly introduction: string;
    readonly examples: Html;
    readonly openCitation: string;
    readonly collections: string;
    readonly featured: string;
    readonly moreCollections: string;
    readonly partners: string;
    readonly aboutPartners: string;
    readonly morePartners: (partners: number) => string;
    readonly noCollections: string;
    readonly partlyRestricted: string;
    readonly access: {
      readonly Private: string;
      readonly Federation: string;
    };
    readonly empty: string;
    readonly sites: (sites: number) => string;
    readonly captures: (captures: number) => string;
    readonly files: (files: number) => string;
    readonly lost: (files: string) => string;
    readonly collectedIn: (year: string) => string;
    readonly collectedBetween: (from: string, to: string) => string;
  };
  readonly hollowRevisits: {
    readonly state: string;
    readonly reason: (count: number) => string;
    readonly step: string;
    readonly heading: (count: string) => string;
    readonly explanation: string;
    readonly columns: readonly [string, string, string];
    readonly latest: string;
    readonly earlier: string;
    readonly more: string;
  };
  readonly identity: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly introduction: string;
    readonly nodeId: (id: Part) => Html;
    readonly notExported: string;
    readonly exported: (time: Part) => Html;
    readonly passphrase: string;
    readonly passphraseHint: (min: number) => string;
    readonly repeated: string;
    readonly download: string;
    readonly tooShort: (min: number) => string;
    readonly different: string;
    readonly damaged: string;
    readonly importHeading: string;
    readonly importText: Html;
    readonly inSecret: string;
    readonly elsewhere: string;
    readonly status: {
      readonly notExported: string;
      readonly reason: string;
      readonly step: string;
    };
  };
  readonly invitations: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly title: string;
    readonly introduction: string;
    readonly unaccepted: (name: string) => string;
    readonly allPeers: string;
    readonly another: string;
    readonly name: {
      readonly label: string;
      readonly hint: string;
    };
    readonly collections: {
      readonly restricted: (name: string) => string;
      readonly none: string;
      readonly more: (count: number) => string;
    };
    readonly invite: {
      readonly heading: string;
      readonly grants: string;
      readonly offers: string;
      readonly custody: string;
      readonly validFor: string;
      readonly lifetimes: {
        readonly "1h": string;
        readonly "1d": string;
        readonly "7d": string;
        readonly "30d": string;
      };
      readonly submit: string;
    };
    readonly created: {
      readonly send: (expiry: Part) => Html;
      readonly loopback: Html;
      readonly noAddress: Html;
    };
    readonly paste: {
      readonly heading: string;
      readonly label: string;
      readonly hint: string;
      readonly submit: string;
    };
    readonly list: {
      readonly heading: string;
      readonly empty: string;
      readonly unnamed: string;
      readonly states: {
        readonly open: string;
        readonly used: string;
        readonly expired: string;
        readonly revoked: string;
        readonly cancelled: string;
      };
      readonly offers: string;
      readonly createdAt: (time: Part) => Html;
      readonly expiresAt: (time: Part) => Html;
      readonly usedAt: (time: Part) => Html;
      readonly revoke: string;
    };
    readonly preview: {
      readonly heading: string;
      readonly from: string;
      readonly addresses: string;
      readonly noAddress: string;
      readonly nodeId: string;
      readonly validUntil: string;
      readonly caution: string;
      readonly effects: string;
      readonly youMay: string;
      readonly offers: string;
      readonly theyMay: string;
      readonly limits: string;
      readonly submit: string;
      readonly cancel: string;
    };
    readonly connected: {
      readonly alive: (name: string) => string;
      readonly waiting: (name: string) => string;
      readonly search: string;
      readonly searchLabel: string;
      readonly copy: string;
      readonly copyHint: string;
      readonly searchBoth: string;
      readonly details: string;
    };
    readonly errors: {
      readonly NOT_AN_INVITATION: string;
      readonly CUT_OFF: string;
      readonly MISTYPED: string;
      readonly OTHER_VERSION: string;
      readonly OWN: string;
      readonly FOR_GROUP: string;
      readonly BLOCKED: string;
      readonly NOT_ADMITTED: string;
      readonly FORBIDDEN: string;
      readonly USED: string;
      readonly EXPIRED: string;
      readonly REVOKED: string;
      readonly CANCELLED: string;
      readonly UNKNOWN: string;
      readonly REMOVED: string;
      readonly REFUSED: string;
      readonly UNSUPPORTED: string;
      readonly OTHER_NODE: string;
      readonly UNREACHABLE: string;
      readonly NO_ROUTE: string;
      readonly RATE_LIMITED: string;
      readonly BAD_NAME: string;
      readonly BAD_LIFETIME: string;
      readonly BAD_OFFER: string;
      readonly TOO_MANY_OFFERS: string;
      readonly TOO_MANY: string;
      readonly NOT_FOUND: string;
      readonly ALREADY_USED: string;
    };
  };
  readonly layout: {
    readonly name: string;
    readonly skip: string;
    readonly searchLabel: string;
    readonly search: string;
    readonly language: string;
    readonly about: (api: string) => Html;
    readonly aboutArchive: string;
    readonly links: {
      readonly websiteUrl: string;
      readonly contactUrl: string;
      readonly imprintUrl: string;
      readonly privacyUrl: string;
      readonly accessibilityUrl: string;
      readonly termsUrl: string;
    };
    readonly unsaved: string;
    readonly lackingReplicas: (replicas: string) => string;
    readonly copy: string;
    readonly copied: string;
    readonly allArchives: string;
  };
  readonly login: {
    readonly title: string;
    readonly name: string;
    readonly nameHint: string;
    readonly token: string;
    readonly tokenHint: Html;
    readonly submit: string;
    readonly withProvider: (provider: string) => string;
    readonly withToken: string;
    readonly loggedOut: string;
    readonly notRevoked: string;
    readonly stillLoggedIn: (provider: string) => string;
    readonly logOutThere: string;
    readonly logOutYourself: (provider: string) => string;
    readonly cannotLogOutThere: string;
    readonly tryLogoutPage: string;
    readonly oneMoreStep: string;
    readonly continueLogout: string;
    readonly insecure: string;
    readonly errors: {
      readonly "tokens-disabled": string;
      readonly "link-used": string;
      readonly "link-invalid": string;
      readonly "token-invalid": string;
      readonly "provider-failed": string;
      readonly "login-expired": string;
      readonly "too-many-groups": string;
      readonly "no-role": string;
    };
  };
  readonly loginRoles: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly introduction: (provider: string) => string;
    readonly effect: Html;
    readonly noProvider: Html;
    readonly otherProvider: (issuer: string) => string;
    readonly empty: string;
    readonly noGroup: string;
    readonly noGroupEffect: string;
    readonly everyone: string;
    readonly inCollection: (name: string) => string;
    readonly change: string;
    readonly add: string;
    readonly group: string;
    readonly groupHint: string;
    readonly everyoneInstead: string;
  };
  readonly manage: {
    readonly title: string;
    readonly heading: string;
    readonly tokenExpires: (day: string) => string;
    readonly attention: (items: number) => string;
    readonly unknown: string;
    readonly toStatus: string;
    readonly running: string;
    readonly ended: string;
    readonly planned: string;
    readonly allPages: string;
    readonly newCollection: string;
    readonly firstSteps: string;
    readonly stepsDone: (done: number, all: number) => string;
    readonly done: string;
    readonly steps: {
      readonly name: {
        readonly title: string;
        readonly text: string;
        readonly actions: readonly [string];
      };
      readonly collection: {
        readonly title: string;
        readonly text: string;
        readonly actions: readonly [string];
      };
      readonly content: {
        readonly title: string;
        readonly text: string;
        readonly actions: readonly [string, string, string];
      };
      readonly partner: {
        readonly title: string;
        readonly text: string;
        readonly actions: readonly [string, string];
      };
      readonly backup: {
        readonly title: string;
        readonly text: string;
        readonly actions: readonly [string];
      };
      readonly key: {
        readonly title: string;
        readonly text: string;
        readonly actions: readonly [string];
      };
    };
    readonly figures: {
      readonly collections: string;
      readonly captures: string;
      readonly bytes: string;
      readonly partners: string;
      readonly keptBytes: string;
    };
    readonly account: string;
    readonly loggedIn: string;
    readonly loggedInAs: (name: string) => string;
    readonly logOut: string;
    readonly logOutEverywhere: string;
    readonly endSessionsLabel: string;
    readonly endSessions: string;
  };
  readonly mirrors: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly title: string;
    readonly introduction: string;
    readonly empty: string;
    readonly allMirrors: string;
    readonly forbidden: string;
    readonly heading: (name: string) => string;
    readonly follows: (collection: string, owner: Part) => Html;
    readonly size: (count: number, bytes: number) => string;
    readonly missing: (count: number, bytes?: number) => string;
    readonly elsewhere: (count: number) => string;
    readonly confirmed: (time: Part) => Html;
    readonly states: {
      readonly Waiting: string;
      readonly Following: string;
      readonly OwnerUnreachable: string;
      readonly Refused: string;
      readonly Closed: string;
      readonly Conflict: string;
      readonly Removed: string;
    };
    readonly findings: {
      readonly current: (owner: Part, title: Part) => Html;
      readonly copying: (owner: Part, title: Part) => Html;
      readonly stuck: (owner: Part, title: Part) => Html;
      readonly standby: (owner: Part, title: Part) => Html;
      readonly suspended: (owner: Part, title: Part) => Html;
      readonly Following: (owner: Part, title: Part) => Html;
      readonly Waiting: (owner: Part, title: Part) => Html;
      readonly OwnerUnreachable: (owner: Part, title: Part) => Html;
      readonly Refused: (owner: Part, title: Part) => Html;
      readonly Closed: (owner: Part, title: Part) => Html;
      readonly Conflict: (owner: Part, title: Part) => Html;
      readonly Removed: (owner: Part, title: Part) => Html;
      readonly trashed: (owner: Part, title: Part) => Html;
      readonly deleted: (owner: Part, title: Part) => Html;
      readonly undeclared: (owner: Part, title: Part) => Html;
      readonly "owner-left": (owner: Part, title: Part) => Html;
      readonly "new-owner": (owner: Part, title: Part) => Html;
      readonly revoked: (owner: Part, title: Part) => Html;
      readonly "unknown-rule": (owner: Part, title: Part) => Html;
      readonly unsupported: (owner: Part, title: Part) => Html;
      readonly "some-refused": (owner: Part, title: Part) => Html;
      readonly "not-custodian": (owner: Part, title: Part) => Html;
    };
    readonly advice: {
      readonly current: string;
      readonly standby: string;
      readonly suspended: string;
      readonly OwnerUnreachable: string;
      readonly Refused: string;
      readonly Removed: string;
      readonly trashed: string;
      readonly deleted: string;
      readonly undeclared: string;
      readonly "owner-left": string;
      readonly "new-owner": string;
      readonly revoked: string;
      readonly "unknown-rule": string;
      readonly unsupported: string;
      readonly "some-refused": string;
      readonly "not-custodian": string;
    };
    readonly quoted: (title: Part) => Html;
    readonly kept: (count: number) => string;
    readonly storedAs: (name: string) => Html;
    readonly figures: {
      readonly files: string;
      readonly size: string;
      readonly limit: (bytes: number) => string;
      readonly missing: string;
    };
    readonly status: {
      readonly pending: {
        readonly deletions: string;
        readonly fewerCopies: string;
        readonly opening: string;
        readonly custodians: string;
        readonly handover: string;
      };
      readonly review: string;
    };
    readonly owner: (link: Part) => Html;
    readonly ofGroup: (link: Part) => Html;
    readonly substitute: string;
    readonly standby: (count: number) => string;
    readonly standbyHint: string;
    readonly suspended: string;
    readonly dark: string;
    readonly darkHint: string;
    readonly indexOnly: string;
    readonly indexOnlyHint: string;
    readonly noFullText: string;
    readonly fullTextHints: {
      readonly Off: string;
      readonly Required: string;
    };
    readonly needsConsent: string;
    readonly ownFiles: (link: Part) => Html;
    readonly allCopies: string;
    readonly browse: string;
    readonly copyMap: string;
    readonly offers: {
      readonly title: string;
      readonly link: string;
      readonly noPeers: string;
      readonly invite: string;
      readonly none: string;
      readonly unreachable: string;
      readonly unsupported: string;
      readonly newPolicy: string;
      readonly ownedBy: (owner: string) => string;
      readonly mirroredAs: (link: Part) => Html;
      readonly add: string;
      readonly options: string;
      readonly more: string;
    };
    readonly consent: {
      readonly decline: string;
      readonly declined: string;
      readonly declinedHint: string;
      readonly copies: (min: number, target: number, max: number) => string;
      readonly restricted: (count: number) => string;
      readonly ended: (pages: number, count: number) => string;
      readonly allReplaced: (count: number) => string;
      readonly someReplaced: (count: number) => string;
      readonly keptCaptures: (count: number) => string;
      readonly erasedCaptures: (count: number) => string;
      readonly moreAddresses: string;
      readonly from: string;
      readonly to: string;
      readonly days: (days: number) => string;
      readonly removedRules: string;
      readonly addedRules: string;
      readonly accept: string;
      readonly happened: {
        readonly deletions: (owner: Part, title: Part) => Html;
        readonly fewerCopies: (owner: Part, title: Part) => Html;
        readonly opening: (owner: Part, title: Part) => Html;
        readonly fromTrash: (owner: Part, title: Part) => Html;
        readonly mayBeLost: (owner: Part, title: Part) => Html;
        readonly reopening: (owner: Part, title: Part) => Html;
        readonly custodians: (owner: Part, title: Part) => Html;
        readonly handover: (owner: Part, title: Part) => Html;
      };
      readonly follows: {
        readonly deletions: string;
        readonly fewerCopies: string;
        readonly opening: string;
        readonly custodians: string;
        readonly handover: string;
      };
      readonly erase: string;
      readonly instead: (after: string, before: string) => string;
    };
    readonly form: {
      readonly ofCampaign: (name: string, keepAll: boolean) => string;
      readonly ofGroup: (link: Part) => Html;
      readonly newMirror: string;
      readonly settings: string;
      readonly groups: {
        readonly part: string;
        readonly rules: string;
        readonly consent: string;
      };
      readonly create: string;
      readonly save: string;
      readonly access: {
        readonly Public: string;
        readonly Federation: string;
        readonly Private: string;
      };
      readonly fullText: {
        readonly on: string;
        readonly off: string;
      };
      readonly consent: {
        readonly deletions: string;
        readonly fewerCopies: string;
        readonly opening: string;
        readonly custodians: string;
      };
      readonly consentHint: string;
    };
    readonly labels: {
      readonly name: string;
      readonly site: string;
      readonly from: string;
      readonly to: string;
      readonly divided: string;
      readonly access: string;
      readonly embargo: string;
      readonly exclude: string;
      readonly rule: string;
      readonly consent: string;
      readonly bandwidth: string;
      readonly quota: string;
      readonly suspend: string;
      readonly indexOnly: string;
      readonly fullText: string;
      readonly takeOver: string;
    };
    readonly hints: {
      readonly site: string;
      readonly from: string;
      readonly embargo: string;
      readonly exclude: string;
      readonly quota: string;
      readonly fullText: string;
      readonly bandwidth: string;
    };
    readonly adopt: {
      readonly heading: string;
      readonly hint: string;
      readonly inGroup: (link: Part) => Html;
      readonly confirm: string;
      readonly submit: string;
    };
    readonly remove: {
      readonly heading: string;
      readonly hint: string;
      readonly deleteFiles: string;
      readonly submit: string;
    };
    readonly lastCopy: string;
    readonly errors: {
      readonly MIRROR_UNKNOWN: string;
      readonly MIRROR_EXISTS: string;
      readonly ALREADY_MIRRORED: string;
      readonly MIRROR_NAME_TAKEN: string;
      readonly MIRROR_NAME_RESERVED: string;
      readonly MIRROR_ADOPTED: string;
      readonly MIRROR_FORBIDDEN: string;
      readonly FILES_NOT_OWNERS: string;
      readonly TAKE_OVER_RUNNING: string;
      readonly MIRRORS_UNSUPPORTED: string;
      readonly MIRROR_PEER_UNREACHABLE: string;
      readonly NOT_OFFERED: string;
      readonly CONSENT_OUTDATED: string;
      readonly OWNER_REACHABLE: string;
      readonly FOLLOWS_BY_DECLARATION: string;
      readonly NOT_ADOPTABLE: string;
    };
  };
  readonly navigation: {
    readonly label: string;
    readonly logIn: string;
    readonly account: string;
    readonly overview: string;
    readonly advanced: string;
    readonly more: string;
    readonly sections: {
      readonly sites: string;
      readonly crawl: string;
      readonly import: string;
      readonly collections: string;
      readonly partners: string;
      readonly monitoring: string;
      readonly settings: string;
    };
  };
  readonly notifications: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly introduction: string;
    readonly empty: string;
    readonly add: string;
    readonly types: {
      readonly webhook: string;
      readonly email: string;
    };
    readonly states: {
      readonly secretMissing: string;
      readonly failed: string;
      readonly unused: string;
      readonly working: string;
    };
    readonly secretMissing: string;
    readonly mailTo: (addresses: string) => string;
    readonly sent: (time: Part) => Html;
    readonly test: string;
    readonly testSent: (name: string) => string;
    readonly testFailed: (name: string) => string;
    readonly newDestination: (type: string) => string;
    readonly editDestination: (name: string) => string;
    readonly secrets: string;
    readonly webhook: string;
    readonly keepWebhook: string;
    readonly format: string;
    readonly automatic: string;
    readonly formats: {
      readonly json: string;
      readonly teams: string;
      readonly discord: string;
      readonly slack: string;
    };
    readonly to: string;
    readonly from: string;
    readonly host: string;
    readonly hostHint: string;
    readonly encryption: string;
    readonly encryptions: {
      readonly smtps: string;
      readonly smtp: string;
    };
    readonly user: string;
    readonly password: string;
    readonly keepPassword: string;
    readonly heloName: string;
  };
  readonly omissions: {
    readonly reasons: {
      readonly "too-long": string;
      readonly "too-large": string;
      readonly "too-deep": string;
      readonly "too-slow": string;
      readonly "no-space": string;
      readonly encrypted: string;
      readonly damaged: string;
      readonly "no-text": string;
    };
    readonly ofHit: (reason: string) => string;
    readonly partlyIndexed: (collections: string) => string;
    readonly heading: (count: string) => string;
    readonly explanation: string;
    readonly columns: readonly [string, string, string];
    readonly retried: string;
    readonly more: string;
  };
  readonly otherArchives: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly introduction: string;
    readonly privacy: string;
    readonly added: string;
    readonly none: string;
    readonly public: string;
    readonly publicHint: string;
    readonly allOn: string;
    readonly forbidden: string;
    readonly add: string;
    readonly submit: string;
    readonly fields: {
      readonly protocol: string;
      readonly url: string;
      readonly name: string;
      readonly replayUrl: string;
      readonly requestsPerMinute: string;
    };
    readonly hints: {
      readonly protocol: string;
      readonly url: string;
      readonly name: string;
      readonly replayUrl: string;
      readonly requestsPerMinute: string;
    };
    readonly states: {
      readonly unknown: string;
      readonly reachable: string;
      readonly paused: string;
      readonly failing: string;
      readonly suspended: string;
    };
    readonly actions: {
      readonly add: string;
      readonly check: string;
      readonly suspend: string;
      readonly resume: string;
      readonly remove: string;
    };
  };
  readonly peerCheck: {
    readonly heading: string;
    readonly hint: string;
    readonly start: string;
    readonly again: string;
    readonly connected: (route: string) => string;
    readonly notConnected: string;
    readonly routes: {
      readonly direct: string;
      readonly tunnel: string;
      readonly reverse: string;
      readonly relay: string;
    };
    readonly allRoutes: string;
    readonly results: {
      readonly ok: string;
      readonly warning: string;
      readonly failed: string;
    };
    readonly steps: {
      readonly resolve: string;
      readonly proxy: string;
      readonly tcp: string;
      readonly tls: string;
      readonly tunnel: string;
      readonly reverse: string;
      readonly relay: string;
      readonly identity: string;
      readonly trust: string;
      readonly clock: string;
      readonly incoming: string;
    };
    readonly sides: {
      readonly here: string;
      readonly peer: string;
      readonly relay: string;
      readonly unknown: string;
    };
    readonly remedies: {
      readonly "name-unknown": string;
      readonly "resolver-silent": string;
      readonly "address-forbidden": string;
      readonly "proxy-unreachable": string;
      readonly "proxy-credentials": string;
      readonly "proxy-rules": string;
      readonly "proxy-upstream": string;
      readonly "port-closed": string;
      readonly "no-network": string;
      readonly "no-response": string;
      readonly "tls-failed": string;
      readonly "tunnel-absent": string;
      readonly "tunnel-blocked": string;
      readonly "tunnel-unavailable": string;
      readonly "reverse-absent": string;
      readonly "reverse-failed": string;
      readonly "relay-absent": string;
      readonly "relay-down": string;
      readonly "relay-unused": string;
      readonly "relay-failed": string;
      readonly "not-an-archive": string;
      readonly "tls-intercepted": string;
      readonly "other-archive": string;
      readonly "own-address": string;
      readonly "pin-mismatch": string;
      readonly version: string;
      readonly "certificate-refused": string;
      readonly "not-approved-here": string;
      readonly "blocked-here": string;
      readonly "suspended-here": string;
      readonly "conditions-here": string;
      readonly "not-approved-there": string;
      readonly "refused-there": string;
      readonly "rate-limited": string;
      readonly "clock-off": string;
      readonly "not-reachable": string;
    };
  };
  readonly peers: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly title: string;
    readonly allPeers: string;
    readonly invitations: string;
    readonly own: {
      readonly heading: string;
      readonly introduction: string;
      readonly id: string;
      readonly address: string;
      readonly tunnelAddress: string;
      readonly loopback: Html;
      readonly name: string;
      readonly nameHint: string;
      readonly saveName: string;
      readonly region: string;
      readonly noRegion: string;
      readonly saveRegion: string;
    };
    readonly waiting: string;
    readonly applies: (name: string) => Html;
    readonly approvedElsewhere: string;
    readonly waitingHint: string;
    readonly configured: string;
    readonly add: {
      readonly heading: string;
      readonly addressHint: string;
      readonly idHint: string;
      readonly submit: string;
      readonly forbidden: string;
    };
    readonly confirm: {
      readonly heading: string;
      readonly found: (address: Part) => Html;
      readonly compare: string;
      readonly submit: string;
      readonly cancel: string;
    };
    readonly blockOther: string;
    readonly fields: {
      readonly name: string;
      readonly address: string;
      readonly addresses: string;
      readonly nodeId: string;
      readonly region: string;
      readonly weight: string;
      readonly roles: string;
      readonly index: string;
      readonly suspend: string;
    };
    readonly hints: {
      readonly name: string;
      readonly region: string;
      readonly weight: string;
      readonly index: string;
    };
    readonly roles: {
      readonly index: string;
      readonly omitted: {
        readonly crawl: string;
        readonly search: string;
        readonly store: string;
      };
    };
    readonly actions: {
      readonly approve: string;
      readonly block: string;
      readonly unblock: string;
      readonly remove: string;
      readonly save: string;
    };
    readonly actionOn: (action: string, name: string) => string;
    readonly saved: string;
    readonly owners: {
      readonly file: Html;
      readonly documents: Html;
      readonly kubernetes: (command: string) => Html;
    };
    readonly ofGroup: string;
    readonly readOnly: string;
    readonly errors: {
      readonly invalid: (field: string) => string;
      readonly unidentified: string;
      readonly DOCUMENTS_MANAGED: string;
      readonly OWN_NODE_ID: string;
      readonly PEER_UNKNOWN: string;
      readonly PEER_AMBIGUOUS: string;
      readonly ENDPOINT_UNKNOWN: string;
      readonly PEER_BLOCKED: string;
      readonly POLICY_UNKNOWN: string;
      readonly POLICY_EXISTS: string;
    };
  };
  readonly policies: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly title: string;
    readonly introduction: string;
    readonly allPolicies: string;
    readonly newPolicy: string;
    readonly newCollection: string;
    readonly forbidden: string;
    readonly heading: (name: string) => string;
    readonly allPeers: string;
    readonly allCollections: string;
    readonly every: (interval: string) => string;
    readonly suspended: string;
    readonly create: string;
    readonly save: string;
    readonly remove: string;
    readonly sources: {
      readonly copiesOf: (source: string, collection: string) => string;
      readonly restricted: string;
      readonly narrowed: (title: string, source: string) => string;
      readonly narrowedFollows: string;
      readonly overrule: string;
      readonly unnamed: (count: number, names: string) => string;
      readonly unnamedStep: string;
      readonly withholds: (source: string, title: string) => string;
      readonly withholdsFollows: string;
      readonly copiesAt: (collection: string, holder: string) => string;
      readonly overruled: string;
      readonly widened: (holder: string) => string;
      readonly widenedStep: string;
    };
    readonly noPeers: string;
    readonly ownCollections: string;
    readonly groups: {
      readonly timing: string;
      readonly replication: string;
      readonly limits: string;
      readonly checks: string;
      readonly backoff: string;
      readonly operation: string;
    };
    readonly labels: {
      readonly name: string;
      readonly peer: string;
      readonly collection: string;
      readonly exclude: string;
      readonly includeCopies: string;
      readonly direction: string;
      readonly mode: string;
      readonly suspend: string;
      readonly priority: string;
      readonly interval: string;
      readonly schedule: string;
      readonly timeZone: string;
      readonly jitter: string;
      readonly window: string;
      readonly minCopies: string;
      readonly targetCopies: string;
      readonly maxCopies: string;
      readonly bandwidth: string;
      readonly dailyQuota: string;
      readonly concurrency: string;
      readonly maxItemSize: string;
      readonly verification: string;
      readonly conflict: string;
      readonly backoffMin: string;
      readonly backoffMax: string;
      readonly deadline: string;
    };
    readonly hints: {
      readonly peer: string;
      readonly collection: string;
      readonly includeCopies: string;
      readonly priority: string;
      readonly interval: string;
      readonly schedule: string;
      readonly timeZone: string;
      readonly jitter: string;
      readonly window: string;
      readonly minCopies: string;
      readonly targetCopies: string;
      readonly maxCopies: string;
      readonly bandwidth: string;
      readonly dailyQuota: string;
      readonly concurrency: string;
      readonly maxItemSize: string;
      readonly backoffMin: string;
      readonly backoffMax: string;
      readonly deadline: string;
    };
    readonly choices: {
      readonly includeCopies: {
        readonly false: string;
        readonly true: string;
      };
      readonly direction: {
        readonly Pull: string;
        readonly Announce: string;
        readonly Both: string;
      };
      readonly mode: {
        readonly Enforce: string;
        readonly DryRun: string;
      };
      readonly verification: {
        readonly Digest: string;
        readonly Full: string;
      };
      readonly conflict: {
        readonly KeepBoth: string;
        readonly KeepLocal: string;
        readonly KeepRemote: string;
      };
    };
  };
  readonly previews: {
    readonly heading: string;
    readonly captures: (captures: number, isCut: boolean) => string;
    readonly on: (day: string) => string;
    readonly between: (first: string, last: string) => string;
    readonly revisits: (revisits: number, isCut: boolean) => string;
    readonly revisitsUnknown: string;
    readonly files: (files: number, bytes: number) => string;
    readonly shown: (captures: number, isCut: boolean, name: string, audience: string) => string;
    readonly shownUncounted: (name: string, audience: string) => string;
    readonly audiences: {
      readonly everyone: string;
      readonly peers: string;
      readonly "trusted-peers": string;
      readonly networks: string;
      readonly users: string;
    };
    readonly notes: {
      readonly "withdrawn-from": (name: string) => string;
      readonly "erased-from": (name: string) => string;
      readonly "still-in": (name: string) => string;
      readonly "other-file": (file: string, name?: string) => string;
      readonly "other-files-cut": () => string;
      readonly "comment-shortened": (end: string) => string;
      readonly "partly-hidden": (all: string) => string;
      readonly "future-captures": () => string;
      readonly quotations: () => string;
      readonly "files-restricted": () => string;
      readonly "other-copies": () => string;
      readonly "kept-in-trash": () => string;
      readonly "erased-from-trash": () => string;
      readonly "attached-erased": (records: string) => string;
      readonly "same-content": (addresses: string) => string;
      readonly "files-rewritten": (count: string) => string;
      readonly "files-replaced": (count: string) => string;
      readonly "dates-restart": () => string;
      readonly "future-erased": () => string;
      readonly "crawls-skip": () => string;
      readonly "erasure-ends": (reason: string) => string;
      readonly "bytes-erased": (until?: string) => string;
      readonly "bytes-remain": (source: string) => string;
      readonly "fewer-readers": (name: string) => string;
      readonly "collection-deleted": (name: string) => string;
      readonly "tags-deleted": (tagged: string) => string;
      readonly "intake-stops": () => string;
      readonly "copies-kept": () => string;
      readonly "copy-promised": (name: string) => string;
      readonly "copy-stays": (name: string) => string;
      readonly "mirror-kept": () => string;
      readonly "holders-released": (count: string) => string;
      readonly "fewer-copies": () => string;
      readonly "needs-promises": () => string;
      readonly "in-place-unserved": () => string;
      readonly "peer-refused": (name: string) => string;
      readonly "site-description-deleted": (name: string) => string;
      readonly "crawl-goes-on": (name: string) => string;
      readonly "sites-go-on": (collection: string) => string;
      readonly "token-revoked": (name: string) => string;
      readonly "entry-removed": (name: string) => string;
      readonly "approval-withdrawn": (name: string) => string;
      readonly "member-removed": (name: string) => string;
      readonly "removal-confirmed": (name: string) => string;
      readonly "removal-agreed": (name: string) => string;
      readonly "mirrors-close": (title?: string) => string;
      readonly "adoption-possible": () => string;
      readonly adopted: (title: string) => string;
      readonly "holders-confirm": () => string;
      readonly "group-left": (name: string) => string;
      readonly "group-abandoned": (name: string) => string;
      readonly "taken-from-group": (name: string) => string;
      readonly "becomes-mirror": (name: string) => string;
      readonly "site-care-ends": (name: string) => string;
      readonly "site-stopped": (name: string) => string;
      readonly "site-descriptions-lost": (name: string) => string;
      readonly "handed-over": (name: string) => string;
      readonly "settings-apply": (name: string) => string;
      readonly "restore-ended": (name: string) => string;
      readonly "withdrawn-at-mirrors": (count: string) => string;
      readonly "taken-down": (name: string) => string;
      readonly "withdrawn-for": (reason: string) => string;
      readonly "collection-returns": (name: string) => string;
      readonly "more-visible": () => string;
      readonly "source-overruled": () => string;
      readonly "new-custodian": (name: string) => string;
      readonly "new-group": (name: string) => string;
    };
    readonly atPartners: string;
    readonly partners: {
      readonly hides: string;
      readonly erases: string;
      readonly closes: string;
      readonly "stops-following": string;
      readonly "keeps-copy": string;
      readonly asked: string;
      readonly "not-followed": string;
      readonly "loses-copy": string;
      readonly "loses-file": string;
      readonly "stops-crawling": string;
      readonly "keeps-crawling": string;
      readonly reassigns: string;
      readonly unknown: string;
    };
    readonly canUndo: string;
    readonly needsConsent: string;
    readonly unlessErased: string;
    readonly cannotUndo: string;
    readonly onlyFromPartners: string;
    readonly onlyFromBackups: string;
    readonly onlyFromCopies: string;
    readonly nothing: string;
    readonly removed: {
      readonly title: string;
      readonly last: (files: number) => string;
      readonly promised: (files: number) => string;
      readonly until: (file: string, day: string) => string;
      readonly more: (files: number) => string;
      readonly cut: string;
      readonly proceed: string;
    };
    readonly confirm: string;
    readonly cancel: string;
    readonly questions: {
      readonly adopt: (name: string) => string;
      readonly yield: () => string;
      readonly confirmAdoption: () => string;
      readonly erase: (name: string) => string;
      readonly block: (name: string) => string;
      readonly change: (name: string) => string;
      readonly endRestore: (name: string) => string;
      readonly handOver: (name: string) => string;
      readonly leave: (name: string) => string;
      readonly unapprove: (name: string) => string;
      readonly remove: (name: string) => string;
      readonly reopen: (name: string) => string;
      readonly erasePage: (name: string) => string;
      readonly restore: (name: string) => string;
      readonly restrict: (name: string) => string;
      readonly revoke: (name: string) => string;
      readonly withdraw: (name: string) => string;
    };
  };
  readonly relay: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly introduction: string;
    readonly isOn: (bandwidth: string) => string;
    readonly isOff: string;
    readonly enabled: string;
    readonly bandwidth: string;
    readonly bandwidthHint: string;
    readonly badBandwidth: string;
    readonly otherOwner: string;
    readonly save: string;
    readonly peers: string;
    readonly noPeers: string;
    readonly columns: readonly [string, string, string];
  };
  readonly replay: {
    readonly title: (url: string, day: string) => string;
    readonly frame: string;
    readonly archived: string;
    readonly address: string;
    readonly go: string;
    readonly captures: string;
    readonly previous: string;
    readonly next: string;
    readonly allCaptures: string;
    readonly otherQuery: string;
    readonly withoutQuery: string;
    readonly truncated: string;
    readonly heldBy: string;
    readonly limited: string;
    readonly limits: string;
    readonly change: string;
    readonly compare: string;
    readonly watch: string;
    readonly more: string;
    readonly options: string;
    readonly missing: string;
    readonly captureClock: string;
    readonly presentClock: string;
    readonly cite: string;
    readonly about: string;
    readonly download: string;
    readonly downloadHint: string;
    readonly openPdf: string;
    readonly print: string;
    readonly printHint: string;
    readonly withoutScripts: string;
  };
  readonly restore: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly introduction: Html;
    readonly nodeId: (id: Part) => Html;
    readonly address: string;
    readonly addressHint: string;
    readonly mirrorId: string;
    readonly mirrorIdHint: string;
    readonly key: string;
    readonly keyHint: string;
    readonly passphrase: string;
    readonly space: string;
    readonly spaceHint: string;
    readonly badSpace: string;
    readonly groups: {
      readonly heading: string;
      readonly member: (group: Part) => Html;
      readonly coordinator: (group: Part) => Html;
      readonly space: (size: string) => string;
      readonly noSpace: string;
      readonly missing: (group: string) => string;
      readonly question: (group: string) => string;
      readonly hint: string;
      readonly approve: string;
    };
    readonly submit: string;
    readonly refused: (reason: Part) => Html;
    readonly done: string;
    readonly states: {
      readonly Reading: string;
      readonly Blocked: string;
      readonly Copying: string;
      readonly Restored: string;
    };
    readonly files: (here: string, all: string) => string;
    readonly holders: string;
    readonly untrusted: (id: Part) => Html;
    readonly end: string;
    readonly closed: (link: string) => Html;
    readonly closedBecause: (title: string) => string;
    readonly rulesUnknown: (title: string) => string;
    readonly setRules: string;
    readonly reopen: string;
    readonly refresh: string;
    readonly another: string;
    readonly rebuild: string;
    readonly takenDown: {
      readonly heading: string;
      readonly introduction: string;
      readonly files: (name: string) => string;
    };
    readonly deleted: {
      readonly reason: (reason: string) => string;
      readonly heading: string;
      readonly introduction: string;
      readonly collection: (name: string) => string;
      readonly files: (name: string) => string;
      readonly holder: (name: string, files: number) => string;
      readonly holders: (names: string) => string;
      readonly keptIn: {
        readonly trash: string;
        readonly backups: string;
      };
      readonly backupProblem: (reason: Part) => Html;
      readonly missing: (files: number) => string;
      readonly inDoubt: string;
      readonly leftOut: (names: string) => string;
      readonly noHolder: string;
      readonly hint: string;
      readonly recover: string;
      readonly unknownDate: string;
      readonly recoverFile: string;
      readonly columns: readonly [string, string];
    };
  };
  readonly search: {
    readonly heading: (query: string) => string;
    readonly invalid: (reason: Part) => Html;
    readonly taggedFiles: string;
    readonly moreFiles: (files: number) => string;
    readonly urlFound: string;
    readonly lastCaptured: (collection: string, date: Part) => Html;
    readonly prefix: (query: string) => Html;
    readonly listPrefix: string;
    readonly allCaptures: string;
    readonly suggestion: (link: Part) => Html;
    readonly noMore: string;
    readonly nothing: string;
    readonly timedOut: string;
    readonly unfinished: string;
    readonly ownTimedOut: string;
    readonly timelines: string;
    readonly notAllSearched: string;
    readonly opening: string;
    readonly indexing: (collections: string) => string;
    readonly unindexed: (collections: string) => string;
    readonly unindexedUnlisted: string;
    readonly withoutFullText: (collections: string) => string;
    readonly noSyntax: (words: string) => Html;
    readonly noWildcard: (words: string) => Html;
    readonly readAs: (query: string) => Html;
    readonly inexact: (archives: Part) => Html;
    readonly unsupported: (archives: Part) => Html;
    readonly retry: string;
    readonly tips: Html;
    readonly pages: (pages: number) => string;
    readonly atLeast: (pages: string) => string;
    readonly about: (pages: string) => string;
    readonly estimate: (count: string) => string;
    readonly localOnly: string;
    readonly searched: (archives: string) => string;
    readonly nothingSearched: string;
    readonly missing: (archives: string) => string;
    readonly incomplete: string;
    readonly self: string;
    readonly selfLabel: string;
    readonly otherArchives: (archives: number) => string;
    readonly archives: (archives: number) => string;
    readonly resultsHere: (results: number) => string;
    readonly covered: string;
    readonly collections: (collections: number) => string;
    readonly searchedCollections: (collections: string) => string;
    readonly searchedCopies: (collections: string, archives: Part) => Html;
    readonly indexed: (pages: string) => string;
    readonly captures: (captures: number) => string;
    readonly years: (first: string, last: string) => string;
    readonly inCollection: (collection: string) => string;
    readonly heldBy: (archives: Part) => Html;
    readonly alsoHeldBy: (archives: Part) => Html;
    readonly outOfReach: string;
    readonly similar: (pages: number) => string;
    readonly activeFilters: string;
    readonly removeFilter: (filter: string) => string;
    readonly filters: string;
    readonly facets: {
      readonly host: string;
      readonly type: string;
      readonly language: string;
      readonly collection: string;
    };
    readonly types: {
      readonly page: string;
      readonly document: string;
      readonly spreadsheet: string;
      readonly presentation: string;
      readonly book: string;
      readonly feed: string;
      readonly text: string;
      readonly image: string;
      readonly audio: string;
      readonly video: string;
      readonly file: string;
    };
    readonly commonest: (values: number) => string;
    readonly downloads: (csv: string, warc: string) => Html;
    readonly limit: (hits: string) => string;
    readonly limitOfExporters: (hits: string) => string;
    readonly paging: string;
    readonly previous: string;
    readonly next: string;
    readonly range: (first: string, last: string) => string;
    readonly lastPage: (hits: string) => string;
    readonly order: string;
    readonly orders: {
      readonly relevance: string;
      readonly newest: string;
      readonly oldest: string;
    };
    readonly partlySorted: string;
    readonly heldBack: string;
    readonly byYear: string;
    readonly chooseYear: string;
    readonly inYear: (year: string, pages: string) => string;
    readonly bounds: {
      readonly from: (date: string) => string;
      readonly to: (date: string) => string;
    };
  };
  readonly siteCare: {
    readonly states: {
      readonly new: string;
      readonly fine: string;
      readonly incomplete: string;
      readonly unreachable: string;
      readonly blocked: string;
      readonly moved: string;
      readonly replaced: string;
    };
    readonly remedies: {
      readonly follow: string;
      readonly browser: string;
      readonly stop: string;
      readonly accept: string;
      readonly hide: string;
    };
    readonly fine: (pages: number) => string;
    readonly causes: {
      readonly "no-response": (code: string) => string;
      readonly privateAddress: string;
      readonly error: (status: string) => string;
      readonly "redirect-loop": string;
      readonly robots: string;
      readonly excluded: string;
      readonly refused: (status: string) => string;
      readonly login: string;
      readonly "bot-check": string;
      readonly consent: string;
      readonly redirect: (url: string) => string;
      readonly uncomparedRedirect: (url: string) => string;
      readonly "redirect-to-other-content": (url: string) => string;
      readonly "other-content": string;
      readonly "needs-browser": string;
      readonly "browser-failed": string;
      readonly "failed-resources": (failed: number, all: number) => string;
      readonly "failed-pages": (failed: number, all: number) => string;
      readonly limit: (pages: number) => string;
      readonly "not-found-page": string;
      readonly notice: string;
      readonly spam: string;
      readonly "fewer-pages": (now: number, normal: number) => string;
      readonly "dead-pages": (now: number, normal: number) => string;
      readonly "less-text": (percent: number) => string;
      readonly "fewer-documents": (now: number, normal: number) => string;
      readonly "fewer-pictures": (now: number, normal: number) => string;
      readonly "menu-left-out": (url: string) => string;
      readonly "taken-down": string;
    };
    readonly reasons: {
      readonly robots: string;
      readonly login: string;
      readonly "not-found": string;
      readonly various: string;
    };
    readonly decision: {
      readonly subject: string;
      readonly happened: (sites: number) => string;
      readonly follows: string;
    };
  };
  readonly siteAddress: {
    readonly title: string;
    readonly several: string;
    readonly label: string;
    readonly hint: string;
    readonly preview: string;
    readonly cancel: string;
    readonly effects: string;
    readonly open: string;
    readonly coversHost: (address: string) => string;
    readonly coversFolder: (address: string) => string;
    readonly coversPage: (address: string) => string;
    readonly ownHost: string;
    readonly toHomePage: string;
    readonly otherHost: string;
    readonly continued: string;
    readonly replaced: string;
    readonly sameSite: string;
    readonly known: string;
    readonly losesPermissions: string;
    readonly losesNetworks: string;
    readonly keepNetworks: (host: string) => string;
    readonly keepNetworksHint: string;
    readonly declared: string;
    readonly noProposal: string;
  };
  readonly siteReport: {
    readonly title: string;
    readonly period: (from: string, to: string) => string;
    readonly from: string;
    readonly to: string;
    readonly show: string;
    readonly invalidPeriod: string;
    readonly lastYear: string;
    readonly csv: string;
    readonly updating: string;
    readonly sites: string;
    readonly added: string;
    readonly gone: string;
    readonly moved: string;
    readonly blocked: string;
    readonly captures: string;
    readonly bytes: string;
    readonly site: string;
    readonly state: string;
    readonly since: string;
    readonly addedOn: string;
    readonly bySite: string;
    readonly other: string;
    readonly method: string;
    readonly copies: (day: string) => string;
    readonly forAdministrators: string;
    readonly holder: string;
    readonly self: string;
    readonly verified: string;
    readonly verifiedHint: string;
    readonly size: string;
  };
  readonly siteList: {
    readonly sites: string;
    readonly total: (sites: number) => string;
    readonly range: (from: number, to: number, total: number) => string;
    readonly captures: (captures: number) => string;
    readonly pageCaptures: (captures: number) => string;
    readonly featured: string;
    readonly filter: {
      readonly label: string;
      readonly words: string;
      readonly year: string;
      readonly anyYear: string;
    };
    readonly sort: string;
    readonly orders: {
      readonly featured: string;
      readonly title: string;
      readonly captures: string;
      readonly newest: string;
      readonly oldest: string;
    };
    readonly apply: string;
    readonly showAll: string;
    readonly searchText: (q: string) => string;
    readonly none: string;
    readonly noMatch: string;
    readonly updating: string;
    readonly unavailable: string;
    readonly matches: {
      readonly heading: string;
      readonly incomplete: string;
      readonly more: (sites: number) => string;
      readonly limit: (sites: number) => string;
    };
    readonly paging: {
      readonly label: string;
      readonly previous: string;
      readonly next: string;
      readonly page: (page: number) => string;
    };
    readonly site: {
      readonly path: string;
      readonly open: string;
      readonly openOf: (day: string) => string;
      readonly mayDiffer: string;
      readonly permalink: string;
      readonly continuesAt: string;
      readonly earlierAt: string;
      readonly download: string;
      readonly downloadHint: string;
      readonly downloadFrom: string;
      readonly downloadTo: string;
      readonly downloadFile: string;
      readonly creator: string;
      readonly subjects: string;
      readonly language: string;
      readonly rights: string;
      readonly searchHost: (host: string) => string;
      readonly calendar: string;
      readonly addresses: string;
      readonly edit: string;
      readonly first: string;
      readonly last: string;
      readonly pages: string;
      readonly captures: string;
      readonly searchLabel: string;
      readonly search: string;
      readonly timeline: string;
      readonly years: string;
      readonly latestYears: (years: number) => string;
      readonly mainPages: string;
      readonly unknown: string;
      readonly notListed: string;
    };
    readonly notes: {
      readonly host: string;
      readonly heading: (host: string) => string;
      readonly siteTitle: string;
      readonly titleHint: string;
      readonly description: string;
      readonly show: string;
      readonly shown: {
        readonly featured: string;
        readonly listed: string;
        readonly unlisted: string;
      };
      readonly showHint: string;
      readonly save: string;
      readonly reset: string;
    };
  };
  readonly siteTable: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly matching: (count: number) => string;
    readonly count: (count: number) => string;
    readonly none: string;
    readonly legend: string;
    readonly done: (count: number) => string;
    readonly unchanged: string;
    readonly after: {
      readonly import: string;
      readonly crawl: string;
      readonly browser: string;
      readonly follow: string;
      readonly accept: string;
      readonly stop: string;
      readonly hide: string;
      readonly ask: string;
    };
    readonly singlePage: {
      readonly note: string;
      readonly heading: (count: number) => string;
      readonly importHint: string;
    };
    readonly add: string;
    readonly export: string;
    readonly dublinCore: string;
    readonly report: string;
    readonly crawlNow: string;
    readonly crawlWithTraps: string;
    readonly remove: string;
    readonly onlyAddresses: Html;
    readonly columns: {
      readonly title: string;
      readonly state: string;
      readonly pages: string;
      readonly "last-good": string;
      readonly frequency: string;
      readonly "next-crawl": string;
      readonly bytes: string;
    };
    readonly frequencies: {
      readonly never: string;
      readonly once: string;
      readonly daily: string;
      readonly weekly: string;
      readonly monthly: string;
      readonly quarterly: string;
      readonly yearly: string;
    };
    readonly filter: {
      readonly words: string;
      readonly any: string;
      readonly attention: string;
      readonly apply: string;
      readonly noMatch: string;
    };
    readonly state: {
      readonly since: (day: Part) => Html;
      readonly openTarget: string;
      readonly compare: string;
      readonly acceptGaps: string;
      readonly accepted: string;
      readonly unconfirmed: string;
      readonly hidden: string;
      readonly closed: string;
      readonly withdrawals: string;
      readonly asked: string;
      readonly visible: string;
      readonly stopAlone: string;
      readonly waiting: string;
      readonly running: string;
    };
    readonly runs: {
      readonly heading: string;
      readonly hint: string;
      readonly before: (pages: number) => string;
      readonly requested: (pages: number, failedPages: number, files: number, failedFiles: number, missingFiles: number) => string;
      readonly open: string;
      readonly trap: (links: number, pages: number) => string;
      readonly noCapture: string;
      readonly failed: string;
      readonly missing: string;
      readonly noComparison: string;
    };
    readonly bulk: {
      readonly tick: (site: string) => string;
      readonly all: (count: number) => string;
      readonly label: string;
      readonly choose: string;
      readonly apply: string;
      readonly lacksChoice: string;
    };
    readonly fields: {
      readonly url: string;
      readonly title: string;
      readonly description: string;
      readonly creator: string;
      readonly subjects: string;
      readonly language: string;
      readonly rights: string;
      readonly continuesAt: string;
      readonly privateNote: string;
      readonly frequency: string;
      readonly show: string;
      readonly startPage: string;
      readonly browser: string;
      readonly linkedPages: string;
      readonly depth: string;
      readonly exclude: string;
      readonly maxPages: string;
      readonly maxSize: string;
      readonly maxTime: string;
      readonly ignoreRobots: string;
      readonly privateNetworks: string;
    };
    readonly acceptance: {
      readonly title: string;
      readonly effect: string;
      readonly confirm: string;
      readonly cancel: string;
    };
    readonly takeover: {
      readonly ask: string;
      readonly askEffect: string;
      readonly caution: string;
      readonly reason: string;
      readonly defaultReason: string;
      readonly happened: (site: string, collection: string) => string;
      readonly follows: string;
      readonly keep: string;
    };
    readonly form: {
      readonly public: string;
      readonly private: string;
      readonly allDates: string;
      readonly live: string;
      readonly download: string;
      readonly subjectsHint: string;
      readonly continuesAtHint: string;
      readonly changeAddress: string;
      readonly foreignStart: (field: string, site: string) => string;
      readonly otherAddress: (link: Part) => Html;
      readonly languageHint: string;
      readonly limitHint: (example: string) => string;
      readonly frequencyHint: string;
      readonly robotsHint: string;
    };
    readonly fromCrawl: {
      readonly frequency: string;
      readonly same: string;
      readonly submit: string;
      readonly hint: string;
    };
    readonly import: {
      readonly title: string;
      readonly introduction: string;
      readonly newCollection: Html;
      readonly file: string;
      readonly fileHint: string;
      readonly cells: string;
      readonly frequencyHint: string;
      readonly previewAgain: string;
      readonly repeated: (count: number) => string;
      readonly markedPrivate: (count: number) => string;
      readonly preview: string;
      readonly previewTitle: string;
      readonly counts: (added: number, changed: number, unchanged: number) => string;
      readonly resumed: (count: number) => string;
      readonly effect: string;
      readonly columns: string;
      readonly ignored: string;
      readonly ignoredHint: string;
      readonly ignoredSheets: string;
      readonly results: {
        readonly added: (count: number) => string;
        readonly changed: (count: number) => string;
        readonly invalid: (count: number) => string;
      };
      readonly line: string;
      readonly problem: string;
      readonly values: string;
      readonly cleared: string;
      readonly nothing: string;
      readonly confirm: string;
      readonly confirmValid: string;
      readonly back: string;
    };
  };
  readonly sites: {
    readonly title: string;
    readonly complete: string;
    readonly noneRequested: string;
    readonly missing: string;
    readonly substituted: string;
    readonly unchecked: string;
    readonly check: string;
    readonly back: string;
    readonly noSite: string;
    readonly toArchive: string;
    readonly document: string;
    readonly openDocument: string;
  };
  readonly sources: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly introduction: string;
    readonly empty: string;
    readonly checking: (sources: number) => string;
    readonly add: string;
    readonly noFolders: Html;
    readonly types: {
      readonly folder: string;
      readonly urls: string;
      readonly s3: string;
      readonly azure: string;
      readonly wasapi: string;
    };
    readonly states: {
      readonly checking: string;
      readonly current: string;
      readonly incomplete: string;
      readonly failed: string;
      readonly waiting: string;
    };
    readonly into: (collection: string) => string;
    readonly imported: (files: number) => string;
    readonly unchecked: string;
    readonly checked: (time: Part) => Html;
    readonly next: (time: Part) => Html;
    readonly checkNow: string;
    readonly newSource: (type: string) => string;
    readonly editSource: (name: string) => string;
    readonly collection: string;
    readonly storage: string;
    readonly storages: {
      readonly "": string;
      readonly inPlace: string;
      readonly copy: string;
    };
    readonly storageHint: string;
    readonly inPlace: {
      readonly states: {
        readonly unreachable: string;
        readonly loading: string;
        readonly copying: string;
        readonly copyFailed: string;
      };
      readonly served: (files: number, size: string) => string;
      readonly progress: string;
      readonly indexed: (done: string, total: string) => string;
      readonly share: (done: string, total: string) => string;
      readonly left: (time: string) => string;
      readonly timeUnknown: string;
      readonly toCopy: (files: number, size: string) => string;
      readonly copied: string;
      readonly changed: (files: number) => string;
      readonly missing: (files: number) => string;
      readonly growing: (files: number) => string;
      readonly outage: string;
      readonly lost: string;
    };
    readonly schedule: string;
    readonly schedules: {
      readonly "": string;
      readonly hourly: string;
      readonly daily: string;
      readonly weekly: string;
      readonly custom: string;
    };
    readonly cron: string;
    readonly cronHint: string;
    readonly timeZone: string;
    readonly timeZoneHint: string;
    readonly service: string;
    readonly serviceHints: {
      readonly s3: string;
      readonly azure: string;
      readonly wasapi: string;
    };
    readonly addressing: string;
    readonly addressings: {
      readonly "": string;
      readonly VirtualHost: string;
    };
    readonly none: string;
    readonly fields: {
      readonly subfolder: {
        readonly label: string;
      };
      readonly urls: {
        readonly label: string;
        readonly hint: string;
      };
      readonly sourceCollection: {
        readonly label: string;
      };
      readonly bucket: {
        readonly label: string;
      };
      readonly prefix: {
        readonly label: string;
      };
      readonly region: {
        readonly label: string;
      };
      readonly credentials: {
        readonly label: string;
        readonly hint: string;
      };
    };
  };
  readonly status: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly title: string;
    readonly heading: string;
    readonly attention: string;
    readonly technical: string;
    readonly sameCause: (more: number) => string;
    readonly allWell: string;
    readonly severities: {
      readonly error: string;
      readonly warning: string;
    };
    readonly areas: {
      readonly storage: string;
      readonly collections: string;
      readonly search: string;
      readonly collecting: string;
      readonly federation: string;
      readonly backups: string;
      readonly replicas: string;
      readonly configuration: string;
      readonly monitoring: string;
    };
    readonly unchecked: {
      readonly name: (source: string) => string;
      readonly state: string;
    };
    readonly nextStep: string;
    readonly more: (items: number) => string;
    readonly howToChange: string;
    readonly inKubernetes: string;
    readonly inFile: string;
    readonly node: {
      readonly heading: string;
      readonly version: (version: string) => string;
      readonly id: (id: Part) => Html;
      readonly phases: {
        readonly Starting: string;
        readonly Serving: string;
        readonly Draining: string;
        readonly Degraded: string;
      };
      readonly nearlyFull: string;
      readonly bucket: string;
      readonly folder: string;
      readonly available: string;
      readonly unavailable: string;
      readonly unchecked: string;
    };
    readonly replay: {
      readonly heading: string;
      readonly readers: string;
      readonly modes: {
        readonly SiteHosts: {
          readonly state: string;
          readonly reason: string;
        };
        readonly ReplayHost: {
          readonly state: string;
          readonly reason: string;
          readonly nextStep: string;
        };
        readonly Rewriting: {
          readonly state: string;
          readonly reason: string;
          readonly nextStep: string;
        };
      };
    };
    readonly peers: {
      readonly heading: string;
      readonly empty: string;
      readonly noAddress: string;
      readonly states: {
        readonly alive: string;
        readonly suspect: string;
        readonly dead: string;
        readonly unknown: string;
      };
      readonly routes: {
        readonly direct: string;
        readonly tunnel: string;
        readonly reverse: string;
        readonly relay: string;
      };
      readonly failed: string;
      readonly suspended: string;
      readonly blocked: string;
      readonly identified: string;
      readonly identifiedStep: string;
      readonly pending: string;
      readonly pendingStep: string;
      readonly lostStep: string;
      readonly givenUpStep: string;
      readonly banned: string;
      readonly bannedStep: (until: Part) => Html;
      readonly steps: {
        readonly DialFailed: string;
        readonly TLSFailed: string;
        readonly IdentityMismatch: string;
        readonly PinMismatch: string;
        readonly AddressForbidden: string;
        readonly ProtocolTooOld: string;
        readonly ProtocolTooNew: string;
        readonly NotAdmitted: string;
      };
    };
    readonly copies: {
      readonly heading: string;
      readonly empty: string;
      readonly policy: (name: string) => string;
      readonly target: (policy: string, collection: string, peer: string) => string;
      readonly transfer: (policy: string, collection: string) => string;
      readonly copyAtPeer: (collection: string, peer: string) => string;
      readonly restricted: string;
      readonly restrictedReason: string;
      readonly restrictedStep: string;
      readonly convertStep: string;
      readonly stoppedPeerReason: string;
      readonly stoppedPeerStep: string;
      readonly idle: string;
      readonly idleReason: string;
      readonly mirrored: string;
      readonly mirroredReason: (names: string) => string;
      readonly paused: string;
      readonly peerBlocked: (peer: string) => string;
      readonly peerSuspended: (peer: string) => string;
      readonly unknownCollection: string;
      readonly unknownCollectionReason: (names: string) => string;
      readonly unknownCollectionStep: string;
      readonly progress: (held: number, wanted: number) => string;
      readonly remaining: (size: string) => string;
      readonly dryRun: string;
      readonly wouldCopy: (files: number, size: string) => string;
      readonly dryRunIncomplete: string;
      readonly states: {
        readonly Pending: string;
        readonly Synced: string;
        readonly Syncing: string;
        readonly Incomplete: string;
        readonly Failed: string;
      };
      readonly reasons: {
        readonly queued: string;
        readonly transferring: string;
        readonly verifying: string;
        readonly "holder-offline": string;
        readonly "no-holder": string;
        readonly refused: string;
        readonly banned: string;
        readonly "too-large": string;
        readonly "disk-reserve": string;
        readonly "collection-quota": string;
        readonly "access-wider": string;
        readonly corrupt: string;
        readonly disputed: string;
        readonly quota: string;
        readonly "not-an-archive": string;
        readonly unsound: string;
        readonly "bad-schedule": string;
        readonly "window-closed": string;
        readonly "placed-elsewhere": string;
        readonly "standing-by": string;
        readonly "not-selected": string;
        readonly unsigned: string;
        readonly "no-record": string;
        readonly deadline: string;
        readonly failed: string;
      };
      readonly steps: {
        readonly "holder-offline": string;
        readonly "no-holder": string;
        readonly refused: string;
        readonly "too-large": string;
        readonly "disk-reserve": string;
        readonly "collection-quota": string;
        readonly "access-wider": string;
        readonly corrupt: string;
        readonly disputed: string;
        readonly "bad-schedule": string;
        readonly failed: string;
      };
    };
    readonly backlog: {
      readonly heading: string;
      readonly files: (files: number) => string;
      readonly state: string;
      readonly left: (time: string) => string;
      readonly timeUnknown: string;
      readonly reason: string;
    };
    readonly damaged: {
      readonly heading: string;
      readonly empty: string;
      readonly state: string;
      readonly missing: string;
      readonly either: string;
      readonly missingReason: string;
      readonly reason: string;
      readonly step: string;
      readonly moreStep: Html;
    };
    readonly backup: {
      readonly heading: string;
      readonly empty: string;
      readonly name: string;
      readonly none: string;
      readonly results: {
        readonly Succeeded: string;
        readonly Failed: string;
      };
      readonly running: string;
      readonly begun: (time: Part) => Html;
      readonly lastSuccess: (time: Part) => Html;
      readonly step: string;
      readonly drill: {
        readonly name: string;
        readonly untested: string;
        readonly shown: (time: Part, backup: Part) => Html;
        readonly sample: (sampled: string, files: string, size: string) => string;
        readonly replayed: (count: string) => string;
        readonly step: string;
        readonly start: string;
        readonly running: string;
      };
      readonly bucket: string;
      readonly folder: string;
      readonly start: string;
      readonly inProgress: string;
      readonly unusable: string;
      readonly bucketStep: string;
      readonly uncontinued: string;
      readonly files: (count: string) => string;
      readonly uncontinuedReason: string;
      readonly uncontinuedStep: string;
    };
    readonly certificates: {
      readonly heading: string;
      readonly tls: string;
      readonly delegation: string;
      readonly valid: string;
      readonly expiring: string;
      readonly expired: string;
      readonly until: (date: Part) => Html;
      readonly reason: string;
      readonly stepInKubernetes: string;
      readonly step: Html;
    };
    readonly config: {
      readonly name: (path: string) => string;
      readonly unknown: string;
      readonly ignored: string;
      readonly roleDisabled: string;
      readonly closed: (collections: string) => string;
      readonly ambiguousAge: (age: string, collection: string) => string;
      readonly step: string;
      readonly stepInKubernetes: string;
    };
    readonly invalid: {
      readonly name: (kind: string, entry: string) => string;
      readonly role: (role: string) => string;
      readonly noGroup: string;
      readonly state: string;
      readonly kept: string;
      readonly ignored: string;
      readonly steps: {
        readonly file: string;
        readonly operator: string;
        readonly peer: string;
        readonly group: string;
        readonly user: string;
      };
    };
    readonly unreviewed: {
      readonly state: string;
      readonly reason: string;
      readonly step: string;
    };
    readonly misdated: {
      readonly name: (url: string) => string;
      readonly state: string;
      readonly reason: string;
      readonly step: string;
    };
    readonly tasks: {
      readonly requests: string;
      readonly undecided: (requests: number) => string;
      readonly requestsStep: string;
      readonly crawl: (name: string) => string;
      readonly crawlFailed: string;
      readonly loginHeld: string;
      readonly loginPublished: string;
      readonly loginStep: string;
      readonly crawlStep: string;
      readonly session: (name: string) => string;
      readonly sessionUnusable: string;
      readonly sessionStep: string;
    };
  };
  readonly tags: {
    readonly title: string;
    readonly heading: (subject: Part) => Html;
    readonly label: string;
    readonly hint: string;
    readonly save: string;
    readonly saved: string;
    readonly overLimit: (tags: number, characters: number) => string;
    readonly allOf: (collection: string) => string;
    readonly all: string;
    readonly empty: string;
    readonly file: (name: string) => string;
    readonly tagged: (items: number) => string;
    readonly search: string;
  };
  readonly takedownRecords: {
    readonly title: string;
    readonly checked: (time: string) => string;
    readonly archive: (nodeId: string) => string;
    readonly back: string;
    readonly unknown: string;
    readonly unnamed: string;
    readonly otherFiles: string;
    readonly files: string;
    readonly summary: {
      readonly heading: string;
      readonly subject: string;
      readonly subjects: (first: string, more: number) => string;
      readonly files: (all: number, erased: number) => string;
    };
    readonly waits: {
      readonly heading: string;
      readonly work: string;
      readonly file: string;
      readonly moreFiles: (more: number) => string;
      readonly confirmation: (name: string) => string;
      readonly overruled: (name: string) => string;
      readonly consent: (name: string) => string;
      readonly backups: string;
      readonly lifted: string;
      readonly nothing: string;
    };
    readonly labels: {
      readonly collection: string;
      readonly period: string;
      readonly state: string;
      readonly at: string;
      readonly author: string;
      readonly reason: string;
      readonly first: string;
      readonly erasure: string;
      readonly completed: string;
      readonly erasedFile: string;
      readonly waitingFile: string;
      readonly copy: string;
      readonly stillIn: string;
    };
    readonly states: {
      readonly hidden: string;
      readonly erased: string;
      readonly lifted: string;
    };
    readonly holders: {
      readonly heading: string;
      readonly hidden: string;
      readonly overruled: string;
      readonly "reportedly-erased": string;
      readonly lifted: string;
      readonly unknown: string;
      readonly none: string;
      readonly liftedHint: string;
      readonly hint: string;
    };
    readonly backups: {
      readonly heading: string;
      readonly "not-configured": string;
      readonly none: string;
      readonly kept: string;
      readonly unknown: string;
      readonly named: (name: string) => string;
    };
    readonly remains: {
      readonly heading: string;
      readonly journal: string;
      readonly fragments: string;
      readonly sources: string;
      readonly "bucket-versions": string;
      readonly snapshots: string;
      readonly proxies: string;
      readonly "policy-copies": string;
      readonly quotations: string;
    };
  };
  readonly tokens: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly title: string;
    readonly introduction: Html;
    readonly empty: string;
    readonly created: string;
    readonly share: string;
    readonly roles: {
      readonly reader: string;
      readonly contributor: string;
      readonly administrator: string;
    };
    readonly expired: (date: Part) => Html;
    readonly expires: (date: Part) => Html;
    readonly expiresSoon: string;
    readonly expiring: (count: number, day: string) => string;
    readonly replace: string;
    readonly shortened: (day: string) => string;
    readonly suspended: string;
    readonly createdBy: (author: string) => string;
    readonly revoke: string;
    readonly revokeNamed: (name: string) => string;
    readonly newToken: string;
    readonly name: string;
    readonly role: string;
    readonly scope: string;
    readonly wholeArchive: string;
    readonly days: string;
    readonly endsWithIssuer: (date: Part) => Html;
    readonly cannotIssue: string;
    readonly roleTooHigh: string;
    readonly create: string;
  };
  readonly toolbar: {
    readonly label: string;
    readonly archived: string;
    readonly previous: string;
    readonly next: string;
    readonly allCaptures: string;
    readonly change: string;
    readonly compare: string;
    readonly watch: string;
    readonly more: string;
    readonly heldBy: string;
    readonly otherUrl: string;
    readonly lastWorking: string;
    readonly trial: string;
    readonly truncated: string;
    readonly unreadable: string;
    readonly variant: string;
    readonly otherRequest: string;
    readonly otherPicture: string;
    readonly otherData: string;
    readonly missing: string;
    readonly captureClock: string;
    readonly presentClock: string;
    readonly cite: string;
    readonly about: string;
    readonly hide: string;
  };
  readonly transfers: {
    readonly label: string;
    readonly files: (done: string, total: string) => string;
    readonly bytes: (done: string, total: string) => string;
    readonly left: (time: string) => string;
    readonly timeUnknown: string;
  };
  readonly translations: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly introduction: Html;
    readonly empty: string;
    readonly saved: string;
    readonly offered: string;
    readonly notOffered: string;
    readonly progress: (translated: number, total: number) => string;
    readonly mistakes: (list: Part) => Html;
    readonly unknownKeys: (list: Part) => Html;
    readonly tag: string;
    readonly tagHint: string;
    readonly downloadHeading: string;
    readonly readersOnly: string;
    readonly download: string;
    readonly uploadHeading: string;
    readonly file: string;
    readonly fileHint: string;
    readonly upload: string;
    readonly named: (tag: string) => string;
    readonly missing: string;
    readonly step: string;
  };
  readonly trials: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly one: string;
    readonly tryFirst: string;
    readonly tryFirstHint: string;
    readonly importEffect: string;
    readonly bulk: {
      readonly start: string;
      readonly keep: string;
      readonly discard: string;
    };
    readonly explanation: string;
    readonly follows: string;
    readonly expires: (day: Part) => Html;
    readonly until: (day: Part) => Html;
    readonly waiting: (count: number) => string;
    readonly notEnded: (count: number) => string;
    readonly refresh: string;
    readonly allSites: string;
    readonly none: string;
    readonly verdict: (state: string) => string;
    readonly stages: {
      readonly queued: string;
      readonly running: string;
      readonly ready: string;
      readonly discarded: string;
    };
    readonly staysOnTrial: string;
    readonly pages: (count: number) => string;
    readonly open: string;
    readonly check: string;
    readonly groups: {
      readonly held: string;
      readonly trouble: string;
      readonly fine: string;
      readonly open: string;
      readonly discarded: string;
    };
    readonly held: string;
    readonly troubleHint: string;
    readonly more: (count: number) => string;
    readonly selected: string;
    readonly lacksChoice: string;
    readonly actions: {
      readonly keep: string;
      readonly discard: string;
      readonly start: string;
    };
    readonly done: {
      readonly keep: (count: number) => string;
      readonly discard: (count: number) => string;
      readonly start: (count: number) => string;
    };
  };
  readonly trash: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly introduction: string;
    readonly empty: string;
    readonly more: (listed: number) => Html;
    readonly file: (collection: string) => string;
    readonly collection: (files: number) => string;
    readonly deleted: (day: Part) => Html;
    readonly ofTrial: string;
    readonly unreviewed: string;
    readonly decision: {
      readonly happened: (file: string, title: string) => string;
      readonly absent: string;
      readonly follows: string;
    };
    readonly keptUntil: (day: Part) => Html;
    readonly restore: string;
    readonly erase: string;
    readonly confirm: (name: Part) => Html;
    readonly erasure: string;
    readonly back: string;
    readonly done: {
      readonly restore: string;
      readonly erase: string;
    };
    readonly choice: {
      readonly legend: string;
      readonly trash: {
        readonly title: string;
        readonly text: string;
      };
      readonly erase: {
        readonly title: string;
        readonly text: string;
      };
    };
  };
  readonly journal: {
    readonly title: string;
    readonly changed: (count: number) => string;
    readonly differs: (count: number) => string;
    readonly repairFollows: string;
    readonly repair: string;
    readonly reviewFollows: string;
    readonly withCatalog: string;
    readonly withoutCatalog: string;
    readonly unreadCopy: string;
    readonly damagedLine: string;
    readonly inJournal: string;
    readonly inCatalog: string;
    readonly accept: string;
  };
  readonly missingArchives: {
    readonly silent: (archives: Part) => Html;
    readonly others: string;
    readonly refusing: (archive: Part) => Html;
  };
  readonly unknownFiles: {
    readonly title: string;
    readonly none: string;
    readonly introduction: string;
    readonly decision: {
      readonly happened: (files: number) => string;
      readonly follows: string;
    };
    readonly total: (files: string, size: string) => string;
    readonly columns: readonly [string, string];
    readonly collection: string;
    readonly hint: string;
    readonly submit: string;
    readonly dismiss: string;
    readonly dismissHint: string;
    readonly imported: (files: string, collection: string) => string;
    readonly failed: string;
  };
  readonly uploads: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly title: string;
    readonly introduction: string;
    readonly noScript: Html;
    readonly collection: string;
    readonly chooseFiles: string;
    readonly chooseFolder: string;
    readonly drop: string;
    readonly cancel: string;
    readonly openCollection: string;
    readonly script: {
      readonly bytes: string;
      readonly pause: string;
      readonly resume: string;
      readonly waiting: string;
      readonly paused: string;
      readonly cancelling: string;
      readonly cancelled: string;
      readonly maybeStored: string;
      readonly uploading: string;
      readonly processing: string;
      readonly progress: string;
      readonly done: string;
      readonly doneWithWarnings: string;
      readonly partly: string;
      readonly warned: string;
      readonly summary: string;
      readonly summaryWithFailures: string;
      readonly retrying: string;
      readonly connectionLost: string;
      readonly loggedOut: string;
      readonly empty: string;
      readonly unreadable: string;
      readonly proxyError: string;
      readonly proxyLimit: string;
      readonly notAnArchive: string;
      readonly withdrawn: string;
      readonly tooLarge: string;
      readonly rejected: string;
      readonly unavailable: string;
    };
  };
  readonly watches: {
    readonly heading: {
      readonly page: string;
      readonly search: string;
    };
    readonly feedTitle: {
      readonly page: (url: string) => string;
      readonly search: (q: string) => string;
    };
    readonly subscribe: string;
    readonly explanation: {
      readonly page: string;
      readonly search: string;
    };
    readonly openFeed: string;
    readonly needsToken: string;
    readonly notifyStaff: string;
    readonly notifyText: string;
    readonly add: string;
    readonly latest: {
      readonly page: string;
      readonly search: string;
    };
    readonly nothing: {
      readonly page: string;
      readonly search: string;
    };
    readonly incomplete: string;
    readonly lacking: {
      readonly page: string;
      readonly search: string;
    };
    readonly older: {
      readonly page: string;
      readonly search: string;
    };
    readonly happened: {
      readonly first: (time: string) => string;
      readonly change: (time: string) => string;
      readonly uncompared: (time: string) => string;
    };
    readonly redirects: (target: string) => string;
    readonly uncompared: string;
    readonly compared: {
      readonly beginning: string;
      readonly bytes: string;
      readonly status: string;
    };
    readonly morePassages: (passages: number) => string;
    readonly added: string;
    readonly removed: string;
    readonly capture: (time: Part) => Html;
    readonly compare: string;
    readonly allCollections: string;
    readonly ownOnly: string;
    readonly inCollections: (names: Part) => Html;
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly introduction: (link: string) => Html;
    readonly noDestinations: (link: string) => Html;
    readonly empty: string;
    readonly newWatch: {
      readonly page: string;
      readonly search: string;
    };
    readonly editWatch: (name: string) => string;
    readonly kinds: {
      readonly page: string;
      readonly search: string;
    };
    readonly states: {
      readonly watching: string;
      readonly waiting: string;
      readonly problem: string;
    };
    readonly pause: (minutes: number) => string;
    readonly notifies: (names: string) => string;
    readonly checked: (time: Part) => Html;
    readonly sent: (time: Part) => Html;
    readonly check: string;
    readonly nameHint: string;
    readonly url: string;
    readonly query: string;
    readonly queryHint: string;
    readonly pauseLabel: string;
    readonly pauseHint: string;
    readonly ticks: {
      readonly collections: {
        readonly legend: string;
        readonly hint: string;
      };
      readonly destinations: {
        readonly legend: string;
        readonly hint: string;
      };
    };
  };
  readonly withdrawalRequests: {
    readonly card: {
      readonly title: string;
      readonly text: string;
    };
    readonly title: string;
    readonly introduction: string;
    readonly received: string;
    readonly waiting: (requests: number) => string;
    readonly noneReceived: string;
    readonly sent: string;
    readonly noneSent: string;
    readonly refresh: string;
    readonly decisions: {
      readonly received: string;
      readonly accepted: string;
      readonly rejected: string;
      readonly "not-held": string;
    };
    readonly noResponse: string;
    readonly quoted: (note: string) => string;
    readonly lastAttempt: (error: Part) => Html;
    readonly happened: (peer: Part, date: Part) => Html;
    readonly follows: string;
    readonly note: string;
    readonly accept: string;
    readonly reject: string;
    readonly page: (url: Part) => Html;
    readonly file: (hash: Part) => Html;
    readonly period: (from: string, to: string) => string;
    readonly sentBy: (date: Part, peer: Part) => Html;
    readonly sentTo: (date: Part, peer: Part) => Html;
  };
  readonly withdrawals: {
    readonly reason: string;
    readonly submit: string;
    readonly askPeers: string;
    readonly askPeersHint: (requests: string) => Html;
    readonly captures: (captures: number) => string;
    readonly file: {
      readonly title: string;
      readonly heading: (file: Part) => Html;
      readonly reasonHint: string;
      readonly done: string;
      readonly stillShown: string;
      readonly back: string;
    };
    readonly pages: {
      readonly title: string;
      readonly heading: (collection: Part) => Html;
      readonly url: string;
      readonly urlHint: Html;
      readonly from: string;
      readonly to: string;
      readonly timeHint: string;
      readonly innerSites: (count: number, example: string) => string;
      readonly preview: string;
      readonly understood: (url: string, period: string) => Html;
      readonly stillIn: (collections: Part) => Html;
      readonly reasonHint: string;
      readonly skipInCrawls: string;
      readonly skipHint: string;
      readonly erase: string;
      readonly eraseHint: string;
      readonly loseRevisits: string;
      readonly notifyReaders: string;
    };
    readonly done: {
      readonly moreThan: (captures: string) => string;
      readonly hidden: (captures: string) => string;
      readonly none: string;
    };
    readonly related: {
      readonly introduction: string;
      readonly "same-path": string;
      readonly "same-content": string;
      readonly quotation: string;
      readonly quotationHint: string;
      readonly redirect: string;
      readonly image: string;
      readonly "other-collection": string;
      readonly more: (addresses: number) => string;
      readonly unlisted: string;
      readonly further: string;
      readonly countRevisits: string;
      readonly view: string;
      readonly cut: string;
    };
    readonly list: {
      readonly record: string;
      readonly others: string;
      readonly heading: string;
      readonly captured: string;
      readonly withdrawn: string;
      readonly actions: string;
      readonly unknownDate: string;
      readonly silent: string;
      readonly restore: string;
      readonly restoreUrl: (url: string) => string;
      readonly invalid: (period: string) => string;
      readonly invalidStep: string;
      readonly paging: string;
      readonly page: (page: number, pages: number) => string;
      readonly newer: string;
      readonly older: string;
      readonly anyTime: string;
      readonly until: (to: string) => string;
      readonly since: (from: string) => string;
      readonly between: (from: string, to: string) => string;
    };
    readonly errors: {
      readonly url: string;
      readonly format: string;
      readonly "short-year": string;
      readonly digits: string;
      readonly month: (month: number) => string;
      readonly day: (day: number, month: string) => string;
      readonly time: string;
      readonly zone: string;
      readonly ambiguous: (one: string, other: string) => string;
      readonly order: string;
    };
  };
}
