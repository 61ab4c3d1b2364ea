/** Puts the server's answer to who can watch into words. */

import type { IconNode } from 'lucide';
import { audienceName, AUDIENCES } from '../../api/library/audiences';
import type { Viewers, Visibility } from '../../api/video';
import { formatList, formatMoment } from '../../utilities/format';
import { m } from '../../paraglide/messages';
import { awaitsRelease, hasEnded, widestVisibility, withheldUntil, type Shared } from './reach';

const WORDS: Record<string, (() => string) | undefined> = {
  public: m.sharing_who_everyone,
  unlisted: m.sharing_who_with_link,
  internal: m.sharing_who_accounts,
  you: m.sharing_you,
  guests: m.sharing_who_guests,
};

/** These people are chosen, too, but by their learning platform. */
const OF_COURSE: typeof WORDS = { learners: m.lti_who_learners, instructors: m.lti_who_instructors };
/** A video can be lent to other courses than the one that is open. */
const OF_ANY_COURSE: typeof WORDS = { learners: m.lti_who_any_learners, instructors: m.lti_who_any_instructors };

const WIDE = ['public', 'unlisted', 'internal'];
/** These kinds end a list, in this order. */
const LAST = ['others', 'guests'];

/** For example "You, 7a and 7b". */
export function whoCanWatch(shared: Shared): string {
  const who = describeWithTime(shared);
  return shared.audience?.includes_sender ? m.sharing_who_sender({ who }) : who;
}

/** The true audience of a video with this visibility. Its home can admit more people than the choice itself. */
export function describeChoice(visibility: Visibility, home: Shared['home']): { icon: IconNode; name: string; explanation: string } {
  const own = AUDIENCES[visibility];
  const widest = widestVisibility({ visibility, home });
  if (widest === visibility) return { icon: own.icon, name: own.name(), explanation: own.explanation() };
  const audience = audienceName(widest);
  const { icon } = AUDIENCES[widest];
  if (visibility === 'private') return { icon, name: m.sharing_like_home({ audience }), explanation: m.sharing_like_home_hint() };
  return { icon: own.icon, name: own.name(), explanation: m.sharing_home_wider({ audience }) };
}

function describeWithTime(shared: Shared): string {
  const people = describeAudience(shared);
  if (hasEnded(shared)) return m.ends_who_ended({ who: people });
  const end = shared.available_until;
  const who = end ? m.ends_who_until({ who: people, time: formatMoment(end) }) : people;
  if (awaitsRelease(shared)) return m.sharing_who_unreleased({ who });
  const until = withheldUntil(shared);
  return until ? m.sharing_who_scheduled({ time: formatMoment(until), who }) : who;
}

/** The chosen people and the editors. Null if the server has not named them. */
export function chosenNames({ audience }: Shared): string[] | null {
  if (!audience) return null;
  const { own, home, lent = [], editors } = audience;
  const viewers = [...own.filter(({ kind }) => kind !== 'owner'), ...home, ...lent, ...editors];
  return wordsFor(viewers.filter(({ kind }) => !WORDS[kind]));
}

/** The people whom a video admits itself, apart from those in charge of it. */
export function describeOwn({ audience }: Shared): string {
  const viewers = audience?.own.filter(({ kind }) => kind !== 'you' && kind !== 'owner') ?? [];
  const text = formatList(wordsFor(viewers));
  return viewers[0]?.name ? text : capitalized(text);
}

function describeAudience(shared: Shared): string {
  if (!shared.audience) {
    const visibility = widestVisibility(shared);
    return visibility === 'private' ? m.sharing_who_chosen() : audienceName(visibility);
  }
  const { own, home, lent = [], editors } = shared.audience;
  const all = [...own, ...home, ...lent];
  // "Everyone" includes the owner.
  const implied = all.some(({ kind }) => WIDE.includes(kind)) ? ['you', 'owner'] : [];
  const isNamedFirst = ({ kind }: Viewers): boolean => !implied.includes(kind) && !LAST.includes(kind);
  const words = new Set([
    ...wordsFor([...own, ...home].filter(isNamedFirst)),
    ...wordsFor(lent.filter(isNamedFirst), OF_ANY_COURSE),
    ...wordsFor(LAST.flatMap((last) => all.filter(({ kind }) => kind === last))),
  ]);
  const who = capitalized(formatList([...words]));
  return editors.length > 0 ? m.sharing_who_editors({ who, names: formatList(wordsFor(editors)) }) : who;
}

function wordsFor(viewers: Viewers[], ofCourse = OF_COURSE): string[] {
  return [...new Set(viewers.map(({ kind, name }) => name ?? (WORDS[kind] ?? ofCourse[kind])?.() ?? m.sharing_who_others()))];
}

function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
